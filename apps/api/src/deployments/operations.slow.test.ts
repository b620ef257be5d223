import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestRevision,
  hideDeployment,
  showDeployment,
} from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ env: { NAMESPACE_ALLOW_LIST: 'default,shop' } });
});
afterAll(() => api.stop());

let serial = 0;
const name = (what: string) => `${what}-${(serial += 1)}`;

async function created(user: string, identifier: string, more: object = {}) {
  const body = { identifier, image: 'nginx:1.27', ...more };
  const response = await api.call(user, 'POST', create, { body });
  expect(response.status).toBe(202);
  return response.body;
}

/** Creates a deployment that was applied, and that the cluster shows. */
async function running(user: string, more: object = {}) {
  const request = await created(user, name('web'), more);
  await finishOldestRevision(api, request.identifier);
  await showDeployment(api, request);
  return request;
}

describe('GET /deployments', () => {
  it('returns the deployments of a user, and one by its identifier', async () => {
    const user = name('owner');
    const request = await running(user, { replicas: 2, namespace: 'shop' });
    const path = `${deployments}/${request.identifier}`;
    const one = await api.call(user, 'GET', path);
    expect(one.status).toBe(200);
    expect(one.body).toMatchObject({
      identifier: request.identifier,
      namespace: 'shop',
      userId: user,
      requestId: request.id,
      revision: 1,
      image: 'nginx:1.27',
      replicas: 2,
      readyReplicas: 2,
      health: 'Healthy',
      healthReason: 'AllReplicasReady',
    });
    const list = await api.call(user, 'GET', deployments);
    expect(list.body).toEqual({ items: [one.body], nextCursor: null });
    const countMatches = async (query: string) =>
      (await api.call(user, 'GET', `${deployments}?${query}`)).body.items.length;
    expect(await countMatches('health=Healthy')).toBe(1);
    expect(await countMatches('health=Degraded')).toBe(0);
    expect(await countMatches('health=Degraded&health=Healthy')).toBe(1);
    expect(await countMatches(`search=${request.identifier.slice(1)}`)).toBe(1);
    expect(await countMatches('search=%25')).toBe(0);
    expect(await countMatches('namespace=other')).toBe(0);
  });

  it('has an ETag that changes with the cluster and with the request', async () => {
    const request = await running('alice');
    const path = `${deployments}/${request.identifier}`;
    const first = await api.call('alice', 'GET', path);
    const tag = first.headers.get('etag') ?? '';
    const headers = { 'if-none-match': tag };
    expect((await api.call('alice', 'GET', path, { headers })).status).toBe(304);
    // Only its pods have changed.
    const { resourceVersion } = first.body;
    await showDeployment(api, request, { resourceVersion, health: 'Degraded' });
    const moved = await api.call('alice', 'GET', path, { headers });
    expect(moved.status).toBe(200);
    await api.call('alice', 'POST', `${path}/pause`);
    const intended = await api.call('alice', 'GET', path);
    expect(intended.headers.get('etag')).not.toBe(moved.headers.get('etag'));
  });

  it('shows the host of its service, and a failed change until the next one', async () => {
    const request = await running('alice', { service: { ports: [{ port: 80 }] } });
    const path = `${deployments}/${request.identifier}`;
    const read = async () => (await api.call('alice', 'GET', path)).body;
    await api.call('alice', 'POST', `${path}/restart`);
    await finishOldestRevision(api, request.identifier, { kind: 'failure' });
    const serviceHost = `${request.identifier}.default.svc`;
    expect(await read()).toMatchObject({ revision: 1, failedRevision: 2, serviceHost });
    await api.call('alice', 'POST', `${path}/restart`);
    expect(await read()).toMatchObject({ failedRevision: null });
  });

  it('paginates', async () => {
    const user = name('pager');
    for (let count = 0; count < 3; count += 1) await running(user);
    const first = await api.call(user, 'GET', `${deployments}?limit=2`);
    expect(first.body.items).toHaveLength(2);
    const cursor: string = first.body.nextCursor;
    const second = await api.call(user, 'GET', `${deployments}?limit=2&cursor=${cursor}`);
    expect(second.body.items).toHaveLength(1);
    expect(second.body.nextCursor).toBeNull();
    const elsewhere = await api.call(user, 'GET', `${requests}?limit=2&cursor=${cursor}`);
    expect(elsewhere.body.code).toBe('cursor-filter-mismatch');
  });
});

