/**
 * Backups of KubeDB databases with KubeStash (core.kubestash.com, storage.kubestash.com), based on its public
 * definitions and documentation. The cluster's default BackupStorage and RetentionPolicy define where backups are
 * stored, and for how long.
 */
import { required } from '@windlass/base';
import { OperationType } from '../spec/operations.ts';
import { type ClusterObject, type ObjectKind, RequestPhase } from '../spec/types.ts';
import type { Backup, BackupDriver, BackupObjectInput, BackupObjectReading } from './driver.ts';
import { asString, field, getLastMessage } from './fields.ts';
import { toManifest, toObjectKind, toOwnerReferences } from './manifests.ts';

const coreGroup = 'core.kubestash.com';
const storageGroup = 'storage.kubestash.com';
const version = 'v1alpha1';
export const kubeStashKinds = {
  configurations: toObjectKind(coreGroup, version, 'BackupConfiguration'),
  sessions: toObjectKind(coreGroup, version, 'BackupSession'),
  restores: toObjectKind(coreGroup, version, 'RestoreSession'),
  snapshots: toObjectKind(storageGroup, version, 'Snapshot'),
};
const { configurations, sessions, restores, snapshots } = kubeStashKinds;

/** Names in the BackupConfiguration. Each database has one, with one session and one repository. */
const sessionName = 'backup';
const backendName = 'default';

/** @param addonPrefix `postgres` for `postgres-addon` */
export function kubeStashBackups(resource: ObjectKind, addonPrefix: string): BackupDriver {
  const addon = `${addonPrefix}-addon`;
  return {
    sessions: {
      kind: sessions,
      make: ({ name, identity, timeoutSeconds, resource: owner }) => {
        const spec = {
          invoker: { apiGroup: coreGroup, kind: configurations.kind, name: identity.resourceName },
          session: sessionName,
          backupTimeout: `${timeoutSeconds}s`,
        };
        const ownerReferences = toOwnerReferences(resource, identity, owner);
        return toManifest(sessions, identity, spec, { name, ownerReferences });
      },
      read: ({ status }) => ({
        phase: sessionPhases[asString(field(status, 'phase'))] ?? RequestPhase.Pending,
        message: getLastMessage(status),
      }),
      getTargetName: ({ spec }) => asString(field(spec, 'invoker', 'name')),
      getChange: () => ({}),
    },
    getObjectKinds: ({ type, spec }) => {
      switch (type) {
        case OperationType.Backup:
        case OperationType.ScheduleBackups:
          return [configurations];
        // An earlier configuration was deleted together with its resource.
        case OperationType.Create:
        case OperationType.Recreate:
          return [
            ...(type === OperationType.Create && spec.restoredFrom !== null ? [restores] : []),
            ...(spec.backupSchedule === null ? [] : [configurations]),
          ];
        default:
          return [];
      }
    },
    toObject: (kind, input) => {
      const { identity, owner } = input;
      const { namespace, resourceName: name } = identity;
      const target = { apiGroup: resource.group, kind: resource.kind, namespace, name };
      const spec = kind === restores ? restoreSpec(addon, input) : configurationSpec(addon, input);
      const ownerReferences = toOwnerReferences(resource, identity, owner);
      return toManifest(kind, identity, { target, ...spec }, { ownerReferences });
    },
    readObject,
    toPausePatch: (paused) => ({ kind: configurations, patch: { spec: { paused } } }),
    kind: snapshots,
    backupSelector: (resourceName) => `kubestash.com/app-ref-name=${resourceName}`,
    readBackup,
  };
}

function configurationSpec(addon: string, { identity, spec, encryptionSecret }: BackupObjectInput) {
  const { backupSchedule: schedule } = spec;
  return {
    paused: spec.halted,
    backends: [{ name: backendName }],
    sessions: [
      {
        name: sessionName,
        ...(schedule === null ? {} : { scheduler: { schedule, jobTemplate: { backoffLimit: 1 } } }),
        repositories: [
          {
            name: identity.resourceName,
            backend: backendName,
            directory: `/${identity.namespace}/${identity.resourceName}`,
            // Keep the backups when the database is deleted.
            deletionPolicy: 'Retain',
            encryptionSecret,
          },
        ],
        addon: { name: addon, tasks: [{ name: 'logical-backup' }] },
      },
    ],
  };
}

function restoreSpec(addon: string, { spec, encryptionSecret }: BackupObjectInput) {
  const { namespace, repository, name } = required(spec.restoredFrom, 'a backup to restore');
  return {
    dataSource: { namespace, repository, snapshot: name, encryptionSecret },
    addon: { name: addon, tasks: [{ name: 'logical-backup-restore' }] },
  };
}

/** Skipped: another backup is running, or the configuration isn't ready. There is no newer backup. */
const sessionPhases: Readonly<Record<string, RequestPhase>> = {
  Running: RequestPhase.Progressing,
  Succeeded: RequestPhase.Successful,
  Failed: RequestPhase.Failed,
  Skipped: RequestPhase.Failed,
};

function readObject({ spec, status }: ClusterObject): BackupObjectReading {
  // KubeStash doesn't update the status of a paused configuration.
  if (field(spec, 'paused') === true) return { state: 'ready', message: '' };
  const phase = asString(field(status, 'phase'));
  const message = getLastMessage(status) || phase;
  if (phase === 'Ready' || phase === 'Succeeded') return { state: 'ready', message: '' };
  return { state: phase === 'Invalid' || phase === 'Failed' ? 'failed' : 'working', message };
}

function readBackup({ metadata, spec, status }: ClusterObject): Backup {
  const phase = asString(field(status, 'phase'));
  return {
    reference: {
      namespace: metadata.namespace ?? '',
      repository: asString(field(spec, 'repository')),
      name: metadata.name ?? '',
    },
    resourceName: asString(field(spec, 'appRef', 'name')),
    status: phase === 'Succeeded' ? 'done' : phase === 'Failed' ? 'failed' : 'running',
    size: asString(field(status, 'size')) || null,
    createdAt: asString(field(status, 'snapshotTime')) || (metadata.creationTimestamp ?? ''),
  };
}
