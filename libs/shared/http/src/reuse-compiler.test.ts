import { expect, it, onTestFinished } from 'vitest';
import { closeHttpServer } from './close.ts';
import { startDemoServer } from './demo-server.test-support.ts';
import { reuseCompiler } from './reuse-compiler.ts';

it('creates one compiler for equal schemas', () => {
  const getCompiler = reuseCompiler((_schemas: object) => Symbol('compiler'));
  expect(getCompiler({ name: { type: 'string' } })).toBe(getCompiler({ name: { type: 'string' } }));
});

it("checks each plugin's routes with the plugin's own schemas, even if they have the same ID", async () => {
  const { server } = await startDemoServer({}, (root) => {
    for (const type of ['string', 'boolean']) {
      void root.register(async (plugin) => {
        plugin.addSchema({ $id: 'own', type: 'object', properties: { value: { type } } });
        plugin.post(`/${type}`, { schema: { body: { $ref: 'own#' } } }, () => ({}));
      });
    }
  });
  onTestFinished(() => closeHttpServer(server, 0));
  const send = (url: string) => server.inject({ method: 'POST', url, body: { value: true } });
  expect((await send('/string')).statusCode).toBe(400);
  expect((await send('/boolean')).statusCode).toBe(200);
});