describe('operations', () => {
  it('each add a revision to the same request', async () => {
    const request = await running('alice');
    const path = `${deployments}/${request.identifier}`;
    const call = (operation: string, body?: object) =>
      api.call('alice', 'POST', `${path}/${operation}`, body === undefined ? {} : { body });
    const scaled = await call('scale', { replicas: 3 });
    expect(scaled.status).toBe(202);
    expect(scaled.body).toMatchObject({
      id: request.id,
      type: 'UPDATE',
      operation: 'SCALE',
      status: 'CREATED',
      revision: 2,
      spec: { replicas: 3 },
    });
    expect(scaled.location).toBe(`${requests}/${request.id}`);
    const restarted = await call('restart');
    expect(restarted.body.operation).toBe('RESTART');
    expect(Date.parse(restarted.body.spec.restartedAt)).toBeGreaterThan(Date.now() - 60_000);
    expect((await call('pause', {})).body.spec.paused).toBe(true);
    expect((await call('resume')).body.spec).not.toHaveProperty('paused');
    const body = { image: 'nginx:9', minReadySeconds: 5 };
    await api.call('alice', 'PATCH', `${requests}/${request.id}`, { body });
    for (let revision = 2; revision <= 6; revision += 1) {
      await finishOldestRevision(api, request.identifier);
    }
    const toWorking = await call('rollback');
    expect(toWorking.body).toMatchObject({
      operation: 'ROLLBACK',
      revision: 7,
      spec: { image: 'nginx:1.27', replicas: 3, minReadySeconds: 5 },
    });
    await finishOldestRevision(api, request.identifier);
    const toFirst = await call('rollback', { revision: 1 });
    expect(toFirst.body.spec).toEqual({ image: 'nginx:1.27', replicas: 3 });
    await finishOldestRevision(api, request.identifier);
    // The second rollback doesn't return to the revision that the first one replaced.
    const again = await call('rollback');
    expect(again.body.spec.image).toBe('nginx:1.27');
    expect((await call('rollback', { revision: 99 })).status).toBe(404);
    const history = await api.call('alice', 'GET', `${path}/history?limit=3`);
    expect(history.body.items.map((item: { operation: string }) => item.operation)).toEqual([
      'ROLLBACK',
      'ROLLBACK',
      'ROLLBACK',
    ]);
    expect(history.body.items[0]).toMatchObject({ revision: 9, status: 'OPEN', endedAt: null });
    const more = await api.call(
      'alice',
      'GET',
      `${path}/history?limit=9&cursor=${history.body.nextCursor}`,
    );
    expect(more.body.items).toHaveLength(6);
    expect(more.body.nextCursor).toBeNull();
  });

  it('respect request IDs and If-Match, of the request and of the deployment', async () => {
    const request = await running('alice');
    const path = `${deployments}/${request.identifier}`;
    const read = await api.call('alice', 'GET', path);
    const tag = read.headers.get('etag') ?? '';
    const headers = { 'x-request-id': name('scale'), 'if-match': tag };
    const scale = (replicas: number, more: object = {}) =>
      api.call('alice', 'POST', `${path}/scale`, {
        body: { replicas },
        headers: { ...headers, ...more },
      });
    expect((await scale(3)).status).toBe(202);
    expect((await scale(3)).status).toBe(200);
    expect((await scale(4)).status).toBe(422);
    expect((await scale(4, { 'x-request-id': name('scale') })).status).toBe(412);
  });

  it.each([
    ['scale', {}],
    ['scale', { replicas: -1 }],
    ['scale', { replicas: '3' }],
    ['scale', { replicas: 1.5 }],
    ['scale', { replicas: 3, force: true }],
    ['restart', { now: true }],
    ['pause', []],
    ['rollback', { revision: 0 }],
  ])('%s rejects %j', async (operation, body) => {
    const request = await running('alice');
    const path = `${deployments}/${request.identifier}/${operation}`;
    expect((await api.call('alice', 'POST', path, { body })).status).toBe(400);
  });

  it('return 404 for missing deployments, and 409 during a deletion', async () => {
    expect((await api.call('alice', 'POST', `${deployments}/nothing/restart`)).status).toBe(404);
    const request = await running('alice');
    const path = `${deployments}/${request.identifier}`;
    const deleted = await api.call('alice', 'DELETE', path);
    expect(deleted.body).toMatchObject({ id: request.id, type: 'DELETE' });
    const response = await api.call('alice', 'POST', `${path}/restart`);
    expect(response.status).toBe(409);
  });
});

