import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import fastify from 'fastify';
import { afterAll, expect, it } from 'vitest';
import { createAnyNameCheck } from '../../tenancy/authentication/header-mode.ts';
import type { DescribeLogin } from '../../tenancy/authentication/login-route.ts';
import { rewriteConsoleUrl, serveConsole } from './route.ts';
import { consoleRegionProblems } from './settings.ts';

const folder = temporaryFolder();
afterAll(folder.remove);
mkdirSync(join(folder.path, 'assets'));
for (const name of ['index.html', 'assets/a-1.js', 'assets/a-1.js.br', 'assets/a-1.js.gz']) {
  writeFileSync(join(folder.path, name), name);
}

async function serve({
  provider = undefined as ReturnType<DescribeLogin>['provider'],
  proxies = [] as string[],
  root = folder.path,
} = {}) {
  const server = fastify({ rewriteUrl: ({ url = '' }) => rewriteConsoleUrl(url) });
  const acceptsAnyName = createAnyNameCheck({
    proxies,
    sharedSecret: null,
    loopbackOnly: true,
    allowedHosts: ['*'],
  });
  const describeLogin: DescribeLogin = (request) =>
    provider ? { kind: 'token', provider } : { kind: acceptsAnyName(request) ? 'name' : 'proxy' };
  await serveConsole(server, { regions: [] }, { describeLogin }, root);
  return server;
}
const server = await serve();

it.each([
  '/console/',
  '/console/deployments/a.b?tab=pods',
  '/console/index.html',
  '/console/deployments/%E0%A4',
])('serves the page at %s without caching', async (url) => {
  const { statusCode, body, headers } = await server.inject(url);
  expect([statusCode, body, headers['cache-control']]).toEqual([200, 'index.html', 'no-cache']);
  expect(headers['content-security-policy']).toMatch(/script-src 'self';.*connect-src 'self';/);
});

it.each([
  ['gzip, br', 'assets/a-1.js.br'],
  ['gzip', 'assets/a-1.js.gz'],
  ['identity', 'assets/a-1.js'],
])('sends an asset for the encoding %s, with caching', async (encoding, file) => {
  const { body, headers } = await server.inject({
    url: '/console/assets/a-1.js',
    headers: { 'accept-encoding': encoding },
  });
  expect(body).toBe(file);
  expect(headers).toMatchObject({
    'cache-control': expect.stringContaining('immutable'),
    'content-type': expect.stringContaining('javascript'),
    vary: expect.stringMatching(/accept-encoding/i),
  });
});

it.each(['old-0.js', '..%2findex.html', ''])('has no asset "%s"', async (name) => {
  const { statusCode, headers } = await server.inject(`/console/assets/${name}`);
  expect([statusCode, headers['cache-control']]).toEqual([404, undefined]);
});

it('explains how to build the console if it is missing', async () => {
  const { statusCode, body } = await (await serve({ root: join(folder.path, 'none') })).inject(
    '/console/',
  );
  expect([statusCode, body]).toEqual([503, expect.stringContaining('npm run build')]);
});

it('lets the page connect to the identity provider, but to no other host', async () => {
  const provider = { issuer: 'https://id.example.com/realms/a', clientId: 'a', scope: 'openid' };
  const response = await (await serve({ provider })).inject('/console/settings.json');
  expect(response.json().signIn).toEqual({ kind: 'token', provider });
  expect(response.headers['content-security-policy']).toContain(
    "connect-src 'self' https://id.example.com;",
  );
});

it.each([
  ['name', [], {}],
  ['name', ['127.0.0.1'], {}],
  ['proxy', ['192.0.2.7'], {}],
  ['proxy', ['127.0.0.1'], { 'x-user-id': 'ada' }],
  ['proxy', ['127.0.0.1'], { 'x-forwarded-for': '192.0.2.9' }],
  ['proxy', ['127.0.0.1'], { host: 'windlass.example.com' }],
])('signs in by %s with the proxies %j and the headers %j', async (kind, proxies, headers) => {
  const response = await (await serve({ proxies })).inject({
    url: '/console/settings.json',
    headers,
  });
  expect(response.json().signIn).toEqual({ kind });
});

it('rejects settings with which the console cannot work', () => {
  const consoleRegions = [
    'a=https://a.example.com/console/',
    'prefix=https://example.com/windlass',
    'b=https://u:p@b.example.com',
    'a=http://c.example.com',
  ];
  expect(consoleRegionProblems({ consoleRegions }).map(({ message }) => message)).toEqual([
    'must have only a scheme, a host, a port and a path in the address of b',
    'must name a only once',
  ]);
});
