/** Who can adopt what. apps/single-pod tests what then happens in the cluster. */
import { services } from '@windlass/kube';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createAdoptionCalls } from '../testing/adoption-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ kubernetes: true, env: { IMAGE_VERSION_REQUIRED: 'true' } });
});
afterAll(() => api.stop());

const { deploy, adoptAs } = createAdoptionCalls(() => api);

function adopt(user: string, path: string, headers = {}) {
  return api.call(user, 'POST', `/api/v1/deployments/${path}`, {
    body: { namespace: api.namespace },
    headers,
  });
}

function put(user: string, identifier: string, more: object = {}) {
  const body = { image: 'shop:1', ...more };
  return api.call(user, 'PUT', `/api/v1/deployments/${identifier}`, { body });
}

function unadopt(user: string, identifier: string) {
  return api.call(user, 'POST', `/api/v1/deployments/${identifier}/unadopt`);
}

it("in a shared namespace, an admin's adoption doesn't go to a user who holds the identifier", async () => {
  await deploy('bait');
  const { id } = (await put('eve', 'bait')).body;
  await finishOldestRevision(api, 'bait', { kind: 'failure' });
  expect(await adopt('root', 'bait/adopt')).toMatchObject({
    status: 409,
    body: { code: 'identifier-taken', request: id },
  });
  await unadopt('root', 'bait');
  await finishOldestRevision(api, 'bait');
  expect((await adopt('root', 'bait/adopt')).body).toMatchObject({ userId: 'root' });
});

it('names the request that holds a Deployment name, and explains how to free it', async () => {
  await deploy('bill');
  const { id } = (await put('eve', 'bill')).body;
  await finishOldestRevision(api, 'bill', { kind: 'failure' });
  const rejected = await adoptAs('bill-prod', 'bill');
  expect(rejected.status).toBe(409);
  expect(rejected.body).toMatchObject({ code: 'conflict', request: id });
  expect(rejected.body.next).toMatchObject([{ action: 'unadopt', target: { name: 'bill' } }]);
  await unadopt('root', 'bill');
  await finishOldestRevision(api, 'bill');
  expect((await adoptAs('bill-prod', 'bill')).status).toBe(202);
});

it('a dry run also rejects the name of an adopted Deployment, and reveals nothing to other users', async () => {
  await deploy('legacy');
  await adoptAs('legacy2', 'legacy');
  for (const user of ['eve', 'root']) {
    const { status, body } = await put(user, 'legacy');
    expect([status, body.detail.includes('legacy2')]).toEqual([409, user === 'root']);
    expect('request' in body).toBe(user === 'root');
    expect((await put(user, 'legacy?dryRun=server')).body).toMatchObject({
      valid: false,
      problems: [{ code: 'conflict', message: body.detail }],
    });
  }
});

it('in a shared namespace, users cannot unadopt, which would free their quota', async () => {
  await put('eve', 'miner');
  expect(await unadopt('eve', 'miner')).toMatchObject({
    status: 422,
    body: { errors: [{ field: 'namespace' }] },
  });
});

it.each([
  ['never-applied', 'failure', false],
  ['replaced', 'success', false],
  ['unmarked', 'success', true],
] as const)(
  'an adoption only keeps the Service of the spec if it exists: %s',
  async (name, kind, exists) => {
    const { uid = '' } = (await deploy(name)).metadata;
    const service = { ports: [{ port: 80 }] };
    const { id } = (await put('root', name, { service })).body;
    await finishOldestRevision(api, name, { kind });
    if (exists) {
      const metadata = {
        name,
        namespace: api.namespace,
        annotations: { 'windlass.dev/request': id },
        ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid }],
      };
      const object = { apiVersion: 'v1', kind: 'Service', metadata, spec: service };
      await api.kube().create(services, object, { fieldManager: 'windlass' });
    }
    const { status, body } = await adopt('root', `${name}/adopt`);
    expect([status, body.spec.service]).toEqual([202, exists ? service : undefined]);
  },
);

