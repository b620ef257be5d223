/** The responses of a Prometheus, or of a proxy in front of it. queries.slow.test.ts tests the PromQL. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createGraphReader, type GraphSubject } from './reader.ts';

const nowMs = Date.parse('2027-01-02T12:00:10Z');
const noonSeconds = nowMs / 1_000 - 10;
const subject: GraphSubject = {
  namespace: 'shop',
  podPattern: 'web',
  claimPattern: null,
  mainContainer: 'web',
  sidecars: [],
  createdAtMs: 0,
  mayInherit: false,
  getBounds: (metric) => (metric === 'cpu' ? { request: '0.25' } : { limit: '1Ki' }),
  markers: [],
  hasOlderChanges: false,
};

function respondWith(...values: [number, string][]): RequestListener {
  const result = values.length === 0 ? [] : [{ metric: { container: 'web' }, values }];
  return (_request, response) => void response.end(JSON.stringify({ data: { result } }));
}

async function startReader(listener: RequestListener, deadlineMs = 60_000) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const settings = {
    prometheusUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/prefix/`,
    prometheusAuthorization: 'Bearer secret',
    prometheusHeaders: 'X-Scope-OrgID: secret-a|secret-b\r\n\n  X-Key:secret: a=b, c  \n',
  };
  const log = { warn: vi.fn<() => void>() };
  const reader = createGraphReader({ settings, nowMs: () => nowMs, log }, deadlineMs);
  const read = (changes: Partial<GraphSubject> = {}, user = 'ada', team = 'shop') =>
    reader({ user, share: team, team }, 'week', async () => ({ ...subject, ...changes }));
  return { read, log, settings };
}

it('has a point for each step since the creation, with gaps', async () => {
  const listener = vi.fn<RequestListener>(
    respondWith([noonSeconds - 60, 'NaN'], [noonSeconds, '4.6']),
  );
  const { read } = await startReader(listener);
  const { graphs } = await read({ createdAtMs: nowMs - 80_000 });
  expect(graphs[0]?.points.map(({ used }) => used)).toEqual([null, null, 5, null]);
  expect(graphs.map(({ points }) => points.at(-1))).toMatchObject([
    { at: '2027-01-02T12:00:10.000Z', request: 250, limit: null },
    { request: null, limit: 1_024 },
  ]);
  const [request] = listener.mock.calls[0] ?? [];
  expect(request?.url).toMatch(/^\/prefix\/api\/v1\/query_range\?/);
  expect(request?.headers.authorization).toBe('Bearer secret');
  expect((await read()).graphs[0]?.points).toHaveLength(169);
});

it("sends the admin's current headers with every query", async () => {
  const listener = vi.fn<RequestListener>(respondWith());
  const { read, settings } = await startReader(listener);
  await read({ claimPattern: 'data' });
  const headers = {
    authorization: 'Bearer secret',
    'x-scope-orgid': 'secret-a|secret-b',
    'x-key': 'secret: a=b, c',
  };
  const listHeaders = () => listener.mock.calls.map(([request]) => request.headers);
  expect(listHeaders()).toMatchObject([headers, headers, headers]);
  settings.prometheusHeaders = 'X-Key: rotated';
  await read();
  expect(listHeaders().at(-1)).toMatchObject({ 'x-key': 'rotated' });
});

it('says when Prometheus has no data', async () => {
  const { read } = await startReader(respondWith());
  expect(await read()).toMatchObject({ graphs: [], note: expect.stringContaining('no data') });
});

it.each<[string, RequestListener, number?]>([
  ['status 401', (_request, response) => void response.writeHead(401).end('secret')],
  ['PROMETHEUS_HEADERS', (_request, response) => void response.writeHead(401).end('no org id')],
  ['PROMETHEUS_AUTHORIZATION', (_request, response) => void response.writeHead(403).end()],
  ['status 302', (_request, response) => void response.writeHead(302, { location: '/' }).end()],
  ['not JSON', (_request, response) => void response.end('secret')],
  ['not the result', (_request, response) => void response.end('{"data": "secret"}')],
  ['more than', (_request, response) => void response.end(' '.repeat(600_000))],
  ['hang up', (request) => void request.socket.end()],
  ['timed out', () => undefined, 50],
  ['timed out', (_request, response) => void response.write('{'), 50],
])('only tells the log why a query failed: %s', async (reason, listener, deadlineMs) => {
  const { read, log } = await startReader(listener, deadlineMs);
  const result = await read();
  expect(result).toMatchObject({ graphs: [], note: expect.stringContaining('not be queried') });
  expect(JSON.stringify(log.warn.mock.calls)).toContain(reason);
  expect(JSON.stringify([result, log.warn.mock.calls])).not.toContain('secret');
});

it('keeps slots for other teams, and frees them after a failure', async () => {
  const { read } = await startReader((_request, response) => void response.writeHead(503).end());
  const reads = ['a', 'b', 'c', 'd', 'e'].map((user) => read({}, user));
  const results = await Promise.allSettled([...reads, read({}, 'f', 'blog')]);
  expect(results.slice(3)).toMatchObject([
    { status: 'fulfilled' },
    { reason: { code: 'rate-limited' } },
    { status: 'fulfilled' },
  ]);
  await expect(read()).resolves.toMatchObject({ graphs: [] });
});
