/**
 * CloudNativePG, one step at a time, as far as the worker can see it. As in the real operator, a
 * Job fills each new volume, and nothing else happens while a Job runs or a disk is full.
 *
 * A scenario gets a problem by asking for one of the values in `problems`.
 */
import { isDeepStrictEqual } from 'node:util';
import { type ClusterObject, cloudNativePgKinds, isLarger } from '@windlass/database-model';
import { persistentVolumeClaims as claims, jobs, pods, secrets } from '@windlass/kube';
import type { KubeObject, PersistentVolumeClaim, Pod } from '@windlass/kube-model';
import {
  type Controller,
  getName,
  raiseClaims,
  toClaimSpec,
  toOwners,
  toPasswordData,
} from './controller.ts';

export const problems = {
  /** No node has room for this instance, so it never joins. */
  instance: 4,
  /** PostgreSQL rejects this value of any parameter. */
  parameter: 'lots',
  extension: 'missing',
  archive: 'damaged',
  /** On a Cluster, this annotation says how much data it has. */
  usedAnnotation: 'model.windlass.dev/used',
} as const;

export type Cluster = KubeObject & {
  readonly spec: {
    readonly instances: number;
    readonly imageCatalogRef: { readonly major: number };
    readonly resources: object;
    readonly storage: { readonly size: string };
    readonly postgresql: {
      readonly parameters?: Readonly<Record<string, string>>;
      readonly synchronous?: object;
    };
    readonly plugins?: readonly object[];
    readonly managed?: { readonly roles: readonly Role[] };
    readonly bootstrap?: { readonly recovery?: { readonly recoveryTarget?: object } };
    readonly externalClusters?: readonly { plugin: { parameters: { serverName: string } } }[];
  };
};
type Schedule = KubeObject & { readonly spec: Readonly<Record<string, unknown>> };
type Role = { readonly name: string; readonly passwordSecret?: { readonly name: string } };
export type Database = KubeObject & { readonly spec: { readonly extensions: { name: string }[] } };

const { clusters, databases, backups, schedules } = cloudNativePgKinds;
const quorums = { ...clusters, kind: 'FailoverQuorum', plural: 'failoverquorums' };
const jobAttemptsMax = 2;
const healthy = 'Cluster in healthy state';
const diskFull = 'Not enough disk space';
const claimStatusName = 'cnpg.io/pvcStatus';
const restartName = 'kubectl.kubernetes.io/restartedAt';

export async function stepCloudNativePg(api: Controller): Promise<void> {
  for (const cluster of api.list<Cluster>(clusters)) {
    await api.ensure(secrets, toMetadata(cluster, `${getName(cluster)}-app`), toPasswordData());
    const phase = await stepInstances(api, cluster);
    await reportStatus(api, cluster, phase);
    if (phase === healthy) await stepServer(api, cluster);
  }
}

function toMetadata(cluster: Cluster, name: string, labels: object = {}) {
  const all = { 'cnpg.io/cluster': getName(cluster), ...labels };
  return { name, labels: all, ownerReferences: toOwners(cluster) };
}

export function toImage(major: number): string {
  return `postgresql:${major}.4`;
}

function listInstances(api: Controller): readonly Pod[] {
  return api.list<Pod>(pods).filter(({ metadata }) => metadata.labels?.['cnpg.io/podRole']);
}

function isReady({ status }: Pod): boolean {
  return status?.conditions?.[0]?.status === 'True';
}

