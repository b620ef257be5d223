/** What a caller's teams allow. ../access.integration.test.ts checks who sees what. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { endOldest, endOldestOperation } from '../testing/worker-stand-in.ts';

let api: TestApi;
const hosts = ['*.shop.example.com'];
const shop = { namespace: 'shop', team: 'shop', groups: ['developers'], users: ['ada'], hosts };
const blog = { namespace: 'blog', team: 'blog', users: ['bob'] };
beforeAll(async () => {
  api = await startTestApi({ env: { NAMESPACE_ALLOW_LIST: 'default,blog,s*' } });
  await api.setTeams([{ namespace: 'sold', team: 'sold', users: ['ada'] }]);
  await api.setTeams([shop, blog]);
});
afterAll(() => api.stop());

const createPath = '/api/v1/deployments/requests/create';

it('shows callers their groups, teams and namespaces', async () => {
  const headers = { 'x-user-groups': 'sales, developers' };
  expect((await api.call('grace', 'GET', '/api/v1/me', { headers })).body).toEqual({
    userId: 'grace',
    role: 'user',
    jobs: ['deployments', 'databases'],
    groups: ['developers', 'sales'],
    groupsOmitted: false,
    teams: ['shop'],
    namespaces: [
      { name: 'shop', team: 'shop', hosts },
      { name: 'default', team: null, hosts: [] },
      { name: 's*', team: null, hosts: [] },
    ],
    defaultNamespace: 'default',
  });
  const { body: admin } = await api.call('root', 'GET', '/api/v1/me');
  expect(admin.teams).toEqual([]);
  expect(admin.namespaces.slice(0, 2)).toMatchObject([{ name: 'blog' }, { name: 'shop' }]);
});

it.each([
  ['ada', 'shop', 202],
  ['bob', 'shop', 422],
  ['root', 'shop', 202],
  ['bob', 'sandbox', 202],
  // It has lost its label.
  ['ada', 'sold', 422],
  ['root', 'sold', 202],
])('answers a creation by %s in %s with %i', async (user, namespace, status) => {
  const name = `${user}-${namespace}`;
  const deployment = { identifier: name, namespace, image: 'nginx:1.27' };
  const database = { name, namespace, engine: 'postgres' };
  expect((await api.call(user, 'POST', createPath, { body: deployment })).status).toBe(status);
  const answer = await api.call(user, 'POST', '/api/v1/databases', { body: database });
  expect(answer.status).toBe(status);
});

it("lists the caller's namespaces in a refusal", async () => {
  const body = { identifier: 'lost', namespace: 'other', image: 'nginx:1.27' };
  const { errors } = (await api.call('ada', 'POST', createPath, { body })).body;
  expect(errors[0].message).toMatch(/allowed namespaces \(shop, default, .*\), not other/);
});

it("allows all Secrets and accounts only in a team's namespace, also in a change", async () => {
  for (const [namespace, status] of [
    ['shop', 202],
    ['default', 422],
  ] as const) {
    const body = { identifier: `secret-${namespace}`, namespace, image: 'nginx:1.27' };
    const { id } = (await api.call('ada', 'POST', createPath, { body })).body;
    const changed = await api.call('ada', 'PATCH', `/api/v1/deployments/requests/${id}`, {
      body: { imagePullSecrets: ['registry'], serviceAccountName: 'deployer' },
    });
    expect({ namespace, status: changed.status }).toEqual({ namespace, status });
  }
});

it('hands workers what it has accepted before the label was lost', async () => {
  await api.setTeams([shop, blog, { namespace: 'closing', team: 'shop', users: ['ada'] }]);
  const put = async (path: string, body: object) =>
    (await api.call('ada', 'PUT', `/api/v1/${path}`, { body: { ...body, namespace: 'closing' } }))
      .body;
  const request = await put('deployments/last', { image: 'nginx:1.27' });
  const { database, operations } = await put('databases/last', { engine: 'postgres' });
  await api.setTeams([shop, blog]);
  await endOldest(api, 'last');
  await endOldestOperation(api, database.resourceName);
  const statusOf = async (path: string) =>
    (await api.call('root', 'GET', `/api/v1/${path}`)).body.status;
  expect(await statusOf(`deployments/requests/${request.id}`)).toBe('SUCCESS');
  expect(await statusOf(`operations/${operations[0].id}`)).toBe('done');
});
