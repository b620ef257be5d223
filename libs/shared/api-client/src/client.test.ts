import { describe, expect, it } from 'vitest';
import {
  type ApiClient,
  ApiProblem,
  ApiUnreachable,
  bodyOf,
  type ChangeOptions,
  createApiClient,
} from './index.ts';
import { hang, hangUp, json, problem, startLocalApi } from './testing/local-api.ts';

const pong = json(200, { status: 'ok' });
const web = { identifier: 'web', image: 'nginx:1.27' };
const request = { id: 'r1', status: 'CREATED' };

it('rejects a URL without a scheme immediately', () => {
  expect(() => createApiClient({ baseUrl: 'localhost:8000' })).toThrow('baseUrl must start with');
});

describe('a call', () => {
  it('sends the user, or a token that may change between attempts', async () => {
    await using api = await startLocalApi(pong, problem(503, 'unavailable'), pong);
    const user = createApiClient({
      baseUrl: `${api.baseUrl}/`,
      userId: 'ada',
      headers: { a: 'b' },
    });
    expect(await bodyOf(user.GET('/api/v1/ping'))).toEqual({ status: 'ok' });
    expect(api.requests[0]).toMatchObject({
      url: '/api/v1/ping',
      headers: { 'x-user-id': 'ada', a: 'b' },
    });
    let tokens = 0;
    const bearer = createApiClient({
      baseUrl: api.baseUrl,
      token: async () => `t${(tokens += 1)}`,
    });
    await bearer.GET('/api/v1/ping');
    const sent = api.requests.slice(1).map(({ headers }) => headers.authorization);
    expect(sent).toEqual(['Bearer t1', 'Bearer t2']);
  });

  it('throws the problem document', async () => {
    const errors = [{ field: 'body.image', message: 'is missing' }];
    const body = { code: 'validation-failed', title: 'Not valid', detail: 'One field.', errors };
    await using api = await startLocalApi(json(400, body, { 'retry-after': '3' }));
    const client = createApiClient({ baseUrl: api.baseUrl });
    const error = await client.GET('/api/v1/deployments').catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(ApiProblem);
    expect(error).toMatchObject({ ...body, status: 400, retryAfterMs: 3_000 });
    expect(String(error)).toContain('400 validation-failed: One field. (body.image is missing)');
  });

  it('returns a response that is not a problem document as text, and follows no redirect', async () => {
    await using api = await startLocalApi(
      (response) => response.writeHead(500).end('<h1>nginx</h1>'),
      (response) => response.writeHead(302, { location: '/elsewhere' }).end(),
    );
    const client = createApiClient({ baseUrl: api.baseUrl, userId: 'ada' });
    const foreign = { code: 'unexpected-answer' };
    const call = () => client.GET('/api/v1/ping');
    await expect(call()).rejects.toMatchObject({
      ...foreign,
      status: 500,
      detail: '<h1>nginx</h1>',
    });
    await expect(call()).rejects.toMatchObject({ ...foreign, status: 302 });
    expect(api.requests).toHaveLength(2);
  });

  it('ends at its deadline', async () => {
    await using api = await startLocalApi(hang);
    const client = createApiClient({ baseUrl: api.baseUrl, deadlineMs: 50 });
    const error = await client.GET('/api/v1/ping').catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(ApiUnreachable);
    expect(error).toMatchObject({ reason: 'deadline', tries: 1 });
  });

  it('is retried if the body is incomplete', async () => {
    await using api = await startLocalApi((response) => {
      response.writeHead(200, { 'content-length': '100' });
      response.write('{"half":', () => response.destroy());
    }, pong);
    const client = createApiClient({ baseUrl: api.baseUrl });
    expect(await bodyOf(client.GET('/api/v1/ping'))).toEqual({ status: 'ok' });
  });

  it('returns 304 and 204 unchanged', async () => {
    await using api = await startLocalApi(
      (response) => response.writeHead(304).end(),
      (response) => response.writeHead(204).end(),
    );
    const client = createApiClient({ baseUrl: api.baseUrl });
    const unchanged = await client.GET('/api/v1/deployments/{id}', {
      params: { path: { id: 'web' }, header: { 'If-None-Match': '"1"' } },
    });
    expect(unchanged.response.status).toBe(304);
    const dropped = await client.DELETE('/api/v1/dead-letters/{id}', {
      params: { path: { id: 'x' } },
    });
    expect(dropped.response.status).toBe(204);
  });
});

