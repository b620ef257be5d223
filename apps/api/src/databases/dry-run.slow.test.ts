/** Dry runs of databases on a real control plane. The search compares them with the real change. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultSpec, getDriver } from '@windlass/database-model';
import { connectKube, fieldManager } from '@windlass/kube';
import { quietLog } from '@windlass/postgres/testing';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  temporaryFolder,
  testKubernetes,
} from '@windlass/testkit';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestOperation } from '../testing/worker-stand-in.ts';

const driver = getDriver('mysql', 'kubedb');
const admission = '/apis/admissionregistration.k8s.io/v1';
const cleanups = new AsyncDisposableStack();
let api: TestApi;
let admin: KubeRequester;
let kubeconfigPath: string;

beforeAll(async () => {
  const cluster = cleanups.adopt(await testKubernetes({ kubedb: true }), ({ drop }) => drop());
  ({ kubeconfigPath } = cluster);
  admin = cleanups.adopt(kubeRequester(kubeconfigPath), ({ close }) => close());
  api = cleanups.adopt(await startTestApi({ kubernetes: true }), ({ stop }) => stop());
  const { body } = await put('orders', { replicas: 5, memory: '64Mi' }, '');
  await createResource(body.database.resourceName, 5);
  await finishOldestOperation(api, body.database.resourceName);
  await createResource('foreign', 1);
  await addPolicy();
}, 240_000);
afterEach(() => vi.restoreAllMocks());
afterAll(() => cleanups.disposeAsync());

function put(name: string, fields: object, query = '?dryRun=server') {
  const body = { engine: 'mysql', ...fields };
  return api.call('ada', 'PUT', `/api/v1/databases/${name}${query}`, { body });
}

const dryRun = async (name: string, fields: object) => (await put(name, fields)).body;

async function create(path: string, object: object) {
  const { status, text } = await admin.send('POST', path, object);
  expect({ status, text }).toMatchObject({ status: 201 });
  return JSON.parse(text);
}

async function createResource(resourceName: string, replicas: number) {
  const { namespace } = api;
  const identity = { name: 'orders', resourceName, namespace, userId: 'ada', userLabel: 'ada' };
  const spec = { ...defaultSpec, version: '8.4.3', replicas, memory: '64Mi' };
  const metadata = { name: resourceName, namespace };
  const manifest = { ...driver.toResource(identity, spec), metadata };
  await api.kube().create(driver.resource, manifest, { fieldManager });
}

/** Stands in for the operator's webhook. */
async function addPolicy() {
  const metadata = { name: api.namespace };
  const rule = {
    apiGroups: ['kubedb.com', 'ops.kubedb.com'],
    apiVersions: ['*'],
    operations: ['CREATE', 'UPDATE'],
    resources: ['mysqls', 'mysqlopsrequests'],
  };
  const validations = [
    ['!has(object.spec.replicas) || object.spec.replicas != 7', 'not seven'],
    ['!has(object.spec.volumeExpansion)', 'no expansion'],
    ["object.metadata.name != 'foreign' || !has(object.metadata.labels)", 'no labels'],
  ].map(([expression, message]) => ({ expression, message }));
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': api.namespace } };
  const specs = {
    validatingadmissionpolicies: {
      matchConstraints: { resourceRules: [rule], namespaceSelector },
      validations,
    },
    validatingadmissionpolicybindings: { policyName: metadata.name, validationActions: ['Deny'] },
  };
  for (const [plural, spec] of Object.entries(specs)) {
    await create(`${admission}/${plural}`, { metadata, spec });
    cleanups.defer(async () => {
      await admin.send('DELETE', `${admission}/${plural}/${metadata.name}`);
    });
  }
}

/** A client of an account without any permission. */
async function connectWithoutPermissions() {
  const path = `/api/v1/namespaces/${api.namespace}/serviceaccounts/default/token`;
  const { token } = (await create(path, { spec: {} })).status;
  const config = JSON.parse(readFileSync(kubeconfigPath, 'utf8'));
  const users = [{ name: config.users[0].name, user: { token } }];
  const folder = cleanups.adopt(temporaryFolder(), ({ remove }) => remove());
  const own = join(folder.path, 'kubeconfig');
  writeFileSync(own, JSON.stringify({ ...config, users }));
  const metrics = createMetrics('test');
  const kube = await connectKube({ kubeconfigPath: own, context: null, log: quietLog, metrics });
  return cleanups.adopt(kube, ({ close }) => close());
}

