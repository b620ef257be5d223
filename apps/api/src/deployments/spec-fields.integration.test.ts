/**
 * The rules for envFrom, init containers, tolerations, ingress and databases in env, on every
 * endpoint that sets a spec.
 */
import { readPod, toPod } from '@windlass/deployment-model';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Response, startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  showDeployment,
} from '../testing/worker-stand-in.ts';
import { specProperties } from './schemas/spec.ts';

const requests = '/api/v1/deployments/requests';
const image = 'nginx:1.27';
let api: TestApi;

beforeAll(async () => {
  const env = {
    SHARED_SECRETS: '*',
    IMAGE_ALLOW_LIST: 'nginx',
    NAMESPACE_ALLOW_LIST: '*',
    POD_FIELDS_ALLOWED: 'persistentVolumeClaim',
  };
  api = await startTestApi({ kubernetes: true, kubedb: true, env });
});
afterAll(async () => {
  await api.stop();
});

const create = (body: object, query = '') =>
  api.call('mallory', 'POST', `${requests}/create${query}`, { body: { image, ...body } });
const patch = (id: string, body: object) =>
  api.call('mallory', 'PATCH', `${requests}/${id}`, { body });
const rejectedFields = ({ body }: Response) =>
  body.errors?.map(({ field }: { field: string }) => field);

it("rejects another user's database, other images, privileges and the control plane", async () => {
  const database = await api.call('alice', 'POST', '/api/v1/databases', {
    body: { name: 'orders', engine: 'postgres' },
  });
  const envFrom = [{ secretRef: { name: `${database.body.database.resourceName}-auth` } }];
  const attack = {
    envFrom,
    initContainers: [
      { name: 'i', image: 'miner:1', envFrom, securityContext: { privileged: true } },
    ],
    tolerations: [{ operator: 'Exists' }],
    volumes: [
      {
        name: 'db',
        persistentVolumeClaim: { claimName: `data-${database.body.database.resourceName}-0` },
      },
      { name: 'nas', nfs: { server: 'nas', path: '/' } },
    ],
  };
  const fields = [
    'initContainers[0].image',
    'envFrom[0].secretRef.name',
    'initContainers[0].envFrom[0].secretRef.name',
    'volumes[0].persistentVolumeClaim.claimName',
    'initContainers[0].securityContext.privileged',
    'tolerations[0].key',
    'volumes[1].nfs',
  ];
  expect(rejectedFields(await create({ identifier: 'attack', ...attack }))).toEqual(fields);
  const harmless = await create({ identifier: 'harmless' });
  expect(rejectedFields(await patch(harmless.body.id, attack))).toEqual(fields);
});

it("rejects replacing the volume of an operator's privileged sidecar", async () => {
  const volumes = [{ name: 'scripts', configMap: { name: 'theirs' } }];
  const { body: made } = await create({ identifier: 'steered', volumes });
  await finishOldestRevision(api, 'steered');
  const volumeMounts = [{ name: 'scripts', mountPath: '/scripts' }];
  const containers = [
    { name: 'agent', image, volumeMounts, securityContext: { privileged: true } },
  ];
  const running = readPod(toPod({ ...made.spec, containers }, ''), '');
  await showDeployment(api, made, { running });
  const replaced = [{ name: 'scripts', configMap: { name: 'mine' } }];
  expect(rejectedFields(await patch(made.id, { volumes: replaced }))).toEqual(['volumes[0]']);
  expect((await patch(made.id, { image: 'nginx:1.28', volumes })).status).toBe(202);
});