describe('quotas', () => {
  it('limit deployments and replicas', async () => {
    const own = await startTestApi({
      env: { QUOTA_DEPLOYMENTS_MAX: '2', QUOTA_REPLICAS_MAX: '5' },
    });
    const post = (identifier: string, replicas: number) =>
      own.call('alice', 'POST', create, { body: { identifier, image: 'nginx:1', replicas } });
    try {
      expect((await post('one', 3)).status).toBe(202);
      const tooMany = await post('two', 3);
      expect(tooMany.status).toBe(403);
      expect(tooMany.body.code).toBe('quota-exceeded');
      expect(tooMany.body.errors).toEqual([
        { field: 'replicas', message: expect.any(String), limit: 5 },
      ]);
      expect((await post('two', 2)).status).toBe(202);
      expect((await post('three', 0)).body.errors[0]).toMatchObject({
        field: 'identifier',
        limit: 2,
      });
      const scaled = await own.call('alice', 'POST', `${deployments}/two/scale`, {
        body: { replicas: 3 },
      });
      expect(scaled.status).toBe(403);
      // Other users have their own quota.
      const other = { identifier: 'four', image: 'nginx:1', replicas: 5 };
      expect((await own.call('bob', 'POST', create, { body: other })).status).toBe(202);
    } finally {
      await own.stop();
    }
  });
});

describe('?wait', () => {
  it('applied: responds when the request has finished', async () => {
    const identifier = name('web');
    const pendingResponse = api.call('alice', 'POST', `${create}?wait=applied&timeoutSeconds=50`, {
      body: { identifier, image: 'nginx:1.27' },
    });
    await finishWhenAccepted(identifier);
    const response = await pendingResponse;
    expect(response.status).toBe(202);
    expect(response.body).toMatchObject({ status: 'SUCCESS', waited: { outcome: 'applied' } });
    expect(response.headers.get('retry-after')).toBeNull();
    const read = await api.call('alice', 'GET', `${requests}/${response.body.id}`);
    expect(read.headers.get('etag')).toBe(response.headers.get('etag'));
  });

  it('rollout: responds when the deployment has settled, with its health', async () => {
    const request = await created('alice', name('web'));
    const path = `${requests}/${request.id}?wait=rollout&timeoutSeconds=50`;
    const pendingResponse = api.call('alice', 'GET', path);
    await finishOldestRevision(api, request.identifier);
    await showDeployment(api, request, { health: 'Progressing' });
    await showDeployment(api, request, {
      health: 'Degraded',
      healthReason: 'CrashLoopBackOff',
      healthMessage: 'pod web-1 crashes',
    });
    const response = await pendingResponse;
    expect(response.status).toBe(200);
    expect(response.body.waited).toEqual({
      outcome: 'degraded',
      health: 'Degraded',
      reason: 'CrashLoopBackOff',
      message: 'pod web-1 crashes',
    });
  });

  it('rollout: ignores the health of an older revision', async () => {
    const request = await running('alice');
    const path = `${deployments}/${request.identifier}/scale?wait=rollout&timeoutSeconds=50`;
    const pendingResponse = api.call('alice', 'POST', path, { body: { replicas: 2 } });
    await finishWhenAccepted(request.identifier);
    await showDeployment(api, request, { revision: 1, health: 'Healthy' });
    await showDeployment(api, request, { observedGeneration: 1, health: 'Healthy' });
    await showDeployment(api, request, { health: 'Suspended' });
    expect((await pendingResponse).body.waited.outcome).toBe('suspended');
  });

  it('rollout of a deletion: responds when the deployment is gone', async () => {
    const request = await running('alice');
    const path = `${requests}/${request.id}?wait=rollout&timeoutSeconds=50`;
    const pendingResponse = api.call('alice', 'DELETE', path);
    await finishWhenAccepted(request.identifier);
    await hideDeployment(api, 'default', request.identifier);
    expect((await pendingResponse).body.waited).toEqual({ outcome: 'deleted' });
  });

  it('returns the failure of a request', async () => {
    const request = await created('alice', name('web'));
    await finishOldestRevision(api, request.identifier, { kind: 'failure' });
    const response = await api.call('alice', 'GET', `${requests}/${request.id}?wait=rollout`);
    expect(response.body).toMatchObject({ status: 'FAILURE', waited: { outcome: 'failed' } });
  });

  it('returns the current state after the timeout', async () => {
    const body = { identifier: name('web'), image: 'nginx:1.27' };
    const path = `${create}?wait=applied&timeoutSeconds=1`;
    const response = await api.call('alice', 'POST', path, { body });
    expect(response.status).toBe(202);
    expect(response.body).toMatchObject({ status: 'CREATED', waited: { outcome: 'timeout' } });
    expect(response.headers.get('retry-after')).toBe('1');
  });

  it('rejects too many waits before anything is queued', async () => {
    const own = await startTestApi({ limits: { waitsMax: 2 } });
    const post = (identifier: string, signal?: AbortSignal) =>
      own.call('alice', 'POST', `${create}?wait=applied&timeoutSeconds=50`, {
        body: { identifier, image: 'nginx:1' },
        ...(signal && { signal }),
      });
    try {
      const first = post('one');
      await eventually(
        async () => (await own.call('alice', 'GET', requests)).body.items.length === 1,
      );
      const second = await post('two');
      expect(second.status).toBe(429);
      expect(second.headers.get('retry-after')).not.toBeNull();
      // One user can't take all slots.
      const body = { identifier: 'other', image: 'nginx:1' };
      const path = `${create}?wait=applied&timeoutSeconds=1`;
      expect((await own.call('bob', 'POST', path, { body })).status).toBe(202);
      await finishOldestRevision(own, 'one');
      expect((await first).body.waited.outcome).toBe('applied');
      expect((await own.call('alice', 'GET', requests)).body.items).toHaveLength(1);
      // A client that disconnects frees its slot.
      const applied = `${requests}/${(await first).body.id}?wait=applied`;
      const hasStatus = async (status: number) =>
        (await own.call('alice', 'GET', applied)).status === status;
      const client = new AbortController();
      const abandoned = post('three', client.signal).catch(() => null);
      await eventually(
        async () => (await own.call('alice', 'GET', requests)).body.items.length === 2,
      );
      expect(await hasStatus(429)).toBe(true);
      client.abort();
      await abandoned;
      await eventually(() => hasStatus(200));
    } finally {
      await own.stop();
    }
  });

  it('is interrupted when the server stops, and still sends the response', async () => {
    const own = await startTestApi();
    const pendingResponse = own.call('alice', 'POST', `${create}?wait=applied&timeoutSeconds=60`, {
      body: { identifier: 'one', image: 'nginx:1' },
    });
    await eventually(
      async () => (await own.call('alice', 'GET', requests)).body.items.length === 1,
    );
    await own.stop();
    const response = await pendingResponse;
    expect(response.status).toBe(202);
    expect(response.body.waited.outcome).toBe('interrupted');
  });
});