export function isInitializing({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[claimStatusName] === 'initializing';
}

/** Returns the phase. */
async function stepInstances(api: Controller, cluster: Cluster): Promise<string> {
  const { metadata, spec } = cluster;
  const volumes = api.list<PersistentVolumeClaim>(claims);
  // A new Cluster takes over the volumes that an earlier one has left.
  for (const volume of volumes.filter((each) => each.metadata.ownerReferences === undefined))
    await api.patch(claims, volume, { metadata: { ownerReferences: toOwners(cluster) } });
  const used = metadata.annotations?.[problems.usedAnnotation] ?? '0';
  const isFull = volumes.some(({ status }) => isLarger(used, status?.capacity?.storage ?? '0'));
  const conditions = [{ type: 'Ready', status: isFull ? 'False' : 'True' }];
  const instances = listInstances(api);
  for (const pod of instances) await api.setStatus(pods, pod, { phase: 'Running', conditions });
  if (isFull) return diskFull;
  const unfinished = volumes.find(isInitializing);
  if (unfinished !== undefined) {
    await stepJob(api, cluster, unfinished);
    return instances.length === 0 ? 'Setting up primary' : 'Creating a new replica';
  }
  if (metadata.annotations?.['cnpg.io/hibernation'] === 'on') {
    for (const pod of instances) await api.remove(pods, pod);
    return healthy;
  }
  await raiseClaims(api, spec.storage.size);
  for (const volume of volumes.slice(0, spec.instances))
    await ensurePod(api, cluster, getName(volume));
  for (const volume of volumes.slice(spec.instances)) await removeInstance(api, volume);
  const isStarting = !instances.every(isReady) || !listInstances(api).every(isReady);
  if (isStarting) return 'Waiting for the instances to become active';
  if (volumes.length < spec.instances) {
    await addInstance(api, cluster, volumes.length + 1);
    return instances.length === 0 ? 'Setting up primary' : 'Creating a new replica';
  }
  for (const job of api.list(jobs)) await api.remove(jobs, job);
  return healthy;
}

async function addInstance(api: Controller, cluster: Cluster, serial: number): Promise<void> {
  const name = `${getName(cluster)}-${serial}`;
  const labels = { 'cnpg.io/instanceName': name };
  const claim = {
    ...toMetadata(cluster, name, { ...labels, 'cnpg.io/pvcRole': 'PG_DATA' }),
    annotations: { [claimStatusName]: 'initializing' },
  };
  await api.ensure(claims, claim, toClaimSpec(cluster.spec.storage.size));
  const firstRole = cluster.spec.bootstrap?.recovery ? 'full-recovery' : 'initdb';
  const role = serial === 1 ? firstRole : 'join';
  const job = toMetadata(cluster, `${name}-${role}`, { ...labels, 'cnpg.io/jobRole': role });
  await api.ensure(jobs, job);
}

async function removeInstance(api: Controller, claim: KubeObject): Promise<void> {
  const pod = api.find(pods, getName(claim));
  if (pod !== undefined) await api.remove(pods, pod);
  await api.remove(claims, claim);
}

async function stepJob(api: Controller, cluster: Cluster, claim: KubeObject): Promise<void> {
  const job = api.list(jobs).find((each) => getName(each).startsWith(getName(claim)));
  if (job === undefined || getName(claim).endsWith(`-${problems.instance}`)) return;
  const isRecovery = getName(job).endsWith('full-recovery');
  if (isRecovery && !(await recover(api, cluster, job))) return;
  await api.setStatus(jobs, job, { succeeded: 1 });
  await api.patch(claims, claim, { metadata: { annotations: { [claimStatusName]: 'ready' } } });
}

/** Runs one more pod of the Job. No archive has a transaction after a target time. */
async function recover(api: Controller, { spec }: Cluster, job: KubeObject): Promise<boolean> {
  const isDamaged = spec.externalClusters?.[0]?.plugin.parameters.serverName === problems.archive;
  const hasTarget = spec.bootstrap?.recovery?.recoveryTarget !== undefined;
  const attempts = api.list(pods).length;
  if (attempts >= jobAttemptsMax) return false;
  const name = `${getName(job)}-${attempts}`;
  await api.ensure(pods, {
    name,
    labels: job.metadata.labels ?? {},
    ownerReferences: toOwners(job),
  });
  const hasSucceeded = !isDamaged && !hasTarget;
  await api.setStatus(
    pods,
    { metadata: { name } },
    { phase: hasSucceeded ? 'Succeeded' : 'Failed' },
  );
  const missedTarget = hasTarget ? 'recovery ended before configured recovery target' : '';
  api.setLog(name, isDamaged ? '' : `redo done at 0/5000000\n${missedTarget}`);
  return hasSucceeded;
}

/** Creates the pod of an instance, or replaces it if it is outdated. */
async function ensurePod(api: Controller, cluster: Cluster, name: string): Promise<void> {
  const { imageCatalogRef, resources, plugins = [] } = cluster.spec;
  const spec = {
    containers: [{ name: 'postgres', image: toImage(imageCatalogRef.major), resources }],
    initContainers: plugins.map(() => ({ name: 'plugin-barman-cloud' })),
  };
  const annotations = { [restartName]: cluster.metadata.annotations?.[restartName] ?? '' };
  const pod = api.find<Pod>(pods, name);
  const isCurrent = isDeepStrictEqual([pod?.spec, pod?.metadata.annotations], [spec, annotations]);
  if (pod !== undefined && !isCurrent) await api.remove(pods, pod);
  const role = name.endsWith('-1') ? 'primary' : 'replica';
  const labels = { 'cnpg.io/podRole': 'instance', 'cnpg.io/instanceRole': role };
  await api.ensure(pods, { ...toMetadata(cluster, name, labels), annotations }, { spec });
}

async function reportStatus(api: Controller, cluster: Cluster, phase: string): Promise<void> {
  const name = getName(cluster);
  const instances = listInstances(api);
  const getVersion = (secret = '') => api.find(secrets, secret)?.metadata.resourceVersion;
  const roles = cluster.spec.managed?.roles ?? [];
  const passwords = roles.map((role) => [
    role.name,
    { resourceVersion: getVersion(role.passwordSecret?.name) },
  ]);
  const isHibernated = phase === healthy && instances.length === 0;
  await api.setStatus(clusters, cluster, {
    phase,
    readyInstances: instances.filter(isReady).length,
    currentPrimary: `${name}-1`,
    conditions: [
      { type: 'Initialized', status: 'True' },
      ...(isHibernated ? [{ type: 'cnpg.io/hibernation', reason: 'Hibernated' }] : []),
    ],
    pgDataImageInfo: { majorVersion: cluster.spec.imageCatalogRef.major },
    secretsResourceVersion: { applicationSecretVersion: getVersion(`${name}-app`) },
    managedRolesStatus: {
      byStatus: { reconciled: roles.map((role) => role.name) },
      passwordStatus: Object.fromEntries(passwords),
    },
  });
}

/** What needs a running PostgreSQL. */
async function stepServer(api: Controller, cluster: Cluster): Promise<void> {
  const [primary, ...standbyNames] = listInstances(api).map(getName);
  if (primary === undefined) return;
  for (const pod of [primary, ...standbyNames]) api.setLog(pod, toServerLog(cluster));
  if (cluster.spec.postgresql.synchronous !== undefined) {
    const metadata = toMetadata(cluster, getName(cluster));
    await api.ensure(quorums, metadata);
    await api.setStatus(quorums, { metadata }, { primary, standbyNames });
  } else {
    for (const quorum of api.list(quorums)) await api.remove(quorums, quorum);
  }
  for (const database of api.list<Database>(databases)) {
    const extensions = database.spec.extensions.map(({ name }) => {
      const applied = name !== problems.extension;
      return { name, applied, message: applied ? '' : 'The extension is not available' };
    });
    const applied = extensions.every((each) => each.applied);
    const observedGeneration = database.metadata.generation;
    await api.setStatus(databases, database, { applied, extensions, observedGeneration });
  }
  // Only the first backup of each schedule is ever due.
  for (const schedule of api.list<Schedule>(schedules)) {
    const { cluster: target, method, pluginConfiguration } = schedule.spec;
    const name = `${getName(schedule)}-20010101000000`;
    const labels = { 'cnpg.io/cluster': getName(cluster) };
    const spec = { cluster: target, method, pluginConfiguration };
    await api.ensure(backups, { name, labels }, { spec });
  }
  for (const backup of api.list<ClusterObject>(backups)) {
    const phase = backup.status === undefined ? 'started' : 'completed';
    await api.setStatus(backups, backup, { phase });
  }
}

/** What PostgreSQL logs when it reloads its parameters, and its sidecar after an upload. */
function toServerLog({ spec }: Cluster): string {
  const values = Object.values(spec.postgresql.parameters ?? {});
  const record = values.includes(problems.parameter)
    ? { sql_state_code: '22023', message: 'invalid value for parameter' }
    : { message: `parameters changed to ${values.join()}` };
  const entries = [
    { record: { backend_type: 'postmaster', ...record } },
    { msg: 'Archived WAL file', walName: '000000010000000000000005' },
  ];
  return entries.map((entry) => JSON.stringify({ ts: new Date(), ...entry })).join('\n');
}