describe('createRequest', () => {
  it('creates one request with one ID, even after retries', async () => {
    await using api = await startLocalApi(
      hangUp,
      problem(503, 'unavailable'),
      problem(429, 'rate-limited', { 'retry-after': '0' }),
      json(202, request),
      json(200, request),
    );
    const client = createApiClient({ baseUrl: api.baseUrl, userId: 'ada' });
    expect(await client.createRequest(web)).toEqual({ request, created: true });
    const ids = api.requests.map(({ headers }) => headers['x-request-id']);
    expect(ids).toHaveLength(4);
    expect(new Set(ids).size).toBe(1);
    expect(ids[0]).toMatch(/^[0-9a-f-]{36}$/);
    for (const { body } of api.requests) expect(JSON.parse(body)).toEqual(web);
    const again = await client.createRequest(web, { idempotencyKey: 'mine' });
    expect(again).toEqual({ request, created: false });
    expect(api.requests[4]?.headers['x-request-id']).toBe('mine');
  });
});

describe('putDeployment', () => {
  it('retries with one ID, and reports whether it has changed something', async () => {
    await using api = await startLocalApi(
      hangUp,
      json(202, request),
      json(200, request),
      problem(409, 'conflict'),
    );
    const client = createApiClient({ baseUrl: api.baseUrl, userId: 'ada' });
    const body = { image: 'nginx:1.27' };
    expect(await client.putDeployment('web', body)).toEqual({ request, changed: true });
    expect(await client.putDeployment('web', body)).toEqual({ request, changed: false });
    const late = client.putDeployment('web', body, { idempotencyKey: 'mine' });
    await expect(late).rejects.toMatchObject({ code: 'conflict' });
    const [first, retry, next, own] = api.requests.map(({ headers }) => headers['x-request-id']);
    expect([retry, own]).toEqual([first, 'mine']);
    expect(next).not.toBe(first);
    expect(api.requests[1]).toMatchObject({ method: 'PUT', url: '/api/v1/deployments/web' });
  });

  it('has types for the fields of the spec, and for the url', async () => {
    const url = 'https://shop.example.com/';
    await using api = await startLocalApi(json(202, { ...request, url }));
    const put = await createApiClient({ baseUrl: api.baseUrl }).putDeployment('web', {
      image: 'nginx:1.27',
      envFrom: [{ secretRef: { name: 'shop' } }],
      initContainers: [{ name: 'migrate', image: 'migrate:1' }],
      nodeSelector: { disk: 'ssd' },
      tolerations: [{ key: 'gpu', operator: 'Exists' }],
      service: { ports: [{ port: 80 }] },
      ingress: { host: 'shop.example.com' },
    });
    expect(put.request.url).toBe(url);
  });
});

describe('adoptDeployment, unadoptDeployment and putDatabase', () => {
  const own = { idempotencyKey: 'mine' };
  type Change = (client: ApiClient, options?: ChangeOptions) => Promise<{ changed: boolean }>;
  it.each<[string, Change]>([
    [
      'deployments/web/adopt',
      (api, more) => api.adoptDeployment('web', { namespace: 'shop' }, more),
    ],
    ['deployments/web/unadopt', (api, more) => api.unadoptDeployment('web', more)],
    ['databases/orders', (api, more) => api.putDatabase('orders', { engine: 'postgres' }, more)],
  ])(
    'retry %s with one ID, and report whether they have changed something',
    async (path, change) => {
      await using api = await startLocalApi(hangUp, json(202, {}), json(200, {}));
      const client = createApiClient({ baseUrl: api.baseUrl });
      expect((await change(client)).changed).toBe(true);
      expect((await change(client, own)).changed).toBe(false);
      const [first, ...later] = api.requests.map(({ headers }) => headers['x-request-id']);
      expect(later).toEqual([first, own.idempotencyKey]);
      expect(api.requests[0]?.url).toBe(`/api/v1/${path}`);
    },
  );
});

