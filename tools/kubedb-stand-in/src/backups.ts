/**
 * A stand-in for KubeStash. It makes backups on demand and on a schedule, and restores them into
 * new databases. If a database has a real server, its backup is a copy of the server's files.
 */
import { pause } from '@windlass/base';
import { kubeStashKinds } from '@windlass/database-model';
import { findObject, listAndWatch, type Resource } from '@windlass/kube';
import { type KubeObject, nextRun } from '@windlass/kube-model';
import { fieldManager } from './definitions.ts';
import { kubeDbDrivers } from './drivers.ts';
import type { StandInOptions } from './options.ts';
import { toServerName } from './servers.ts';

const { configurations, sessions, restores, snapshots } = kubeStashKinds;

type StashObject = KubeObject & {
  readonly spec?: {
    readonly paused?: boolean;
    readonly target?: { readonly name: string };
    readonly sessions?: readonly {
      readonly name: string;
      readonly scheduler?: { readonly schedule: string };
    }[];
    readonly invoker?: { readonly name: string };
    readonly session?: string;
    readonly dataSource?: { readonly snapshot: string };
  };
  readonly status?: { readonly phase?: string };
};
type Key = { readonly namespace: string; readonly name: string };

/** When a configuration begins its next backup. */
type Timer = { readonly schedule: string; readonly next: Date; readonly begin: () => void };
const tickMs = 1_000;
/** How long a backup waits for a database that is being created or restored. */
const provisioningMsMax = 300_000;

export type Backups = { readonly stopped: Promise<unknown> };

/** @param onRestored called for each database into which a backup was restored */
export function startBackups(options: StandInOptions, onRestored: (key: Key) => void): Backups {
  const { kube, signal, log } = options;
  const timers = new Map<string, Timer>();
  const ticks = setInterval(() => beginDue(timers), tickMs);
  const watch = (resource: Resource, handle: (object: StashObject, key: Key) => Promise<void>) =>
    listAndWatch({
      client: kube,
      resource,
      namespace: null,
      signal,
      onEvent: (change) => {
        const key = { namespace: change.namespace, name: change.name };
        void (async () => {
          const object: StashObject | null = await findObject(kube, resource, key);
          if (object !== null) await handle(object, key);
          else timers.delete(toTimerKey(resource, key));
        })().catch((error: unknown) => {
          if (!signal.aborted) log.warn('backup_stand_in_failed', { ...key, error });
        });
      },
    }).stopped;
  const stopped = Promise.all([
    watch(configurations, (object, key) => configure(options, timers, object, key)),
    watch(sessions, (object, key) => backUp(options, object, key)),
    watch(restores, async (object, key) => {
      const name = object.spec?.target?.name;
      if (name === undefined || !(await restore(options, object, key, name))) return;
      onRestored({ namespace: key.namespace, name });
    }),
  ]).finally(() => clearInterval(ticks));
  return { stopped };
}

function toTimerKey({ plural }: Resource, { namespace, name }: Key): string {
  return `${plural}/${namespace}/${name}`;
}

function beginDue(timers: Map<string, Timer>): void {
  const now = new Date();
  for (const [name, timerKey] of timers) {
    if (timerKey.next > now) continue;
    const next = nextRun(timerKey.schedule, now);
    if (next.ok) timers.set(name, { ...timerKey, next: next.value });
    timerKey.begin();
  }
}

async function configure(
  options: StandInOptions,
  timers: Map<string, Timer>,
  object: StashObject,
  key: Key,
): Promise<void> {
  const schedule = object.spec?.paused
    ? undefined
    : object.spec?.sessions?.[0]?.scheduler?.schedule;
  const next = schedule === undefined ? null : nextRun(schedule, new Date());
  const timerKey = toTimerKey(configurations, key);
  if (timers.get(timerKey)?.schedule !== schedule) {
    timers.delete(timerKey);
    if (schedule !== undefined && next?.ok === true) {
      const begin = () => void createBackupSession(options, object, key);
      timers.set(timerKey, { schedule, next: next.value, begin });
      // Like KubeStash, make the first backup immediately.
      begin();
    }
  }
  // KubeStash waits for the CronJob, which Kubernetes rejects.
  const status =
    next?.ok === false
      ? { phase: 'NotReady', conditions: [{ type: 'SchedulerEnsured', message: next.error }] }
      : { phase: 'Ready' };
  if (object.status?.phase === status.phase) return;
  await pause(options.stepMs, options.signal);
  await setStatus(options, configurations, key, status);
}