describe('a variable that names a database', () => {
  const deployments = '/api/v1/deployments';
  const buildVariables = (name: string) => [
    { name: 'PGHOST', database: { name, key: 'host' } },
    { name: 'PGPASSWORD', database: { name, key: 'password' } },
  ];

  /** The variables as they are sent, and as they come back. */
  async function createDatabase(name: string) {
    const body = { name, engine: 'postgres' };
    const made = await api.call('mallory', 'POST', '/api/v1/databases', { body });
    const { resourceName } = made.body.database;
    await finishOldestOperation(api, resourceName);
    const env = buildVariables(name);
    const filled = [
      { ...env[0], value: `${resourceName}.${api.namespace}.svc` },
      { ...env[1], secretKeyRef: { name: `${resourceName}-auth`, key: 'password' } },
    ] as const;
    return { env, filled };
  }

  it('is filled in by a creation, a PUT, a PATCH and a dry run', async () => {
    const { env, filled } = await createDatabase('filled');
    const put = (body: object) => api.call('mallory', 'PUT', `${deployments}/filled`, { body });
    const dryRunResponse = await create({ identifier: 'filled', env }, '?dryRun=server');
    expect(dryRunResponse.body.manifest.spec.template.spec.containers[0].env[0].value).toBe(
      filled[0].value,
    );
    const made = await create({ identifier: 'filled', env });
    expect(made.body.spec.env).toEqual(filled);
    for (const body of [{ image, env }, made.body.spec]) expect((await put(body)).status).toBe(200);
    const initContainers = [{ name: 'migrate', image, env }];
    const patched = await patch(made.body.id, { env: null, initContainers });
    expect(patched.body.spec.initContainers[0].env).toEqual(filled);
    expect(await put({ image, env })).toMatchObject({
      status: 202,
      body: { spec: { env: filled } },
    });
  });

  it("finds a plain name only in the deployment's namespace", async () => {
    const places = ['red', 'green', 'blue'];
    await api.setTeams(places.map((namespace) => ({ namespace, team: 'a', users: ['mallory'] })));
    const put = (path: string, body: object) => api.call('mallory', 'PUT', path, { body });
    for (const name of ['stock', 'stock.red', 'stock.green']) {
      const made = await put(`/api/v1/databases/${name}`, { engine: 'postgres' });
      await finishOldestOperation(api, made.body.database.resourceName);
    }
    const host = (name: string) => [{ name: 'HOST', database: { name, key: 'host' } }];
    const findPlace = ({ body }: Awaited<ReturnType<typeof put>>) =>
      body.spec.env[0].value.split('.')[1];
    for (const namespace of ['red', 'green']) {
      const path = `${deployments}/in-${namespace}`;
      const made = await put(path, { image, namespace, env: host('stock') });
      expect(findPlace(made)).toBe(namespace);
      expect((await put(path, { image, env: host('stock') })).status).toBe(200);
      expect(findPlace(await patch(made.body.id, { env: host('stock.red') }))).toBe('red');
      expect(findPlace(await patch(made.body.id, { env: host('stock') }))).toBe(namespace);
    }

    const putInBlue = (name: string) => put(`${deployments}/web.blue`, { image, env: host(name) });
    expect((await putInBlue('stock')).body.errors).toMatchObject([
      { field: 'env[0].database.name' },
    ]);
    expect(findPlace(await putInBlue(`stock.${api.namespace}`))).toBe(api.namespace);
  });

  it('is rejected for databases of others, and for Secrets in another namespace', async () => {
    await createDatabase('refused');
    const env = buildVariables(`refused.${api.namespace}`);
    const listRejectedFields = async (user: string, identifier: string, namespace: string) => {
      const call = (method: string, path: string, body: object) =>
        api.call(user, method, path, { body });
      const own = await call('PUT', `${deployments}/${identifier}`, { image, namespace });
      const responses = [
        await call('POST', `${requests}/create`, { identifier: 'no', image, namespace, env }),
        await call('PUT', `${deployments}/no`, { image, namespace, env }),
        await call('PUT', `${deployments}/${identifier}`, { image, env }),
        await call('PATCH', `${requests}/${own.body.id}`, { env }),
      ];
      return [...new Set(responses.map((response) => String(rejectedFields(response))))];
    };
    const [host, password] = ['env[0].database.name', 'env[1].database.name'];
    expect(await listRejectedFields('bob', 'stranger', api.namespace)).toEqual([
      `${host},${password}`,
    ]);
    expect(await listRejectedFields('mallory', 'elsewhere', 'elsewhere')).toEqual([password]);
    // An admin sees the database, but the policy for Secrets still applies.
    expect(await listRejectedFields('root', 'admins', api.namespace)).toEqual([password]);
  });

  it('leads back to its database by host or Secret, without its name', async () => {
    const { filled } = await createDatabase('traced');
    const [host, password] = filled;
    const find = (source: string, from = api.namespace) =>
      api.databases.findDatabaseBySource(source, from);
    expect(await find(host.value, 'elsewhere')).toMatchObject({ name: 'traced' });
    expect(await find(password.secretKeyRef.name)).toMatchObject({ name: 'traced' });
    expect(await find(password.secretKeyRef.name, 'elsewhere')).toBeNull();
  });

  it("doesn't break a retry after the database is gone", async () => {
    const { env } = await createDatabase('retried');
    const made = await create({ identifier: 'retried' });
    const send = () =>
      Promise.all(
        (
          [
            ['POST', `${requests}/create`, { identifier: 'retried-new', image, env }],
            ['PUT', `${deployments}/retried-put`, { image, env }],
            ['PATCH', `${requests}/${made.body.id}`, { env }],
          ] as const
        ).map(async ([method, path, body]) => {
          const headers = { 'x-request-id': `retried-${method}` };
          return (await api.call('mallory', method, path, { body, headers })).status;
        }),
      );
    expect(await send()).toEqual([202, 202, 202]);
    const gone = vi.spyOn(api.databases, 'resolveDatabase').mockResolvedValue(null);
    onTestFinished(() => gone.mockRestore());
    expect(await send()).toEqual([200, 200, 200]);
    // A request's server-generated ID doesn't count as a used idempotency key.
    const body = { identifier: 'unfilled', image, env };
    const headers = { 'x-request-id': made.body.id };
    expect(
      (await api.call('mallory', 'POST', `${requests}/create`, { body, headers })).status,
    ).toBe(400);
  });

  it('still names the database after a rollback to the last working version', async () => {
    const { env, filled } = await createDatabase('undone');
    const made = await create({ identifier: 'undone', env });
    await finishOldestRevision(api, 'undone');
    const template = toPod(made.body.spec, '');
    await showDeployment(api, made.body, { running: readPod(template, '') });
    await patch(made.body.id, { env: null });
    await finishOldestRevision(api, 'undone');
    const back = await api.call('mallory', 'POST', `${deployments}/undone/rollback`);
    expect(back.body.spec.env).toEqual(filled);
  });
});

