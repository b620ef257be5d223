/** What the API shows of deployments, with a stand-in for the worker. */
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, uniqueName, web } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision, showDeployment } from '../testing/worker-stand-in.ts';

const requests = '/api/v1/deployments/requests';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ env: { NAMESPACE_ALLOW_LIST: 'default,shop' } });
});
afterAll(() => api.stop());

const { running, put } = createDeploymentCalls(() => api);

describe('GET /deployments', () => {
  it('returns the deployments of a user, and one by its identifier', async () => {
    const user = uniqueName('owner');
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
    const user = uniqueName('pager');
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

it('shows a deployment without pods as stopped, and not as healthy', async () => {
  const { body } = await put('idle', { ...web, replicas: 0 }, {}, 'sleeper');
  await finishOldestRevision(api, 'idle');
  await showDeployment(api, body);
  const get = async (path: string) => (await api.call('sleeper', 'GET', `/api/v1/${path}`)).body;
  expect((await get('deployments?health=Stopped')).items).toMatchObject([{ health: 'Stopped' }]);
  expect((await get('why/idle')).items).toMatchObject([{ state: 'stopped' }]);
  await eventually(async () =>
    expect(JSON.stringify(await get('overview'))).toContain('1 in total, 1 stopped'),
  );
});
