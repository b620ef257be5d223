/** What a caller's teams allow. ../authorization/scope.integration.test.ts checks who sees what. */
import { eventually } from '@windlass/testkit';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  hideDeployment,
  showDeployment,
} from '../../testing/worker-stand-in.ts';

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
    canListLocks: false,
    teams: ['shop'],
    namespaces: [
      { name: 'shop', team: 'shop', role: 'owner', hosts },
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
  ['CN=Shop,OU=Groups,sales', { groups: ['sales'], groupsOmitted: true }],
  ['["CN=Shop,OU=Groups"]', { groups: ['CN=Shop,OU=Groups'], groupsOmitted: false }],
])("doesn't mistake the parts of an LDAP name for groups: %s", async (groups, expected) => {
  const headers = { 'x-user-groups': groups };
  expect((await api.call('grace', 'GET', '/api/v1/me', { headers })).body).toMatchObject(expected);
});

it.each([
  ['ada', 'shop', 202],
  ['bob', 'shop', 422],
  ['root', 'shop', 202],
  ['bob', 'sandbox', 202],
  // This namespace has lost its team label.
  ['ada', 'sold', 422],
  ['root', 'sold', 202],
])('responds to a creation by %s in %s with %i', async (user, namespace, status) => {
  const name = `${user}-${namespace}`;
  const deployment = { identifier: name, namespace, image: 'nginx:1.27' };
  const database = { name, namespace, engine: 'postgres' };
  expect((await api.call(user, 'POST', createPath, { body: deployment })).status).toBe(status);
  const response = await api.call(user, 'POST', '/api/v1/databases', { body: database });
  expect(response.status).toBe(status);
});

it.each([
  ['deployments', { image: 'nginx:1.27' }],
  ['databases', { engine: 'postgres' }],
])("requires the namespace in an admin's PUT of others' %s", async (kind, spec) => {
  for (const [namespace, status] of [
    ['shop', 400],
    ['sandbox', 400],
    ['default', 202],
  ] as const) {
    const put = async (user: string, fields: object) => {
      const body = { ...spec, ...fields };
      return (await api.call(user, 'PUT', `/api/v1/${kind}/${kind}-${namespace}`, { body })).status;
    };
    expect(await put('ada', { namespace })).toBe(202);
    expect(await put('root', { replicas: 2 })).toBe(status);
    expect(await put('root', { replicas: 3, namespace })).toBe(202);
    expect(await put('ada', { replicas: 1 })).toBe(202);
  }
});

it("lists the caller's namespaces in a rejection", async () => {
  const body = { identifier: 'lost', namespace: 'other', image: 'nginx:1.27' };
  const { errors } = (await api.call('ada', 'POST', createPath, { body })).body;
  expect(errors[0].message).toMatch(/allowed namespaces \(shop, default, .*\), not other/);
  const forAdmin = (await api.call('root', 'POST', createPath, { body })).body;
  expect(forAdmin.errors[0].message).toContain('allowed namespaces (blog, shop, ');
});

