/** A namespace's defaults for databases, on a real API server. No operator runs. */
import { findObject, type KubeClient, namespaces, serviceAccounts } from '@windlass/kube';
import { eventually, testNats, testPostgres } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Json } from './testing/deployment-calls.ts';
import { startPod } from './testing/pod.ts';
import {
  asTest,
  cloudNativePg,
  namespace,
  startStalledOperators,
} from './testing/stalled-operators.ts';

const cleanups = new AsyncDisposableStack();
const patiently = { deadlineMs: 90_000 };
const serviceAccountName = 'windlass-databases';
const defaults = { serviceAccountName, affinity: { nodeSelector: { pool: 'db' } } };
let kube: KubeClient;
let url: string;

beforeAll(async () => {
  const [database, nats, cluster] = await Promise.all([
    testPostgres(),
    testNats(),
    startStalledOperators(cleanups),
  ]);
  for (const { drop } of [database, nats]) cleanups.defer(drop);
  ({ kube } = cluster);
  const annotations = {
    'windlass.dev/users': 'eve',
    'windlass.dev/database-defaults': JSON.stringify(defaults),
  };
  const metadata = { labels: { 'windlass.dev/team': 'shop' }, annotations };
  await kube.mergePatch(namespaces, { namespace: null, name: namespace }, { metadata }, asTest);
  const servers = { database, nats, cluster: { ...cluster, namespace, drop: async () => {} } };
  const pod = startPod('defaults', servers, { RATE_LIMIT_MAX: '0' });
  cleanups.defer(async () => {
    pod.signal('SIGKILL');
    await pod.exited;
  });
  url = await pod.url();
  // The workers have copied the team.
  await eventually(async () => {
    const { valid } = await dryRun('deployments/probe', runningAs('uploads'));
    return valid === true;
  }, patiently);
}, 300_000);
afterAll(() => cleanups.disposeAsync());

async function call(method: string, path: string, body?: object): Promise<Json> {
  const response = await fetch(`${url}/api/v1/${path}`, {
    method,
    headers: { 'x-user-id': 'eve', ...(body && { 'content-type': 'application/json' }) },
    ...(body && { body: JSON.stringify(body) }),
  });
  return response.json();
}

function dryRun(path: string, body: object): Promise<Json> {
  return call('PUT', `${path}.${namespace}?dryRun=server`, body);
}

function runningAs(account: string) {
  return { image: 'shop:1', serviceAccountName: account, createServiceAccount: true };
}

it('creates no database without its account, and then gives it the defaults', async () => {
  const body = { engine: 'postgres' };
  const problem = expect.stringContaining('windlass-databases, which does not exist');
  expect(await dryRun('databases/early', body)).toMatchObject({ problems: [{ message: problem }] });
  const early = await call('PUT', `databases/early.${namespace}`, body);
  await eventually(async () => {
    const operation = await call('GET', `operations/${early.operations[0].id}`);
    expect(operation).toMatchObject({ status: 'failed', reason: problem });
  }, patiently);

  await kube.create(serviceAccounts, { metadata: { namespace, name: serviceAccountName } }, asTest);
  expect(await dryRun('databases/orders', body)).toMatchObject({ valid: true });
  const { database } = await call('PUT', `databases/orders.${namespace}`, body);
  const key = { namespace, name: database.resourceName };
  await eventually(async () => {
    expect(await findObject(kube, cloudNativePg.resource, key)).toMatchObject({ spec: defaults });
  }, patiently);
});

it("keeps a deployer from creating the account of a Cluster that Windlass doesn't know", async () => {
  const name = 'handmade';
  const cluster = { metadata: { namespace, name }, spec: { serviceAccountName } };
  await kube.create(cloudNativePg.resource, cluster, asTest);
  const path = `deployments/thief.${namespace}?acceptRisk=all&wait=applied&timeoutSeconds=90`;
  const response = await call('PUT', path, runningAs(name));
  expect(JSON.stringify(response)).toContain('is reserved for databases');
  expect(await findObject(kube, serviceAccounts, { namespace, name })).toBeNull();
});
