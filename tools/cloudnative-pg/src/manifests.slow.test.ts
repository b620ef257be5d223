/** Sends what Windlass writes to a real API server that has CloudNativePG's real definitions. */
import { join } from 'node:path';
import {
  type DatabaseSpec,
  defaultSpec,
  getDriver,
  type Manifest,
  type SpecChange,
} from '@windlass/database-model';
import { connectKube, type KubeClient } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';
import { downloadSources, type TestKubernetes, testKubernetes } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { clusters } from './cluster.ts';
import { installDefinitions, readDefinitions } from './definitions.ts';

/** Other tests share the cluster. With the real group, they would find an operator. */
const group = 'manifests.windlass.dev';
const plurals = ['clusters', 'backups', 'scheduledbackups'];
const write = { fieldManager: 'test' };
const driver = getDriver('postgres', 'cloudnative-pg');
const backedUp: DatabaseSpec = { ...defaultSpec, version: '17-main', backupSchedule: '0 3 * * *' };
const now = new Date();
let cluster: TestKubernetes;
let kube: KubeClient;

beforeAll(async () => {
  cluster = await testKubernetes();
  const log = createLog({ app: 'test', level: 'error', format: 'text' });
  kube = await connectKube({ ...cluster, context: null, log, metrics: createMetrics('test') });
  const { folder } = await downloadSources('cloudnative-pg');
  const definitions = readDefinitions(join(folder, 'config/crd/bases'))
    .filter(({ spec }) => plurals.includes(spec.names.plural))
    .map((each) => ({
      ...each,
      metadata: { name: `${each.spec.names.plural}.${group}` },
      spec: { ...each.spec, group },
    }));
  await installDefinitions(kube, definitions, AbortSignal.timeout(60_000));
});

afterAll(async () => {
  kube.close();
  await cluster.drop();
});

function toIdentity(name: string) {
  const { namespace } = cluster;
  return { name, resourceName: name, namespace, userId: 'ada', userLabel: 'ada' };
}

/** The client uses strict validation, so an unknown field is an error. */
function create({ kind, metadata, spec }: Manifest) {
  const resource = { ...clusters, group, kind, plural: `${kind.toLowerCase()}s` };
  return kube.create(resource, { metadata, spec }, write);
}

it('accepts a Cluster with its schedule and a backup', async () => {
  const identity = toIdentity('orders');
  const resource = await create(driver.toResource(identity, backedUp));
  const common = { identity, spec: backedUp, change: {} };
  const [schedule] = driver.backups.schedules.plan({
    ...common,
    type: 'create',
    owner: resource,
    existing: [],
  });
  expect(schedule?.kind === 'apply' && (await create(schedule.manifest))).toMatchObject({
    spec: { schedule: '0 0 3 * * *' },
  });
  const request = { ...common, name: 'now', resource, timeoutSeconds: 60 };
  await create(driver.backups.sessions.make({ ...request, type: 'backup' }));
});

it("accepts the fields of a namespace's defaults", async () => {
  const defaults = {
    serviceAccountName: 'windlass-databases',
    affinity: { nodeSelector: { pool: 'db' }, tolerations: [{ key: 'db', operator: 'Exists' }] },
    inheritedMetadata: { labels: { 'azure.workload.identity/use': 'true' } },
  };
  expect(Object.keys(defaults)).toEqual(driver.namespaceFields);
  const manifest = driver.toResource(toIdentity('placed'), backedUp);
  const spec = { ...manifest.spec, ...defaults };
  expect(await create({ ...manifest, spec })).toMatchObject({ spec: defaults });
});

it.each([
  ['all', {}],
  ['time', { time: now.toISOString() }],
  ['backup', { backupId: '20310131T030000' }],
])('accepts a Cluster that restores: %s', async (name, target) => {
  const restoredFrom = { store: 'old', archive: 'orders', ...target };
  const manifest = driver.toResource(toIdentity(name), { ...backedUp, restoredFrom });
  expect(await create(manifest)).toHaveProperty('spec.bootstrap.recovery');
});

it('accepts the patches that turn backups on, begin a new archive, and turn them off', async () => {
  const identity = toIdentity('later');
  let spec: DatabaseSpec = { ...backedUp, backupSchedule: null };
  let resource = await create(driver.toResource(identity, spec));
  const steps: readonly (readonly ['schedule-backups' | 'update', SpecChange])[] = [
    ['schedule-backups', { backupSchedule: '0 3 * * *' }],
    ['update', { version: '18-main' }],
    ['schedule-backups', { backupSchedule: null }],
  ];
  const archives = [];
  for (const [type, change] of steps) {
    const made = driver.changes.make({ type, change, spec, acceptedAt: now, now }, resource);
    const operations = made.operations;
    resource = await kube.jsonPatch({ ...clusters, group }, identity, operations, write);
    spec = { ...spec, ...change };
    archives.push(driver.backups.store?.findArchive(resource)?.name);
  }
  expect(archives).toEqual([expect.stringMatching(/^later-\d+$/), 'later-pg18', undefined]);
});
