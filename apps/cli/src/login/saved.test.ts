/** The renewal of a saved login. The console's slow tests renew at real providers. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import type { Io } from '../io.ts';
import { writePrivate } from './files.ts';
import { getAccessToken } from './saved.ts';

it.each([
  { status: 400, error: 'invalid_grant', requests: 1 },
  // Dex's response to a refresh token that has expired, or that a later login has replaced.
  { status: 400, error: 'invalid_request', requests: 1 },
  { status: 401, error: 'invalid_client', requests: 1 },
  { status: 400, error: 'temporarily_unavailable', requests: 2 },
  { status: 429, error: 'too_many_requests', requests: 2 },
  { status: 500, error: 'invalid_request', requests: 2 },
])('sends a refresh token $requests time(s) after $status $error', async (row) => {
  let requests = 0;
  await using server = createServer((_request, response) => {
    requests += 1;
    response.writeHead(row.status, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ error: row.error }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const file = join(folder.path, 'login.json');
  const parties = [{ issuer, token_endpoint: issuer }, { client_id: 'cli' }];
  const renewal = { token: 'r', dueAtMs: 0 };
  writePrivate(file, JSON.stringify({ accessToken: 'old', parties, renewal }));

  const io = { env: {} } as Io;
  await Promise.allSettled([getAccessToken(file, io), getAccessToken(file, io)]);
  expect(requests).toBe(row.requests);
});