it("accepts an ingress only for the team's hosts, and returns its url", async () => {
  const { namespace } = api;
  const ingress = { host: 'www.shop.example.com' };
  const body = { identifier: 'shop', service: { ports: [{ port: 80 }] }, ingress };
  expect(rejectedFields(await create(body))).toEqual(['ingress.host']);

  const team = { namespace, team: 'shop', users: ['mallory'] };
  await api.setTeams([{ ...team, hosts: ['*.shop.example.com'] }]);
  expect((await create(body, '?dryRun=server')).body).toMatchObject({
    valid: true,
    ingress: { kind: 'Ingress' },
    diff: [{ object: 'Deployment' }, { object: 'Service' }, { object: 'Ingress' }],
  });
  const { id, url } = (await create(body)).body;
  expect(url).toBe('https://www.shop.example.com/');
  expect(rejectedFields(await patch(id, { ingress: { host: 'bank.example.com' } }))).toEqual([
    'ingress.host',
  ]);
  expect(rejectedFields(await patch(id, { ingress: { path: '/a;b' } }))).toEqual(['ingress.path']);
  expect(rejectedFields(await patch(id, { service: null }))).toEqual(['service']);

  await api.setTeams([team]);
  expect(rejectedFields(await patch(id, { ingress: { path: '/v2' } }))).toEqual(['ingress.host']);
  const kept = await patch(id, { ingress: { host: ingress.host } });
  expect(kept.body.url).toContain('https://www.shop.example.com');
  expect((await patch(id, { ingress: null })).body.url).toBeNull();
  expect(rejectedFields(await patch(id, { ingress }))).toEqual(['ingress.host']);
});