it("allows any Secret or service account only in a team's namespace, even in updates", async () => {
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

it('still processes changes that were accepted before the label was removed', async () => {
  await api.setTeams([shop, blog, { namespace: 'closing', team: 'shop', users: ['ada'] }]);
  const put = async (path: string, body: object) =>
    (await api.call('ada', 'PUT', `/api/v1/${path}`, { body: { ...body, namespace: 'closing' } }))
      .body;
  const request = await put('deployments/last', { image: 'nginx:1.27' });
  const { database, operations } = await put('databases/last', { engine: 'postgres' });
  await api.setTeams([shop, blog]);
  await finishOldestRevision(api, 'last');
  await finishOldestOperation(api, database.resourceName);
  const fetchStatus = async (path: string) =>
    (await api.call('root', 'GET', `/api/v1/${path}`)).body.status;
  expect(await fetchStatus(`deployments/requests/${request.id}`)).toBe('SUCCESS');
  expect(await fetchStatus(`operations/${operations[0].id}`)).toBe('done');
});

describe('name.namespace', () => {
  const image = 'nginx:1.27';
  const put = (user: string, identifier: string, fields = {}) =>
    api.call(user, 'PUT', `/api/v1/deployments/${identifier}`, { body: { image, ...fields } });

  it('gives two teams and a shared namespace the same name', async () => {
    const holders = { ada: 'web.shop', bob: 'web.blog', eve: 'web' };
    for (const [user, identifier] of Object.entries(holders)) {
      const { body: request } = await put(user, identifier);
      await finishOldestRevision(api, identifier);
      await showDeployment(api, request);
    }
    for (const path of ['/api/v1/deployments', '/api/v1/deployments/requests']) {
      const list = async (user: string, filter = '') => {
        const { items } = (await api.call(user, 'GET', `${path}?shortName=web${filter}`)).body;
        return items.map((each: { identifier: string }) => each.identifier).toSorted();
      };
      expect(await list('ada')).toEqual(['web.shop']);
      expect(await list('ada', '&namespace=blog')).toEqual([]);
      expect(await list('root')).toEqual(['web', 'web.blog', 'web.shop']);
      expect(await list('root', '&namespace=default')).toEqual(['web']);
    }
  });

  it.each([
    ['PUT', 'NAME.shop', { image }],
    ['PUT', 'NAME.shop?dryRun=server', { image }],
    ['PUT', 'NAME.shop', { image, namespace: 'blog' }],
    ['POST', 'requests/create', { image, identifier: 'NAME.shop' }],
    ['POST', 'requests/create', { image, identifier: 'NAME.shop', namespace: 'blog' }],
    ['POST', 'NAME.shop/adopt', { namespace: 'shop' }],
    ['POST', 'NAME.shop/adopt', { namespace: 'blog' }],
    ['POST', 'NAME.shop/scale', { replicas: 0 }],
  ] as const)("doesn't tell another team if it exists: %s %s %j", async (method, path, fields) => {
    const send = async (name: string) => {
      const body = JSON.parse(JSON.stringify(fields).replace('NAME', name));
      const url = `/api/v1/deployments/${path.replace('NAME', name)}`;
      const { code, detail, errors } = (await api.call('bob', method, url, { body })).body;
      expect(code).toBeDefined();
      return JSON.stringify({ code, detail, errors }).replaceAll(name, 'NAME');
    };
    expect(await send('web')).toBe(await send('unused'));
  });

  it("neither reveals nor reserves the resource name of another team's database", async () => {
    const body = { engine: 'postgres' };
    const created = await api.call('ada', 'PUT', '/api/v1/databases/orders.shop', { body });
    const { resourceName } = created.body.database;
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: `${resourceName}-1` } }];
    const listStatuses = async (user: string, namespace: string) => [
      (await put(user, `${resourceName}.${namespace}`)).status,
      (await put(user, `copy.${namespace}`, { volumes })).status,
      (await put(user, `web.${namespace}`, { volumes })).status,
    ];
    expect(await listStatuses('bob', 'blog')).toEqual([202, 202, 202]);
    expect(await listStatuses('ada', 'shop')).toEqual([409, 422, 422]);
  });

  it("doesn't create a name again in its second form", async () => {
    const post = (path: string, body: object) =>
      api.call('ada', 'POST', `/api/v1/${path}`, { body });
    const responses = [
      await post('deployments/requests/create', { identifier: 'secret-shop.shop', image }),
      await post('deployments/requests/create', { identifier: 'web.default', image }),
      await post('databases', { name: 'orders', engine: 'postgres', namespace: 'shop' }),
    ];
    for (const { body } of responses) expect(body.code).toBe('identifier-taken');
  });

  it('rejects another namespace in the body', async () => {
    expect((await put('root', 'web.shop', { namespace: 'blog' })).body).toMatchObject({
      status: 400,
      errors: [{ field: 'namespace', message: expect.stringContaining('must be shop') }],
    });
  });

  it('allows 63 characters in each part', async () => {
    const longest = 's'.repeat(63);
    expect((await put('ada', `${longest}.${longest}`)).status).toBe(202);
    for (const name of [`${longest}s`, `a.${longest}s`, 'a.b.shop', 'a.', '.shop', 'a-.shop']) {
      expect((await put('ada', name)).status).toBe(400);
    }
  });
});

const call = (method: string, path: string, body?: object, user = 'ada') =>
  api.call(user, method, `/api/v1/${path}`, { body });
const site = (name: string) => ({
  namespace: 'shop',
  image: 'nginx:1.27',
  service: { ports: [{ port: 80 }] },
  ingress: { host: `${name}.shop.example.com` },
});