async function createBackupSession(
  { kube, log }: StandInOptions,
  object: StashObject,
  key: Key,
): Promise<void> {
  const session = object.spec?.sessions?.[0]?.name;
  const name = `${key.name}-${session}-${Math.floor(Date.now() / 1_000)}`;
  const invoker = { apiGroup: configurations.group, kind: configurations.kind, name: key.name };
  const made = { metadata: { namespace: key.namespace, name }, spec: { invoker, session } };
  await kube.create(sessions, made, { fieldManager }).catch((error: unknown) => {
    log.warn('backup_not_begun', { name, error });
  });
}

async function backUp(options: StandInOptions, object: StashObject, key: Key): Promise<void> {
  const { kube, servers, stepMs, signal } = options;
  const database = object.spec?.invoker?.name;
  if (object.status?.phase !== undefined || database === undefined) return;
  await setStatus(options, sessions, key, { phase: 'Running' });
  await pause(stepMs, signal);
  const problem = await waitForDatabase(options, { ...key, name: database });
  if (problem !== null) {
    const conditions = [{ type: 'BackupSucceeded', status: 'False', message: problem }];
    await setStatus(options, sessions, key, { phase: 'Failed', conditions });
    return;
  }
  const backup = toServerName(key.namespace, key.name);
  const size = await servers.save(toServerName(key.namespace, database), backup);
  const labels = {
    'kubestash.com/app-ref-name': database,
    'kubestash.com/app-ref-namespace': key.namespace,
  };
  const spec = { appRef: { ...key, name: database }, repository: database, session: 'backup' };
  await kube.create(snapshots, { metadata: { ...key, labels }, spec }, { fieldManager });
  const snapshotTime = new Date().toISOString();
  await setStatus(options, snapshots, key, {
    phase: 'Succeeded',
    size: `${(size / 2 ** 20).toFixed(3)} MiB`,
    snapshotTime,
  });
  await setStatus(options, sessions, key, { phase: 'Succeeded' });
}

/** A real backup connects to the database. Returns why it can't; null if it can. */
async function waitForDatabase({ kube, signal }: StandInOptions, key: Key): Promise<string | null> {
  const deadlineMs = Date.now() + provisioningMsMax;
  while (Date.now() < deadlineMs && !signal.aborted) {
    const database = await findDatabase(kube, key);
    if (database === null) return "the database doesn't exist";
    if (database.isHalted) return 'the database is halted';
    if (database.phase !== 'Provisioning') return null;
    await pause(tickMs, signal);
  }
  return "the database isn't ready";
}

async function findDatabase(kube: StandInOptions['kube'], key: Key) {
  for (const { resource, read } of kubeDbDrivers) {
    const found: StashObject | null = await findObject(kube, resource, key);
    if (found === null) continue;
    return { isHalted: read(found).spec.halted, phase: found.status?.phase ?? 'Provisioning' };
  }
  return null;
}

/** @returns true if the data was restored */
async function restore(
  options: StandInOptions,
  { status, spec }: StashObject,
  key: Key,
  database: string,
): Promise<boolean> {
  if (status?.phase !== undefined) return status.phase === 'Succeeded';
  const { kube, servers, stepMs, signal } = options;
  const name = spec?.dataSource?.snapshot ?? '';
  await setStatus(options, restores, key, { phase: 'Running' });
  await pause(stepMs, signal);
  if ((await findObject(kube, snapshots, { namespace: key.namespace, name })) === null) {
    const conditions = [{ type: 'Restored', status: 'False', message: `no snapshot ${name}` }];
    await setStatus(options, restores, key, { phase: 'Failed', conditions });
    return false;
  }
  await servers.restore(toServerName(key.namespace, database), toServerName(key.namespace, name));
  await setStatus(options, restores, key, { phase: 'Succeeded' });
  return true;
}

function setStatus({ kube }: StandInOptions, resource: Resource, key: Key, status: object) {
  const patch = [{ op: 'add', path: '/status', value: status }] as const;
  return kube.jsonPatch(resource, key, patch, { fieldManager, subresource: 'status' });
}
