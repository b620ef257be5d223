/** The scenarios for databases: each type of operation, and each variant with its own writes. */
import {
  kubeStashKinds,
  type OperationType,
  type Operator,
  type SpecChange,
} from '@windlass/database-model';
import type { PlannedOperation } from '@windlass/database-store';
import { persistentVolumeClaims } from '@windlass/kube';
import { problems } from './cloudnative-pg-model.ts';
import { storeName } from './model-surroundings.ts';
import { resourceName } from './user.ts';
import { type Script, type Stage, versions } from './world.ts';

/** By name. */
type Scripts = Readonly<Record<string, Omit<Script, 'name' | 'operator'>>>;

function toOperation(type: OperationType, change: SpecChange = {}): PlannedOperation {
  return { type, change };
}

const create = toOperation('create');
const recreate = toOperation('recreate');
const restart = toOperation('restart');
const backup = toOperation('backup');
const halt = toOperation('halt', { halted: true });
const resume = toOperation('resume', { halted: false });
const rotate = toOperation('rotate-credentials');
const deleteResource = toOperation('delete');
const deleteData = { ...deleteResource, removesData: true };
const scale = (replicas: number) => toOperation('scale', { replicas });
const grow = (storage: string) => toOperation('grow', { storage });
const reconfigure = (value: string) => toOperation('reconfigure', { config: { work_mem: value } });
const schedule = (cron: string | null) => toOperation('schedule-backups', { backupSchedule: cron });
const setAccess = (readOnlyLogin: boolean) => toOperation('set-access', { readOnlyLogin });
const setExtensions = (...extensions: string[]) => toOperation('set-extensions', { extensions });

const withBackups = { backupSchedule: '0 3 * * *', backupsDeclined: false };
const write = { fieldManager: 'kubectl' };

function editResource({ kube, driver, namespace }: Stage, patch: object): Promise<unknown> {
  return kube.mergePatch(driver.resource, { namespace, name: resourceName }, patch, write);
}

function listCommonScripts(operator: Operator): Scripts {
  const resize = (memory: string) => toOperation('resize', { memory });
  return {
    create: { operation: create, followUp: deleteData },
    'create-with-schedule': { spec: withBackups, operation: create, followUp: schedule(null) },
    'delete-with-data': { spec: withBackups, operation: deleteData },
    resize: { operation: resize('2Gi'), followUp: resize('4Gi') },
    grow: { operation: grow('2Gi'), followUp: grow('3Gi') },
    update: {
      spec: withBackups,
      operation: toOperation('update', { version: versions[operator].new }),
      followUp: schedule(null),
    },
    restart: { operation: restart, followUp: restart },
    reconfigure: { operation: reconfigure('8MB'), followUp: reconfigure('16MB') },
    'rotate-credentials': {
      operation: rotate,
      followUp: rotate,
      dependsOn: operator === 'kubedb' ? 'auth' : 'app',
    },
    backup: { spec: withBackups, operation: backup, followUp: deleteData },
    'start-backups': { operation: schedule('0 3 * * *'), followUp: schedule('0 4 * * *') },
    'stop-backups': {
      spec: withBackups,
      operation: schedule(null),
      followUp: schedule('0 4 * * *'),
    },
    halt: { spec: withBackups, operation: halt, followUp: resume },
    resume: {
      spec: withBackups,
      prepare: ({ complete }) => complete(halt),
      operation: resume,
      followUp: halt,
    },
    adopt: {
      prepare: ({ complete }) => complete(toOperation('unadopt')),
      operation: toOperation('adopt'),
      followUp: toOperation('unadopt'),
    },
    unadopt: { operation: toOperation('unadopt'), followUp: toOperation('adopt') },
  };
}

const fromSnapshot = { namespace: 'default', repository: 'original', name: 'nightly' };

