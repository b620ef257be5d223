/** A stub API for cases that are hard to trigger: errors, races, outages, expired tokens. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { plainEnv, temporaryFolder } from '@windlass/testkit';
import { onTestFinished } from 'vitest';
import { mainFile, runWindlass } from './run.ts';

export type StubResponse = readonly [status: number, body: unknown] | 'never' | 'cut';

export const request = { id: 'r', identifier: 'web', operation: 'UPDATE', revision: 2, spec: {} };
export const healthy = { ...request, waited: { outcome: 'healthy' } };

export const dryRun = (...problems: object[]): StubResponse => [
  200,
  {
    valid: problems.length === 0,
    problems: problems.map((each) => ({ message: '', ...each })),
    changes: [],
    diff: [],
  },
];
export const found = (spec = {}): StubResponse => [200, { items: [{ ...request, spec }] }];

/** No name exists, and all namespaces are the user's. */
function findNothing(url: string): StubResponse {
  const { pathname, searchParams } = new URL(url, 'http://api');
  if (pathname.startsWith('/api/v1/namespaces/')) return [204, ''];
  const identifier = pathname.replace('/api/v1/names/', '');
  const namespace = identifier.includes('.') ? null : searchParams.get('namespace');
  const name = namespace === null ? identifier : `${identifier}.${namespace}`;
  return [200, { name, state: 'missing' }];
}

/**
 * Pings, /me and lookups of names and namespaces have fixed responses. The others come in order, and the last one
 * is repeated. The server, and the `folder` for the config file, last until the test ends.
 */
export async function standIn(
  responses: readonly StubResponse[] | ((url: string, method: string) => StubResponse),
  ping: StubResponse = [200, {}],
  lookUp: (url: string) => StubResponse = findNothing,
  me: object = { userId: 'root', role: 'admin', teams: [], namespaces: [] },
) {
  const calls: IncomingMessage[] = [];
  const server = createServer((call, response) => {
    const isLookup = /^\/api\/v1\/(names|namespaces)\//.test(call.url ?? '');
    const fixed = call.url === '/api/v1/ping' ? ping : isLookup && lookUp(call.url ?? '');
    const isMe = call.url === '/api/v1/me';
    const count = fixed || isMe ? 0 : calls.push(call);
    const stub: StubResponse | undefined =
      (isMe ? [200, me] : fixed) ||
      (typeof responses === 'function'
        ? responses(call.url ?? '', call.method ?? '')
        : responses[Math.min(count, responses.length) - 1]);
    if (stub === 'cut') call.socket.destroy();
    if (typeof stub !== 'object') return;
    if (stub[0] === 200 && call.headers.accept === 'text/event-stream') {
      response.writeHead(200, { 'content-type': call.headers.accept }).end(stub[1]);
    } else response.writeHead(stub[0], { 'retry-after': '0' }).end(JSON.stringify(stub[1]));
  });
  const folder = temporaryFolder();
  onTestFinished(() => {
    server.close().closeAllConnections();
    folder.remove();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { WINDLASS_URL: url, XDG_CONFIG_HOME: folder.path };
  return { server, url, env, calls, folder, run: (line: string) => runWindlass(line, env) };
}

/** Starts the command line as a process of its own. */
export function start(args: readonly string[], env: object) {
  const child = spawn(process.execPath, [mainFile, ...args], { env: { ...plainEnv(), ...env } });
  const seen = { stderr: '' };
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    seen.stderr += text;
  });
  return { child, seen, exited: once(child, 'close') };
}
