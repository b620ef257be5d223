/**
 * Backups of KubeDB databases with KubeStash (core.kubestash.com, storage.kubestash.com), based on its public
 * definitions and documentation. The cluster's default BackupStorage and RetentionPolicy define where backups are
 * stored, and for how long.
 */
import { required } from '@windlass/base';
import { databaseLabels } from '../spec/names.ts';
import { OperationType } from '../spec/operations.ts';
import {
  type ClusterObject,
  type DatabaseIdentity,
  type ObjectKind,
  RequestPhase,
} from '../spec/types.ts';
import type { Backup, BackupDriver, BackupObjectInput, BackupObjectReading } from './driver.ts';
import { asString, field } from './fields.ts';

const coreGroup = 'core.kubestash.com';
const storageGroup = 'storage.kubestash.com';
const version = 'v1alpha1';
export const kubeStashKinds = {
  configurations: toObjectKind(coreGroup, 'BackupConfiguration'),
  sessions: toObjectKind(coreGroup, 'BackupSession'),
  restores: toObjectKind(coreGroup, 'RestoreSession'),
  snapshots: toObjectKind(storageGroup, 'Snapshot'),
};
const { configurations, sessions, restores, snapshots } = kubeStashKinds;

/** Names in the BackupConfiguration. Each database has one, with one session and one repository. */
const sessionName = 'backup';
const backendName = 'default';

function toObjectKind(group: string, kind: string): ObjectKind {
  return { group, version, kind, plural: `${kind.toLowerCase()}s`, namespaced: true };
}

/** @param addonPrefix `postgres` for `postgres-addon` */
export function kubeStashBackups(resource: ObjectKind, addonPrefix: string): BackupDriver {
  const addon = `${addonPrefix}-addon`;
  return {
    sessions: {
      kind: sessions,
      make: ({ name, identity, timeoutSeconds, resource: { metadata } }) => ({
        ...toObjectHeader(sessions, identity, name),
        metadata: {
          ...toObjectHeader(sessions, identity, name).metadata,
          ownerReferences: [toOwnerReference(resource, identity, metadata.uid)],
        },
        spec: {
          invoker: {
            apiGroup: coreGroup,
            kind: configurations.kind,
            name: identity.resourceName,
          },
          session: sessionName,
          backupTimeout: `${timeoutSeconds}s`,
        },
      }),
      read: ({ status }) => ({
        phase: sessionPhases[asString(field(status, 'phase'))] ?? RequestPhase.Pending,
        message: lastMessage(status),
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
      const head = toObjectHeader(kind, identity, identity.resourceName);
      const ownerReferences = [toOwnerReference(resource, identity, owner.metadata.uid)];
      const target = toTargetReference(resource, identity);
      const spec = kind === restores ? restoreSpec(addon, input) : configurationSpec(addon, input);
      return {
        ...head,
        metadata: { ...head.metadata, ownerReferences },
        spec: { target, ...spec },
      };
    },
    readObject,
    toPausePatch: (paused) => ({ kind: configurations, patch: { spec: { paused } } }),
    kind: snapshots,
    backupSelector: (resourceName) => `kubestash.com/app-ref-name=${resourceName}`,
    readBackup,
  };
}

function toObjectHeader(kind: ObjectKind, identity: DatabaseIdentity, name: string) {
  return {
    apiVersion: `${kind.group}/${kind.version}`,
    kind: kind.kind,
    metadata: { name, namespace: identity.namespace, labels: databaseLabels(identity) },
  };
}

function toOwnerReference(
  { group, kind, version: own }: ObjectKind,
  identity: DatabaseIdentity,
  uid = '',
) {
  return { apiVersion: `${group}/${own}`, kind, name: identity.resourceName, uid };
}

function toTargetReference(
  { group, kind }: ObjectKind,
  { namespace, resourceName }: DatabaseIdentity,
) {
  return { apiGroup: group, kind, namespace, name: resourceName };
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
  const message = lastMessage(status) || phase;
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

function lastMessage(status: unknown): string {
  const conditions = field(status, 'conditions');
  return Array.isArray(conditions) ? asString(field(conditions.at(-1), 'message')) : '';
}
