/** Scale, restart, pause, resume and rollback, with a stand-in for the worker. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, uniqueName } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

const requests = '/api/v1/deployments/requests';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

const { running } = createDeploymentCalls(() => api);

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
    const headers = { 'x-request-id': uniqueName('scale'), 'if-match': tag };
    const scale = (replicas: number, more: object = {}) =>
      api.call('alice', 'POST', `${path}/scale`, {
        body: { replicas },
        headers: { ...headers, ...more },
      });
    expect((await scale(3)).status).toBe(202);
    expect((await scale(3)).status).toBe(200);
    expect((await scale(4)).status).toBe(422);
    expect((await scale(4, { 'x-request-id': uniqueName('scale') })).status).toBe(412);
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