describe('list', () => {
  it('returns the items of all pages, with the same filters', async () => {
    await using api = await startLocalApi(
      json(200, { items: [{ identifier: 'a' }, { identifier: 'b' }], nextCursor: 'c/1' }),
      json(200, { items: [{ identifier: 'c' }], nextCursor: null }),
    );
    const client = createApiClient({ baseUrl: api.baseUrl });
    const items = client.list('/api/v1/deployments', { query: { team: 'shop', limit: 2 } });
    const identifiers: string[] = [];
    for await (const { identifier } of items) identifiers.push(identifier);
    expect(identifiers).toEqual(['a', 'b', 'c']);
    const queries = api.requests.map(({ url }) => url.split('?')[1]);
    expect(queries).toEqual(['team=shop&limit=2', 'team=shop&limit=2&cursor=c%2F1']);
  });

  it('only fetches a page when it is needed', async () => {
    await using api = await startLocalApi(json(200, { items: [{}, {}], nextCursor: 'c' }));
    const client = createApiClient({ baseUrl: api.baseUrl });
    const path = { id: 'web' };
    for await (const _ of client.list('/api/v1/deployments/{id}/history', { path })) break;
    expect(api.requests.map(({ url }) => url)).toEqual(['/api/v1/deployments/web/history']);
  });
});

describe('waitForRequest', () => {
  const seen = (outcome: string) => json(200, { ...request, waited: { outcome } });

  it('waits until the request has finished, despite a transient error', async () => {
    await using api = await startLocalApi(
      seen('timeout'),
      problem(504, 'deadline'),
      seen('interrupted'),
      seen('healthy'),
    );
    const client = createApiClient({ baseUrl: api.baseUrl });
    const waited = await client.waitForRequest('r1', { until: 'rollout', deadlineMs: 10_000 });
    expect(waited.waited.outcome).toBe('healthy');
    expect(api.requests).toHaveLength(4);
    expect(api.requests[0]?.url).toMatch(/\/requests\/r1\?wait=rollout&timeoutSeconds=10$/);
  });

  it('returns a failed request, and throws if there is no such request', async () => {
    await using api = await startLocalApi(seen('failed'), problem(404, 'not-found'));
    const client = createApiClient({ baseUrl: api.baseUrl });
    expect((await client.waitForRequest('r1')).waited.outcome).toBe('failed');
    await expect(client.waitForRequest('r1')).rejects.toMatchObject({ code: 'not-found' });
  });

  it('returns the last known state at its deadline', async () => {
    await using api = await startLocalApi(seen('timeout'));
    const client = createApiClient({ baseUrl: api.baseUrl });
    const waited = await client.waitForRequest('r1', { deadlineMs: 150 });
    expect(waited).toMatchObject({ status: 'CREATED', waited: { outcome: 'timeout' } });
  });
});

describe('waitForOperation', () => {
  it('waits until the operation has finished, despite a transient error', async () => {
    await using api = await startLocalApi(
      json(200, { status: 'running', endedAt: null }),
      problem(504, 'deadline'),
      json(200, { status: 'failed', endedAt: '2026-01-01T00:00:00Z' }),
    );
    const client = createApiClient({ baseUrl: api.baseUrl });
    expect((await client.waitForOperation('o1')).status).toBe('failed');
    expect(api.requests[0]?.url).toBe('/api/v1/operations/o1?wait=ended&timeoutSeconds=20');
  });
});
