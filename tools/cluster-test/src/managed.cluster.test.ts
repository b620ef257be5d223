/**
 * What docs/operations/managed-clusters.md needs from a cluster, without a cloud: shared accounts,
 * zones and a node pool. The tests build on each other.
 */
import { required } from '@windlass/base';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { createBucket, getEndpoint, saveKey } from './bucket.ts';
import { installOperator, installPlugin } from './cloudnative-pg.ts';
import { kubectl } from './cluster.ts';
import { listCompletedBackups, listObjects, query, readNumbers } from './database-objects.ts';
import { installPlatform } from './install.ts';
import { listSchedulableNodes } from './node-faults.ts';
import { images, settings } from './settings.ts';
import { until } from './until.test-support.ts';
import { connectAccount, type Windlass } from './windlass.ts';

type Pod = {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly spec: { readonly nodeName: string; readonly serviceAccountName: string };
};
type Cluster = {
  readonly metadata: { readonly name: string };
  readonly status: { readonly conditions: readonly { readonly type: string }[] };
};

const namespace = 'managed';
const team = ['-n', namespace];
/** Was created before the team's entry had `databases`. */
const older = `older.${namespace}`;
const orders = `orders.${namespace}`;
const small = ['--engine=postgres', '--cpu=100m', '--memory=256Mi', '--storage=1Gi'];
const web = {
  deployment: 'web',
  namespace,
  image: images.nginx,
  replicas: 1,
  terminationGracePeriodSeconds: 1,
};

const key = { id: namespace, folder: namespace };
const backups = { bucket: 's3://backups', endpointURL: getEndpoint(key) };
const sharedAccount = 'windlass-databases';
const zoneLabel = 'topology.kubernetes.io/zone';
/** Both a label and a taint. */
const pool = 'example.com/pool';
const inPool = {
  serviceAccount: {},
  affinity: { nodeSelector: { [pool]: 'db' }, tolerations: [{ key: pool, operator: 'Exists' }] },
  inheritedMetadata: { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } },
};

const schedulable = await listSchedulableNodes();
/** `busyNode` has a zone of its own, and all other pods. The scheduler would prefer an idle node. */
const [busyNode = '', ...others] = schedulable;
const idleNodes = others.slice(0, 2);
const skipReason =
  schedulable.length < 3 &&
  `it needs 3 schedulable nodes, but the cluster has ${schedulable.length}`;

let deployer: Windlass;
let olderPrimary: Pod;
let removeOperator: (() => Promise<void>) | undefined;
let removePlugin: (() => Promise<void>) | undefined;
const originalZones = new Map<string, string>();

beforeEach(({ skip }) => {
  if (skipReason) skip(skipReason);
});

beforeAll(async () => {
  if (skipReason) return;
  await setZone(busyNode, 'busy');
  for (const node of idleNodes) await setZone(node, 'idle');
  await kubectl('cordon', ...others);
  removeOperator = await installOperator();
  [removePlugin] = await Promise.all([installPlugin(), createBucket([key])]);
  await installTeam({});
  await saveKey(namespace, key);
  await kubectl('uncordon', ...idleNodes);
  deployer = await connectAccount('linus');
  await deployer.succeed('db', 'create', older, ...small, '--backup-schedule=none');
  olderPrimary = required((await listInstances(older))[0], `the pod of ${older}`);
  await installTeam({ databases: { serviceAccount: {} } });
});

afterAll(async () => {
  if (skipReason || settings.keep) return;
  await kubectl('uncordon', ...schedulable);
  await kubectl('label', 'node', busyNode, `${pool}-`);
  for (const [node, zone] of originalZones) {
    const label = zone === '' ? `${zoneLabel}-` : `${zoneLabel}=${zone}`;
    await kubectl('label', 'node', node, label, '--overwrite');
  }
  // Unlike a label, a taint can only be removed if it exists.
  await kubectl('taint', 'node', busyNode, `${pool}:NoSchedule`, '--overwrite');
  await kubectl('taint', 'node', busyNode, `${pool}-`);
  await removeOperator?.();
  await removePlugin?.();
});

it("runs a deployment as an account of the team's entry, without a token", async () => {
  expect(await deployer.apply({ ...web, serviceAccountName: 'uploads' })).toMatchObject({
    exitCode: 0,
  });
  const pods = await kubectl(...team, 'get', 'pods', '--selector=!cnpg.io/cluster', '-o=json');
  const { items } = JSON.parse(pods);
  expect(items).toMatchObject([{ spec: { serviceAccountName: 'uploads' } }]);
  expect(items[0].spec.volumes).toBeUndefined();
});

it('spreads two replicas over two zones', async () => {
  await deployer.succeed('db', 'create', orders, ...small, '--replicas=2', '--synchronous=false');
  const pods = await listInstances(orders);
  const zones = await Promise.all(pods.map(({ spec }) => readZone(spec.nodeName)));
  expect(zones.toSorted()).toEqual(['busy', 'idle']);
});

it("denies the team's own pods the accounts of databases", async () => {
  const jobs = [{ name: 'steal', schedule: '@daily', command: ['true'] }];
  // The plugin binds its own Role, which reads the bucket's key, to the Cluster's name.
  const clusterName = (await readCluster(orders)).metadata.name;
  for (const serviceAccountName of [sharedAccount, clusterName]) {
    for (const fields of [{}, { createServiceAccount: true }, { replicas: 0, jobs }]) {
      const thief = { ...web, deployment: 'thief', serviceAccountName, ...fields };
      const { stdout, stderr } = await deployer.apply(thief);
      expect(stdout + stderr).toMatch(new RegExp(`${serviceAccountName}.* is reserved`));
    }
  }
  const kinds = 'deployments,cronjobs,serviceaccounts';
  const objects = await kubectl(...team, 'get', kinds, '--output=name');
  expect(objects).not.toContain('thief');
  expect(objects).not.toContain(clusterName);
});

