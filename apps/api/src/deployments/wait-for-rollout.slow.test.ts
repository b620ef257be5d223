/** Requests with `?wait`, with a stand-in for the worker. */
import { readPod } from '@windlass/deployment-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, newer, uniqueName, web } from '../testing/deployment-calls.ts';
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
  api = await startTestApi();
});
afterAll(() => api.stop());

const { created, running, put } = createDeploymentCalls(() => api);

describe('?wait', () => {
  it('applied: responds when the request has finished', async () => {
    const identifier = uniqueName('web');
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
    const request = await created('alice', uniqueName('web'));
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
    const request = await created('alice', uniqueName('web'));
    await finishOldestRevision(api, request.identifier, { kind: 'failure' });
    const response = await api.call('alice', 'GET', `${requests}/${request.id}?wait=rollout`);
    const waited = { outcome: 'failed', code: 'refused-by-kubernetes' };
    expect(response.body).toMatchObject({ status: 'FAILURE', waited });
  });

  it('returns the current state after the timeout', async () => {
    const body = { identifier: uniqueName('web'), image: 'nginx:1.27' };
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

describe('a wait for a revision', () => {
  const env = (value: string) => ({ ...web, env: [{ name: 'MODE', value }] });
  const post = (path: string, body: object = {}) =>
    api.call('waiter', 'POST', `${deployments}/${path}`, { body });

  /** Applies revision 2, which only changes a variable. Returns a retry of its PUT that waits. */
  async function changed(name: string, body: object = env('new')) {
    const send = (query = '') => put(name + query, body, { 'x-request-id': name }, 'waiter');
    await put(name, env('old'), {}, 'waiter');
    await finishOldestRevision(api, name);
    const request = (await send()).body;
    await finishOldestRevision(api, name);
    await showDeployment(api, request, { health: 'Progressing' });
    return { request, wait: async () => (await send('?wait=rollout')).body.waited };
  }

  it.each([
    ['rollback', { revision: 1 }, 'superseded'],
    ['scale', { replicas: 3 }, 'healthy'],
    ['scale', { replicas: 0 }, 'unverified'],
  ])('after a %s with %j has the outcome %s', async (operation, body, outcome) => {
    const { request, wait } = await changed(`then-${outcome}`);
    await post(`${request.identifier}/${operation}`, body);
    await finishOldestRevision(api, request.identifier);
    await showDeployment(api, request);
    expect(await wait()).toMatchObject({ outcome });
  });

  it('notices edits and deletions with kubectl', async () => {
    const edited = await changed('then-edited');
    const containers = [{ name: 'app', image: 'nginx:1.26' }];
    const running = readPod({ spec: { containers } }, '');
    await showDeployment(api, edited.request, { running });
    expect(await edited.wait()).toMatchObject({ outcome: 'superseded' });
    const deleted = await changed('then-deleted');
    await hideDeployment(api, 'default', 'then-deleted');
    expect(await deleted.wait()).toMatchObject({ outcome: 'superseded' });
  });

  it('detects a different replica count, unless the PUT changed nothing', async () => {
    const body = { ...env('old'), replicas: 3 };
    const { request } = await changed('then-scaled', body);
    await showDeployment(api, request, { replicas: 1 });
    const get = (revision: number) =>
      api.call(
        'waiter',
        'GET',
        `${deployments}/requests/${request.id}?wait=rollout&revision=${revision}`,
      );
    expect((await get(2)).body.waited).toMatchObject({ outcome: 'superseded' });
    expect((await get(3)).status).toBe(404);
    const unchanged = await put('then-scaled?wait=rollout', body, {}, 'waiter');
    expect(unchanged.body.waited).toMatchObject({ outcome: 'healthy' });
    const autoscaler = { manager: 'kube-controller-manager', at: null, fields: ['spec.replicas'] };
    await showDeployment(api, request, { replicas: 5, outsideChanges: [autoscaler] });
    expect((await get(2)).body.waited).toMatchObject({ outcome: 'healthy' });
  });

  it('reports the failure of that revision, even if a later one is healthy', async () => {
    const send = (query = '') => put(`failed${query}`, newer, { 'x-request-id': 'f' }, 'waiter');
    const { body } = await put('failed', web, {}, 'waiter');
    await finishOldestRevision(api, 'failed');
    await send();
    await post('failed/restart');
    await finishOldestRevision(api, 'failed', { kind: 'failure' });
    await finishOldestRevision(api, 'failed');
    await showDeployment(api, body);
    const waited = { outcome: 'failed', code: 'refused-by-kubernetes' };
    expect((await send('?wait=rollout')).body.waited).toMatchObject(waited);
  });
});
