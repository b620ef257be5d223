/** The quotas of deployments and replicas, and how an autoscaler counts towards them. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, web } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision, showDeployment } from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  api = await startTestApi({ nats: null, env: { QUOTA_REPLICAS_MAX: '100' } });
});
afterAll(() => api.stop());

const { put, applied } = createDeploymentCalls(() => api);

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

describe('autoscale', () => {
  const autoscale = { min: 2, max: 90, cpu: 70 };
  const pods = { image: web.image, resources: { requests: { cpu: '250m' } } };
  const send = (method: 'PUT' | 'PATCH' | 'POST', path: string, body: object) =>
    api.call('scaler', method, `${deployments}/${path}`, { body });
  const rejected = async (...args: Parameters<typeof send>) =>
    (await send(...args)).body.errors?.map(({ field }: { field: string }) => field);

  it('excludes replicas, and counts its max for the quota until it is removed', async () => {
    const body = { ...pods, autoscale };
    expect(await rejected('PUT', 'auto', { ...body, replicas: 2 })).toEqual(['replicas']);
    const created = (await send('PUT', 'auto', body)).body;
    await finishOldestRevision(api, 'auto');
    await showDeployment(api, created, { replicas: 7 });
    const request = `requests/${created.id}`;
    expect(await rejected('PUT', 'auto', { ...body, replicas: 2 })).toEqual(['replicas']);
    expect(await rejected('PATCH', request, { replicas: 3 })).toEqual(['replicas']);
    expect(await rejected('POST', 'auto/scale', { replicas: 3 })).toEqual(['replicas']);
    expect(await rejected('PATCH', request, { autoscale: { max: 101 } })).toEqual([
      'autoscale.max',
    ]);
    expect(await rejected('PUT', 'second', body)).toEqual(['autoscale.max']);

    expect((await send('PATCH', request, { autoscale: null })).body.spec.replicas).toBe(7);
    expect(await rejected('PUT', 'second', { ...pods, replicas: 94 })).toEqual(['replicas']);
    expect((await send('PUT', 'second', body)).status).toBe(202);
  });

  it('starts a deployment that had 0 replicas', async () => {
    await applied('dormant', { ...pods, replicas: 0 });
    const body = { autoscale: { ...autoscale, max: 3 }, replicas: null };
    const { id } = (await put('dormant', pods)).body;
    const patched = await api.call('alice', 'PATCH', `${deployments}/requests/${id}`, { body });
    expect(patched.body.spec.replicas).toBe(2);
  });
});