it("doesn't run a command as that account, even if kubectl gave it to the Deployment", async () => {
  const spec = { paused: true, template: { spec: { serviceAccountName: sharedAccount } } };
  await kubectl(...team, 'patch', 'deployment/web', `--patch=${JSON.stringify({ spec })}`);
  expect(await deployer.run('run', 'web', ...team, '--', 'true')).toMatchObject({
    exitCode: 125,
    stderr: expect.stringContaining(`ServiceAccount/${sharedAccount} is reserved`),
  });
});

it('backs up with the shared account and a key, and restores into the node pool', async () => {
  await kubectl('label', 'node', busyNode, `${pool}=db`);
  await kubectl('taint', 'node', busyNode, `${pool}:NoSchedule`);
  await installTeam({ databases: inPool });

  const copy = await backUpAndRestore(orders);
  const spec = { serviceAccountName: sharedAccount };
  expect(await listInstances(orders)).toMatchObject([{ spec }, { spec }]);
  expect(await listInstances(copy)).toMatchObject([
    { metadata: inPool.inheritedMetadata, spec: { ...spec, nodeName: busyNode } },
  ]);
});

it('scales an older database without its new defaults, and without a restart', async () => {
  await deployer.succeed('db', 'scale', older, '--replicas=2', '--synchronous=false');
  const pods = await listInstances(older);
  expect(pods).toHaveLength(2);
  expect(pods[0]?.metadata.uid).toBe(olderPrimary.metadata.uid);
  const { name } = (await readCluster(older)).metadata;
  for (const { spec } of pods) {
    expect(spec.serviceAccountName).toBe(name);
    expect(idleNodes).toContain(spec.nodeName);
  }
});

// Once this fails, the plugin supports `serviceAccountName`, and the chart's Role can go.
it("can't archive without the chart's Role", async () => {
  await kubectl(...team, 'delete', `rolebinding/${sharedAccount}`);
  await until(async () => {
    // The plugin caches the store, so the first files may still be archived.
    await query(orders, 'INSERT INTO numbers VALUES (2); SELECT pg_switch_wal()');
    const { conditions } = (await readCluster(orders)).status;
    expect(conditions.find(({ type }) => type === 'ContinuousArchiving')).toMatchObject({
      status: 'False',
      message: expect.stringMatching(`forbidden.*${sharedAccount}`),
    });
  });
});

it('backs up and restores without a key', async () => {
  await installTeam({ databases: inPool, backups: { ...backups, keyless: true } });
  await kubectl(...team, 'delete', 'secret/windlass-backups');
  // In a cloud, a webhook adds the credentials of the account's role to each new pod.
  const env = [
    { name: 'AWS_ACCESS_KEY_ID', value: key.id },
    { name: 'AWS_SECRET_ACCESS_KEY', value: `${key.id}-secret` },
  ];
  const patch = `--patch=${JSON.stringify({ spec: { instanceSidecarConfiguration: { env } } })}`;
  const credentials = '--output=jsonpath={.spec.configuration.s3Credentials}';
  const store = 'objectstore/windlass-backups';
  const patched = await kubectl(...team, 'patch', store, '--type=merge', patch, credentials);
  expect(JSON.parse(patched)).toEqual({ inheritFromIAMRole: true });

  const invoices = `invoices.${namespace}`;
  await deployer.succeed('db', 'create', invoices, ...small);
  await backUpAndRestore(invoices);
});

/** Also upgrades. */
async function installTeam(fields: object): Promise<void> {
  const worker = { settings: { IGNORE_MISSING_METRICS: true } };
  const entry = { deployers: { accounts: ['linus'] }, serviceAccounts: { uploads: {} }, backups };
  await installPlatform({ worker, teams: { [namespace]: { ...entry, ...fields } } });
}

/** Expects a copy to have a row that was written after the backup. Returns the copy. */
async function backUpAndRestore(database: string): Promise<string> {
  const copy = `copy-of-${database}`;
  await until(async () => expect(await listCompletedBackups(database)).not.toEqual([]));
  await query(database, 'CREATE TABLE numbers AS SELECT 1 AS n');
  const segment = await query(database, 'SELECT pg_walfile_name(pg_switch_wal())');
  const isArchived = `SELECT last_archived_wal >= '${segment}' FROM pg_stat_archiver`;
  await until(async () => expect(await query(database, isArchived)).toBe('t'));
  await deployer.succeed('db', 'restore', database, copy, '--replicas=1', '--backup-schedule=none');
  expect(await readNumbers(copy)).toEqual([1]);
  return copy;
}

/** Sorted by name, so the first pod is the first primary. */
function listInstances(database: string): Promise<readonly Pod[]> {
  return listObjects<Pod>(database, 'pods', '--selector=cnpg.io/podRole=instance');
}

async function readCluster(database: string): Promise<Cluster> {
  const [cluster] = await listObjects<Cluster>(database, 'clusters.postgresql.cnpg.io');
  return required(cluster, `the Cluster of ${database}`);
}

async function readZone(node: string): Promise<string> {
  const { metadata } = JSON.parse(await kubectl('get', 'node', node, '--output=json'));
  return metadata.labels[zoneLabel] ?? '';
}

async function setZone(node: string, zone: string): Promise<void> {
  originalZones.set(node, await readZone(node));
  await kubectl('label', 'node', node, `${zoneLabel}=${zone}`, '--overwrite');
}
