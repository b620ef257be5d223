/** The quotas of users and teams, and how an autoscaler counts towards them. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, web } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision, showDeployment } from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  const env = {
    QUOTA_REPLICAS_MAX: '100',
    QUOTA_DEPLOYMENTS_MAX: '3',
    NAMESPACE_ALLOW_LIST: 'default,later',
  };
  api = await startTestApi({ nats: null, env });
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

describe("in a team's namespace", () => {
  const users = ['ada', 'eve'];
  const teams = ['red', 'blue', 'full'].map((team) => ({ namespace: team, team, users }));
  const deploy = (user: string, identifier: string, replicas = 1) =>
    api.call(user, 'PUT', `${deployments}/${identifier}`, { body: { image: 'a:1', replicas } });
  beforeAll(() => api.setTeams(teams));

  it("a member can't use up a colleague's replicas", async () => {
    await deploy('ada', 'web.red');
    expect((await deploy('eve', 'web.red', 100)).status).toBe(202);
    for (const identifier of ['other.red', 'web.blue', 'web.default'])
      expect((await deploy('ada', identifier)).status).toBe(202);
  });

  it("a member can't use up a colleague's storage", async () => {
    const size = async (user: string, name: string, storage: string) => {
      const body = { engine: 'postgres', storage };
      return (await api.call(user, 'PUT', `/api/v1/databases/${name}`, { body })).status;
    };
    await size('ada', 'orders.red', '1Gi');
    expect(await size('eve', 'orders.red', '10Ti')).toBe(202);
    expect(await size('ada', 'orders.blue', '1Gi')).toBe(202);
    expect(await size('ada', 'orders.default', '1Gi')).toBe(202);
    expect(await size('ada', 'huge.default', '10Ti')).toBe(403);
  });

  it('all members share one count of deployments, and a deletion frees it', async () => {
    const responses = await Promise.all(
      [...users, ...users, 'root'].map((user, index) => deploy(user, `d${index}.full`)),
    );
    const accepted = responses.filter(({ status }) => status === 202);
    expect(accepted).toHaveLength(3);
    expect((await deploy('eve', 'last.full')).body.detail).toContain('the quota of full');
    const { id, identifier } = accepted[0]?.body ?? {};
    await finishOldestRevision(api, identifier);
    await api.call('eve', 'DELETE', `${deployments}/requests/${id}`);
    await finishOldestRevision(api, identifier);
    expect((await deploy('eve', 'last.full')).status).toBe(202);
  });

  it('a deployment that is older than the team stops counting for its creator when it changes', async () => {
    await deploy('grace', 'web.later');
    await api.setTeams([...teams, { namespace: 'later', team: 'later', users }]);
    await deploy('eve', 'web.later', 100);
    expect(await api.requests.countUsage('grace')).toEqual({ deployments: 0, replicas: 0 });
    expect(await api.requests.countUsage('@later')).toEqual({ deployments: 1, replicas: 100 });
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