it('rejects the host and path of another deployment, on every endpoint that sets a spec', async () => {
  const hosts = ['*.example.com'];
  await api.setTeams([{ namespace: api.namespace, team: 'shop', users: ['mallory'], hosts }]);
  const call = (method: 'PUT' | 'POST', path: string, body: object) =>
    api.call('mallory', method, `/api/v1/deployments/${path}`, { body });
  const ingress = { host: 'blog.example.com' };
  const body = { image, service: { ports: [{ port: 80 }] }, ingress };
  const { id } = (await call('PUT', 'old-blog', body)).body;
  await patch(id, { ingress: { path: '/old' } });
  await finishOldestRevision(api, 'old-blog');
  await finishOldestRevision(api, 'old-blog');
  expect((await call('PUT', 'blog', body)).status).toBe(202);

  const problem = { field: 'ingress.host', message: expect.stringContaining('deployment blog') };
  for (const send of [
    (query: string) => create({ ...body, identifier: 'copy' }, query),
    (query: string) => call('PUT', `copy${query}`, body),
    (query: string) => call('PUT', `old-blog${query}`, body),
    (query: string) => patch(`${id}${query}`, { ingress: { path: null } }),
    (query: string) => call('POST', `old-blog/rollback${query}`, { revision: 1 }),
  ]) {
    expect((await send('?dryRun=server')).body).toMatchObject({
      valid: false,
      problems: [{ code: 'conflict', ...problem }],
    });
    expect((await send('')).body).toMatchObject({ code: 'conflict', errors: [problem] });
  }

  // The second change must not fall back to the first host, where its path is taken.
  await patch(id, { ingress: { host: 'archive.example.com' } });
  await patch(id, { ingress: { path: '/' } });
  await finishOldestRevision(api, 'old-blog', { kind: 'failure' });
  const { url } = (await api.call('mallory', 'GET', `${requests}/${id}`)).body;
  expect(url).toBe('https://archive.example.com/');
});

it('rejects a copy whose resourceFieldRef names the container of the original', async () => {
  const refer = (containerName: string) => ({
    resourceFieldRef: { containerName, resource: 'limits.cpu' },
  });
  const spec = {
    env: [{ name: 'CPU', valueFrom: refer('original') }],
    containers: [{ name: 'proxy', image, env: [{ name: 'CPU', valueFrom: refer('proxy') }] }],
    volumes: [{ name: 'info', downwardAPI: { items: [{ path: 'cpu', ...refer('original') }] } }],
  };
  expect(rejectedFields(await create({ ...spec, identifier: 'renamed' }))).toEqual([
    'env[0].valueFrom.resourceFieldRef.containerName',
    'volumes[0].downwardAPI.items[0].resourceFieldRef.containerName',
  ]);
  expect((await create({ ...spec, identifier: 'original' })).status).toBe(202);
});

it('rejects a PATCH with a null for each unset field, if it would remove something', async () => {
  const spec = { image, args: ['serve'], labels: { tier: 'web' } };
  const { id } = (await create({ identifier: 'nulls', ...spec })).body;
  const absent = Object.keys(specProperties).filter(
    (name) => !(name in spec) && name !== 'replicas',
  );
  const toNulls = (count: number) =>
    Object.fromEntries(absent.slice(0, count).map((name) => [name, null]));
  expect(await patch(id, { ...toNulls(20), args: null, labels: { tier: null } })).toMatchObject({
    status: 400,
    body: { errors: [{ field: 'args' }, { field: 'labels.tier' }] },
  });
  expect((await patch(id, { ...toNulls(20), image: 'nginx:1.28' })).status).toBe(202);
  expect((await patch(id, { ...toNulls(19), args: null })).status).toBe(202);
  expect((await patch(id, { labels: { ...toNulls(20), tier: null } })).status).toBe(202);
});