const kubeDbScripts: Scripts = {
  scale: { operation: scale(3), followUp: scale(5) },
  'delete-and-keep-data': { operation: deleteResource, followUp: recreate },
  'delete-with-edited-policy': {
    prepare: (stage) => editResource(stage, { spec: { deletionPolicy: 'WipeOut' } }),
    operation: deleteResource,
    followUp: recreate,
  },
  recreate: {
    spec: withBackups,
    prepare: ({ complete }) => complete(deleteResource),
    operation: recreate,
    followUp: deleteResource,
  },
  'first-backup': { operation: backup, followUp: schedule('0 4 * * *') },
  restore: {
    spec: { restoredFrom: fromSnapshot },
    prepare: ({ kube, namespace }) =>
      kube.create(kubeStashKinds.snapshots, { metadata: { namespace, name: 'nightly' } }, write),
    operation: create,
    followUp: deleteResource,
  },
  'restore-missing-backup': {
    spec: { restoredFrom: fromSnapshot },
    operation: create,
    status: 'failed',
    followUp: deleteData,
  },
  'lower-undelivered-grow': {
    prepare: ({ getStuck }) => getStuck(grow('100Gi')),
    operation: grow('2Gi'),
    followUp: grow('3Gi'),
  },
};

const mark = { archive: 'original', lsn: '0/5000000', at: '2000-12-31T00:00:00.000Z' };
const fromArchive = { store: storeName, archive: 'original', mark };

const cloudNativePgScripts: Scripts = {
  scale: { operation: scale(2), followUp: scale(3) },
  'correct-stuck-scale': {
    prepare: ({ getStuck }) => getStuck(scale(problems.instance)),
    operation: scale(problems.instance - 1),
    followUp: restart,
  },
  'make-synchronous': {
    operation: toOperation('scale', { replicas: 3, synchronous: true }),
    followUp: toOperation('scale', { synchronous: false }),
  },
  'create-with-everything': {
    // The store of the namespace gives it the default schedule.
    spec: { backupsDeclined: false, extensions: ['citext'], readOnlyLogin: true },
    operation: create,
    followUp: setAccess(false),
  },
  recreate: { spec: withBackups, prepare: orphanData, operation: recreate, followUp: deleteData },
  restore: { spec: { restoredFrom: fromArchive }, operation: create, followUp: restart },
  'restore-damaged-archive': {
    spec: { restoredFrom: { ...fromArchive, archive: problems.archive } },
    operation: create,
    status: 'failed',
    followUp: deleteData,
  },
  'restore-quiet-source': {
    spec: { restoredFrom: { ...fromArchive, time: '2000-12-31T12:00:00.000Z' } },
    operation: create,
    followUp: restart,
  },
  'grow-early': { prepare: fillDisk, operation: grow('2Gi'), followUp: grow('3Gi') },
  'lower-undelivered-grow': {
    prepare: ({ getStuck }) => getStuck(grow('100Gi')),
    operation: grow('2Gi'),
    followUp: grow('3Gi'),
  },
  'undo-rejected-parameters': {
    operation: reconfigure(problems.parameter),
    status: 'failed',
    followUp: reconfigure('16MB'),
  },
  'set-extensions': { operation: setExtensions('citext'), followUp: setExtensions('hstore') },
  'undo-missing-extension': {
    operation: setExtensions(problems.extension),
    status: 'failed',
    followUp: setExtensions('hstore'),
  },
  'add-login': { operation: setAccess(true), followUp: setAccess(false) },
  'remove-login': {
    spec: { readOnlyLogin: true },
    operation: setAccess(false),
    followUp: setAccess(true),
  },
  'rotate-read-only-credentials': {
    spec: { readOnlyLogin: true },
    operation: toOperation('rotate-read-only-credentials'),
    followUp: toOperation('rotate-read-only-credentials'),
    dependsOn: 'reader',
  },
};

/** A `restart` then waits for space, and the `grow` waits behind it. */
async function fillDisk(stage: Stage): Promise<void> {
  await editResource(stage, { metadata: { annotations: { [problems.usedAnnotation]: '1100Mi' } } });
  await stage.getStuck(restart);
}

/** Deletes the resource with kubectl, but keeps its volumes. */
async function orphanData({ kube, driver, namespace, runRound }: Stage): Promise<void> {
  const patch = { metadata: { ownerReferences: null } };
  await kube.mergePatch(
    persistentVolumeClaims,
    { namespace, name: `${resourceName}-1` },
    patch,
    write,
  );
  await kube.delete(driver.resource, { namespace, name: resourceName });
  await runRound();
}

function listScripts(operator: Operator, own: Scripts): readonly Script[] {
  return Object.entries({ ...listCommonScripts(operator), ...own }).map(([name, script]) => ({
    ...script,
    name: `${operator}:${name}`,
    operator,
  }));
}

export const scripts: readonly Script[] = [
  ...listScripts('kubedb', kubeDbScripts),
  ...listScripts('cloudnative-pg', cloudNativePgScripts),
];
