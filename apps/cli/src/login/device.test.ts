/** How the device login polls. The console's slow tests log in at real providers. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { runWindlass } from '../testing/run.ts';

/** A string is sent as an HTML page. */
type Poll = readonly [status: number, body: object | string] | 'cut';

const denied: Poll = [400, { error: 'access_denied' }];

/** One server is the API and the provider. The last poll is repeated. */
async function logIn(polls: readonly Poll[], lifetimeSeconds = 600) {
  let count = 0;
  const server = createServer((request, response) => {
    const isPoll = request.url === '/token';
    if (isPoll) count += 1;
    const poll = isPoll ? polls[Math.min(count, polls.length) - 1] : undefined;
    if (poll === 'cut') return void request.socket.destroy();
    const [status, body] = poll ?? [200, describeProvider(url, lifetimeSeconds)];
    const isPage = typeof body === 'string';
    response.writeHead(status, { 'content-type': isPage ? 'text/html' : 'application/json' });
    response.end(isPage ? body : JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const folder = temporaryFolder();
  onTestFinished(() => {
    server.close().closeAllConnections();
    folder.remove();
  });
  const env = { XDG_CONFIG_HOME: folder.path };
  const result = await runWindlass(`login ${url} --device-code`, env, '', {
    prompt: async () => 'y',
  });
  return { ...result, count };
}

function describeProvider(url: string, lifetimeSeconds: number) {
  return {
    provider: { issuer: url, clientId: 'cli' },
    issuer: url,
    token_endpoint: `${url}/token`,
    device_authorization_endpoint: url,
    device_code: 'a',
    user_code: 'a',
    verification_uri: url,
    expires_in: lifetimeSeconds,
    interval: 0.001,
  };
}

it.each<[Poll]>([
  ['cut'],
  [[502, 'Bad Gateway']],
  [[503, { error: 'temporarily_unavailable' }]],
  [[429, { error: 'too_many_requests' }]],
  [[403, 'Blocked by the proxy']],
  [[200, 'Log in to the network']],
  [[400, { error: 'authorization_pending' }]],
])('polls again after %j', async (poll) => {
  const stderr = expect.stringContaining('access_denied');
  expect(await logIn([poll, poll, denied])).toMatchObject({ count: 3, stderr });
});

it.each<[Poll, number]>([
  [denied, 3],
  [[401, { error: 'invalid_client' }], 3],
  [[400, { error: 'expired_token' }], 4],
  [[200, { token_type: 'bearer' }], 4],
])('stops at once after %j', async (poll, code) => {
  expect(await logIn([poll, denied])).toMatchObject({ count: 1, code });
});

it('stops when the code expires during an outage', async () => {
  const stderr = expect.stringContaining('The code has expired');
  expect(await logIn([[502, 'Bad Gateway']], 0.05)).toMatchObject({ code: 4, stderr });
});