/** Finishes the deployment's oldest open revision as soon as it has one. */
async function finishWhenAccepted(identifier: string): Promise<void> {
  await eventually(async () => {
    const page = await api.requests.listRequests(
      { userId: null },
      { identifier, status: 'CREATED' },
      { limit: 1, after: null },
    );
    return page.items.length === 1;
  });
  await finishOldestRevision(api, identifier);
}

describe('a deployment created before the policy became stricter', () => {
  const usesSecret = { env: [{ name: 'K', secretKeyRef: { name: 'keys', key: 'k' } }] };
  let former: TestApi;
  beforeAll(async () => {
    former = await startTestApi({
      databaseUrl: api.databaseUrl,
      env: { SHARED_SECRETS: '*', NAMESPACE_ALLOW_LIST: '*' },
    });
  });
  afterAll(() => former.stop());

  async function createdBefore(more: object) {
    const body = { identifier: name('old'), image: 'nginx:1.27', namespace: 'elsewhere', ...more };
    const response = await former.call('alice', 'POST', create, { body });
    expect(response.status).toBe(202);
    await finishOldestRevision(api, body.identifier);
    return response.body;
  }

  it('keeps its existing settings, and can still be changed', async () => {
    const { id } = await createdBefore(usesSecret);
    const body = { image: 'nginx:1.28', env: [...usesSecret.env, { name: 'A', value: '1' }] };
    expect((await api.call('alice', 'PATCH', `${requests}/${id}`, { body })).status).toBe(202);
  });

  it("regains nothing through a rollback, except the Secrets of its owner's databases", async () => {
    const database = { name: name('orders'), engine: 'postgres', namespace: 'elsewhere' };
    const { body: made } = await former.call('alice', 'POST', '/api/v1/databases', {
      body: database,
    });
    const own = { name: `${made.database.resourceName}-auth`, key: 'password' };
    for (const [secretKeyRef, status] of [
      [own, 202],
      [{ name: 'keys', key: 'k' }, 422],
    ] as const) {
      const { id, identifier } = await createdBefore({ env: [{ name: 'K', secretKeyRef }] });
      await api.call('root', 'PATCH', `${requests}/${id}`, { body: { env: null } });
      await finishOldestRevision(api, identifier);
      const path = `${deployments}/${identifier}/rollback`;
      const response = await api.call('alice', 'POST', path, { body: { revision: 1 } });
      expect(response.status).toBe(status);
    }
  });
});