describe('a revoked permission', () => {
  const setShop = (more: object) => api.setTeams([{ ...shop, ...more }, blog]);
  const hostRejection = { status: 422, body: { errors: [{ field: 'ingress.host' }] } };
  afterEach(() => setShop({}));

  it('stops the replay of a dead letter', async () => {
    await call('PUT', 'deployments/dead', site('dead'));
    await finishOldestRevision(api, 'dead', { kind: 'failure', deadLetter: true });
    const [{ id }] = (await call('GET', 'dead-letters')).body.items;
    await setShop({ hosts: [] });
    expect(await call('POST', `dead-letters/${id}/replay`)).toMatchObject(hostRejection);
    const all = await call('POST', 'dead-letters/replay', {}, 'root');
    expect(all.body).toMatchObject({ replayed: 0, rejected: 1 });
    await setShop({});
    expect((await call('POST', `dead-letters/${id}/replay`)).status).toBe(202);
  });

  it.each(['failed', 'missing'])('stops each change that creates a %s deployment', async (name) => {
    const { id } = (await call('PUT', `deployments/${name}`, site(name))).body;
    await finishOldestRevision(api, name, { kind: name === 'failed' ? 'failure' : 'success' });
    if (name === 'missing') await hideDeployment(api, 'shop', name);
    await setShop({ hosts: [] });
    for (const [method, path, body] of [
      ['POST', `deployments/${name}/restart`, {}],
      ['PUT', `deployments/${name}`, site(name)],
      ['PATCH', `deployments/requests/${id}`, { replicas: 2 }],
    ] as const) {
      expect(await call(method, path, body)).toMatchObject(hostRejection);
    }
    expect((await call('DELETE', `deployments/${name}`)).status).toBe(202);
  });

  it('lets a deployment keep its address, but rejects other paths on that host', async () => {
    const { id } = (await call('PUT', 'deployments/kept', site('kept'))).body;
    await finishOldestRevision(api, 'kept');
    await showDeployment(api, { id });
    await setShop({ hosts: [] });
    const patch = { ingress: { path: '/login' } };
    expect(await call('PATCH', `deployments/requests/${id}`, patch)).toMatchObject(hostRejection);
    const updated = await call('PUT', 'deployments/kept', { ...site('kept'), image: 'nginx:1.28' });
    expect(updated.status).toBe(202);
  });

  it("isn't restored from the spec once the pods no longer use it", async () => {
    await api.setTeams([shop, blog, { namespace: 'default', team: 'all', users: ['ada'] }]);
    const body = { image: 'nginx:1.27', serviceAccountName: 'deployer' };
    const { id } = (await call('PUT', 'deployments/account', body)).body;
    await finishOldestRevision(api, 'account');
    await setShop({});
    await showDeployment(api, { id });
    const rejection = { status: 422, body: { errors: [{ field: 'serviceAccountName' }] } };
    const put = await call('PUT', 'deployments/account', { ...body, image: 'nginx:1.28' });
    expect(put).toMatchObject(rejection);
    const rollback = await call('POST', 'deployments/account/rollback', { revision: 1 });
    expect(rollback).toMatchObject(rejection);
    // This change doesn't touch the service account of the pods.
    const patched = await call('PATCH', `deployments/requests/${id}`, { image: 'nginx:1.28' });
    expect(patched.status).toBe(202);
  });

  it('ends each kind of wait', async () => {
    const database = { namespace: 'shop', engine: 'postgres' };
    const waits = [
      call('PUT', 'deployments/waited?wait=applied', site('waited')),
      call('PUT', 'databases/put?wait=ended', database),
      call('POST', 'databases?wait=ended', { ...database, name: 'posted' }),
    ];
    for (const path of [
      'deployments/requests?identifier=waited',
      'databases/put',
      'databases/posted',
    ]) {
      await eventually(async () => {
        const { status, body } = await call('GET', path);
        return status === 200 && body.items?.length !== 0;
      });
    }
    await setShop({ users: [] });
    for (const response of await Promise.all(waits)) {
      expect(response).toMatchObject({
        status: 404,
        body: { detail: expect.stringContaining('lost access') },
      });
    }
  });
});

describe('the quota of a member', () => {
  it("members can't free their quota by unadopting what Windlass has created", async () => {
    await call('PUT', 'deployments/miner', site('miner'));
    expect((await call('POST', 'deployments/miner/unadopt')).status).toBe(403);
    await finishOldestRevision(api, 'miner');
    expect((await call('POST', 'deployments/miner/unadopt')).status).toBe(403);
    expect((await call('POST', 'deployments/miner/unadopt', {}, 'root')).status).toBe(202);
    await finishOldestRevision(api, 'miner', { kind: 'failure', deadLetter: true });
    const [{ id }] = (await call('GET', 'dead-letters')).body.items;
    expect((await call('POST', `dead-letters/${id}/replay`)).status).toBe(403);
    // A failed creation has no pods, and may hold the name of a Deployment that they want to adopt.
    await call('PUT', 'deployments/taken', site('taken'));
    await finishOldestRevision(api, 'taken', { kind: 'failure' });
    expect((await call('POST', 'deployments/taken/unadopt')).status).toBe(202);
  });

  it('pods count towards the quota until the change that removes them has succeeded', async () => {
    const scale = (replicas: number) => call('POST', 'deployments/big/scale', { replicas }, 'bob');
    const used = async () => (await api.requests.countUsage('bob')).replicas;
    const before = await used();
    await call('PUT', 'deployments/big', { image: 'nginx:1.27', replicas: 9 }, 'bob');
    await finishOldestRevision(api, 'big');
    await scale(0);
    await finishOldestRevision(api, 'big', { kind: 'failure', deadLetter: true });
    expect(await used()).toBe(before + 9);
  });
});