it('members can adopt in the namespace of their team, and others learn nothing', async () => {
  await deploy('web');
  const inShared = await adopt('ada', 'web/adopt');
  await api.setTeams([{ namespace: api.namespace, team: 'shop', users: ['ada', 'bob'] }]);
  for (const rejected of [
    inShared,
    await adopt('eve', 'web/adopt'),
    await adopt('eve', 'none/adopt'),
  ]) {
    expect(rejected).toMatchObject({ status: 422, body: { errors: [{ field: 'namespace' }] } });
  }
  expect((await adopt('eve', 'web/adopt?dryRun=server')).body).toMatchObject({
    valid: false,
    diff: [],
  });
  expect((await adopt('ada', 'none/adopt')).status).toBe(404);

  const headers = { 'x-request-id': 'adopt-web' };
  const accepted = await adopt('ada', 'web/adopt', headers);
  expect(accepted).toMatchObject({ status: 202, body: { userId: 'ada', operation: 'ADOPT' } });
  expect(await adopt('ada', 'web/adopt', headers)).toMatchObject({
    status: 200,
    body: accepted.body,
  });
  expect(await adopt('ada', 'web/adopt')).toMatchObject({
    status: 409,
    body: { code: 'conflict' },
  });
});

it("a member keeps the annotations of an admin's adoption, but can't change them", async () => {
  const metadata = { labels: { app: 'mail' }, annotations: { 'example.com/role': 'shop' } };
  await deploy(
    'mail',
    {},
    { template: { metadata, spec: { containers: [{ name: 'app', image: 'shop:1' }] } } },
  );
  await api.setTeams([{ namespace: api.namespace, team: 'shop', users: ['ada'] }]);
  const accepted = await adopt('root', 'mail/adopt');
  const patch = (annotations: object) =>
    api.call('ada', 'PATCH', `/api/v1/deployments/requests/${accepted.body.id}`, {
      body: { annotations },
    });
  expect((await patch({ note: 'kept' })).status).toBe(202);
  expect((await patch({ 'example.com/role': 'admin' })).status).toBe(422);
});

it('only admins can adopt pods that can run on reserved nodes', async () => {
  await deploy('agent', { tolerations: [{ operator: 'Exists' }] });
  await api.setTeams([{ namespace: api.namespace, team: 'shop', users: ['ada'] }]);
  expect((await adopt('ada', 'agent/adopt')).status).toBe(422);
  expect((await adopt('root', 'agent/adopt')).status).toBe(202);
});

it.each([
  ['host', 422, 'spec.template.spec.hostPID', { hostPID: true }, {}],
  ['latest', 422, 'image', { containers: [{ name: 'app', image: 'shop' }] }, {}],
  [
    'two',
    400,
    'container',
    { containers: ['a', 'b'].map((name) => ({ name, image: 'shop:1' })) },
    {},
  ],
  [
    'slow',
    400,
    'minReadySeconds',
    {},
    { minReadySeconds: 86_401, progressDeadlineSeconds: 90_000 },
  ],
])('rejects %s with %i, even for an admin', async (name, status, field, pod, more) => {
  await deploy(name, pod, more);
  expect(await adopt('root', `${name}/adopt`)).toMatchObject({
    status,
    body: { errors: [{ field }] },
  });
});

it('rejects changes to selector labels, but lets a PUT omit them', async () => {
  const matchExpressions = [{ key: 'example.com/canary', operator: 'DoesNotExist' }];
  await deploy('picky', {}, { selector: { matchLabels: { app: 'picky' }, matchExpressions } });
  const { id } = (await adopt('root', 'picky/adopt')).body;
  const patch = (labels: object) =>
    api.call('root', 'PATCH', `/api/v1/deployments/requests/${id}`, { body: { labels } });
  const rejection = (field: string) => ({ status: 400, body: { errors: [{ field }] } });
  expect(await patch({ app: 'other' })).toMatchObject(rejection('labels.app'));
  expect(await patch({ 'example.com/canary': 'yes' })).toMatchObject(
    rejection('labels["example.com/canary"]'),
  );
  expect((await put('root', 'picky')).status).toBe(202);
  expect((await patch({ app: 'picky', tier: 'front' })).status).toBe(202);
});

it('a failed rollback mentions the adoption only if it may be the cause', async () => {
  await deploy('taken-over');
  await adopt('root', 'taken-over/adopt');
  await put('root', 'home-made');
  const rejection = async (identifier: string, body: object) =>
    (await api.call('root', 'POST', `/api/v1/deployments/${identifier}/rollback`, { body })).body
      .detail;
  expect(await rejection('taken-over', {})).toContain('before an adoption');
  expect(await rejection('taken-over', { revision: 9 })).toBe('There is no such revision.');
  expect(await rejection('home-made', {})).toBe('No earlier version has run with ready pods.');
});

it('returns 503 without a cluster', async () => {
  const alone = await startTestApi({ databaseUrl: api.databaseUrl, nats: null });
  const body = { namespace: api.namespace };
  const response = await alone.call('root', 'POST', '/api/v1/deployments/away/adopt', { body });
  await alone.stop();
  expect(response).toMatchObject({ status: 503, body: { code: 'unavailable' } });
});