const toRejection = (code: string, operation: string, text: string) => ({
  valid: false,
  problems: [{ code, operation, message: expect.stringContaining(text) }],
});
const passed = {
  valid: true,
  problems: [],
  operations: expect.any(Array),
  settings: {},
};

it('reports what admission rejects: a new resource, a request, and an adoption', async () => {
  await eventually(async () =>
    expect(await dryRun('new', { replicas: 7 })).toMatchObject(
      toRejection('write-rejected', 'create', 'not seven'),
    ),
  );
  expect(await dryRun('orders', { storage: '20Gi' })).toMatchObject(
    toRejection('write-rejected', 'grow', 'no expansion'),
  );
  const adoption = await api.call('root', 'POST', '/api/v1/databases/foreign/adopt?dryRun=server', {
    body: { namespace: api.namespace },
  });
  expect(adoption.body).toMatchObject(toRejection('write-rejected', 'adopt', 'no labels'));
});

it('passes ordinary changes without a warning, and writes nothing', async () => {
  expect(await dryRun('new', { replicas: 3 })).toEqual(passed);
  expect(await dryRun('orders', { replicas: 3, memory: '2Gi' })).toEqual(passed);
  const list = (path: string) => admin.send('GET', path.replace('*', api.namespace));
  const resources = await list('/apis/kubedb.com/v1/namespaces/*/mysqls');
  const requests = await list('/apis/ops.kubedb.com/v1alpha1/namespaces/*/mysqlopsrequests');
  expect([resources, requests].map(({ text }) => JSON.parse(text).items.length)).toEqual([2, 0]);
});

it('rejects what exceeds the ResourceQuota, but never scaling down', async () => {
  const quota = { metadata: { name: 'team' }, spec: { hard: { 'requests.cpu': '600m' } } };
  await create(`/api/v1/namespaces/${api.namespace}/resourcequotas`, quota);
  expect(await dryRun('new', { cpu: '1' })).toMatchObject(
    toRejection('quota-exceeded', 'create', 'ResourceQuota team'),
  );
  expect(await dryRun('orders', { cpu: '1' })).toMatchObject(
    toRejection('quota-exceeded', 'resize', 'requests.cpu'),
  );
  expect(await dryRun('orders', { replicas: 3, cpu: '400m' })).toEqual(passed);
});

it("silently skips the operator's object without the permission to write it", async () => {
  const limited = await connectWithoutPermissions();
  vi.spyOn(api.kube(), 'create').mockImplementation(limited.create);
  expect(await dryRun('orders', { storage: '20Gi' })).toEqual(passed);
  expect(await dryRun('orders', { cpu: '1' })).toMatchObject({ valid: false });
});

it('locks no row while the cluster responds, and takes one of the slots of dry runs', async () => {
  const response = Promise.withResolvers<never>();
  const spy = vi.spyOn(api.kube(), 'create').mockReturnValue(response.promise);
  const waiting: Promise<unknown>[] = [];
  for (let count = 1; count <= 16; count += 1) {
    waiting.push(dryRun('orders', { replicas: 3 }));
    await eventually(() => expect(spy).toHaveBeenCalledTimes(count));
  }
  const body = { image: 'nginx:1.27' };
  const deployment = await api.call('ada', 'PUT', '/api/v1/deployments/a?dryRun=server', { body });
  expect(deployment.body.code).toBe('rate-limited');
  expect((await put('orders', { deletionProtection: true }, '')).status).toBe(202);
  response.resolve(undefined as never);
  await Promise.all(waiting);
});

it('only warns while the cluster is unreachable', async () => {
  api.kube().close();
  expect(await dryRun('orders', { replicas: 3 })).toMatchObject({
    valid: true,
    warnings: [{ code: 'not-checked' }],
  });
});
