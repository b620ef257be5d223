/** With real connections. Each namespace gets one slot, and one place in the queue. */
import { EventEmitter, once } from 'node:events';
import { connect } from 'node:net';
import { PassThrough } from 'node:stream';
import { closeHttpServer, createHttpServer, listen } from '@windlass/http';
import { createHealth } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it, onTestFinished } from 'vitest';
import { testCaller } from '../../testing/teams.ts';
import { limitRequestsInFlight } from './in-flight.ts';

/** More than the kernel's buffers can hold. */
const largeBytes = 64 * 1024 * 1024;
const two = { max: 2, perUserMax: 2 };
const many = { max: 100, perUserMax: 100 };
const teams = [
  { namespace: 'red', team: 'red', users: ['rita', 'rob'] },
  { namespace: 'blue', team: 'blue', users: ['bob'] },
];

async function start(limits: Partial<Parameters<typeof limitRequestsInFlight>[2]> = {}) {
  const log = createLog({ app: 'test', level: 'error', format: 'json' });
  const server = createHttpServer({
    app: 'test',
    log,
    metrics: createMetrics('test'),
    health: createHealth(),
  });
  const started: string[] = [];
  const events = new EventEmitter();
  const gate = Promise.withResolvers<void>();
  await server.register(async (api) => {
    api.addHook('onRequest', async (request, reply) => {
      request.caller = testCaller(String(request.headers['user']), () => teams);
      setImmediate(() => events.emit('arrived', reply.raw));
    });
    limitRequestsInFlight(api, () => null, {
      reads: two,
      writes: two,
      queued: two,
      turns: two,
      queuedMsMax: 600_000,
      turnMsMax: 600_000,
      ...limits,
    });
    api.all('/small', async () => '');
    api.get('/large', async () => Buffer.alloc(largeBytes));
    api.get('/slow', ({ caller }) => {
      started.push(caller.userId);
      return gate.promise;
    });
    api.get('/stream', async (_request, reply) => reply.send(new PassThrough()));
    api.get('/wait', async ({ slot }) => {
      await slot.releaseDuring(gate.promise);
      return Buffer.alloc(largeBytes);
    });
  });
  const { url, port } = await listen(server, { host: '127.0.0.1', port: 0 });
  onTestFinished(() => closeHttpServer(server, 0));
  return {
    started,
    openGate: () => gate.resolve(),
    call: async (user: string, method = 'GET', path = '/small') =>
      (await fetch(url + path, { method, headers: { user } })).status,
    /** Sends a request as rita, without its body, and reads nothing. Returns how to disconnect. */
    hold: async (line: string, bodyBytes = 0) => {
      const client = connect(port, '127.0.0.1').on('error', () => undefined);
      onTestFinished(() => void client.destroy());
      const headers = `Host: a\r\nUser: rita\r\nContent-Type: application/json\r\nContent-Length: ${bodyBytes}`;
      client.write(`${line} HTTP/1.1\r\n${headers}\r\n\r\n`);
      const [response] = await once(events, 'arrived');
      return async () => {
        client.resetAndDestroy();
        await once(response, 'close');
      };
    },
  };
}

it.each([
  ['an unread response', 'GET', '/large', 0, 'POST'],
  ['a slow body', 'POST', '/small', 10, 'GET'],
])('lets %s delay only its own namespace', async (_, method, path, bodyBytes, otherMethod) => {
  const { call, hold } = await start();
  const disconnect = await hold(`${method} ${path}`, bodyBytes);
  const colleague = [call('rob', method), call('rob', method)];
  // The other one is queued.
  expect(await Promise.race(colleague)).toBe(429);
  expect(await call('bob', method)).toBe(200);
  expect(await call('rob', otherMethod)).toBe(200);
  expect(await call('rob', 'GET', '/ready')).toBe(200);
  await disconnect();
  expect(await Promise.all(colleague)).toContain(200);
});

it('counts a handler whose client has left, until it finishes', async () => {
  const { call, hold, openGate } = await start({ queuedMsMax: 1 });
  const disconnect = await hold('GET /slow');
  await disconnect();
  expect(await call('rob')).toBe(429);
  openGate();
  expect(await call('rob')).toBe(200);
});

it('forgets a queued request whose client has left', async () => {
  const { call, hold } = await start();
  const disconnectFirst = await hold('GET /large');
  const disconnectQueued = await hold('GET /slow');
  await disconnectQueued();
  await disconnectFirst();
  expect(await call('rob')).toBe(200);
});

it("doesn't count streams and idle waits, but the response after a wait", async () => {
  const { call, hold, openGate } = await start({ queuedMsMax: 1 });
  await hold('GET /stream');
  await hold('GET /wait');
  expect(await call('rob')).toBe(200);
  openGate();
  expect(await call('rob')).toBe(429);
});

it("starts a namespace's reads in turns, which another namespace doesn't wait for", async () => {
  const { call, hold, openGate, started } = await start({ reads: many });
  for (const path of ['/large', '/slow', '/slow']) await hold(`GET ${path}`);
  expect(await call('bob')).toBe(200);
  expect(started).toEqual(['rita']);
  openGate();
  expect(await call('rob', 'GET', '/slow')).toBe(200);
  expect(started).toEqual(['rita', 'rita', 'rob']);
});

it('ends the turn of a read that hangs', async () => {
  const { call, hold } = await start({ reads: many, turnMsMax: 1 });
  await hold('GET /slow');
  expect(await call('rob')).toBe(200);
});
