/**
 * Restores with CloudNativePG. A Job fills the first volume from an archive. If it can't, the
 * Cluster still says "Setting up primary", so only the Job's pods show a failure.
 */
import type { ClusterObject, RestoreSource } from '../spec/types.ts';
import { pluginName } from './cloudnative-pg-backups.ts';
import type { PatchOperation } from './driver.ts';
import { asString, field } from './fields.ts';
import { parseEntry } from './server-log.ts';

const sourceName = 'windlass-restore';
const jobRole = 'full-recovery';
/** One pod can fail for a transient reason, such as an eviction. */
const failedPodsMax = 2;
/** SQLSTATE cannot_connect_now: the Job tries to connect until the recovery has finished. */
const startingUpCode = '57P03';

export const recoveryContainers = [jobRole, 'plugin-barman-cloud'] as const;

/** The fields of a new Cluster's spec. */
export function toRecoveryFields(source: RestoreSource | null) {
  if (source === null) return {};
  const { store, archive, backupId, time } = source;
  const target =
    backupId === undefined
      ? time !== undefined && { targetTime: time }
      : { backupID: backupId, targetImmediate: true };
  const recovery = { source: sourceName, database: 'app', owner: 'app' };
  const parameters = { barmanObjectName: store, serverName: archive };
  return {
    bootstrap: { recovery: { ...recovery, ...(target && { recoveryTarget: target }) } },
    externalClusters: [{ name: sourceName, plugin: { name: pluginName, parameters } }],
  };
}

export function isRestoring({ spec }: ClusterObject): boolean {
  return field(spec, 'bootstrap', 'recovery', 'source') === sourceName;
}

/**
 * Removes the source once the database runs. Otherwise, the operator stops reconciling it when the
 * source's store is deleted. Empty if there is nothing to do.
 */
export function planRestoreCleanup(resource: ClusterObject): readonly PatchOperation[] {
  if (!isRestoring(resource) || !field(resource.status, 'readyInstances')) return [];
  return ['/spec/bootstrap', '/spec/externalClusters'].map((path) => ({ op: 'remove', path }));
}

type RecoveryState =
  | { readonly kind: 'running' }
  /** pod: that of the Job, unless the operator has deleted it. */
  | { readonly kind: 'recovered'; readonly pod: ClusterObject | undefined }
  | { readonly kind: 'failed'; readonly pod: ClusterObject };

const getCreation = ({ metadata }: ClusterObject) => metadata.creationTimestamp ?? '';
const isJob = ({ metadata }: ClusterObject) => metadata.labels?.['cnpg.io/jobRole'] === jobRole;
const hasData = (pod: ClusterObject) => !isJob(pod) || field(pod.status, 'phase') === 'Succeeded';

/** @param pods all pods of the Cluster */
export function readRecovery(
  resource: ClusterObject,
  pods: readonly ClusterObject[],
): RecoveryState {
  // Kubernetes may not have deleted the pods of an earlier attempt yet.
  const own = pods.filter((pod) => getCreation(pod) >= getCreation(resource));
  if (own.some(hasData)) return { kind: 'recovered', pod: own.filter(hasData).find(isJob) };
  const pod = own.filter(({ status }) => field(status, 'phase') === 'Failed')[failedPodsMax - 1];
  return pod === undefined ? { kind: 'running' } : { kind: 'failed', pod };
}

/**
 * Says how far a restore got. PostgreSQL stops at the first missing WAL file, without an error. Null
 * if the log doesn't show it.
 */
export function describeRecovery(jobLog: string): string | null {
  const [, day, clock, zone] =
    /last completed transaction was at log time (\S+) ([\d:.]+)([+-][\d:]+)/.exec(jobLog) ?? [];
  if (zone === undefined)
    return jobLog.includes('redo done at') ? 'It has no transactions after its backup.' : null;
  const time = new Date(`${day}T${clock}${zone.length === 3 ? `${zone}:00` : zone}`);
  return `Its last transaction is from ${time.toJSON()}.`;
}

/** @param logs of a failed pod, one for each of `recoveryContainers` */
export function explainFailedRecovery(
  { store, archive, time }: RestoreSource,
  logs: readonly string[],
): string {
  // The Job's own container comes last, so that it wins.
  const entries = logs
    .toReversed()
    .flatMap((log) => log.split('\n'))
    .map(parseEntry);
  const findLast = (read: (entry: unknown) => unknown) =>
    entries.map((entry) => asString(read(entry)).trim()).findLast((text) => text !== '');
  const cause =
    findLast((entry) => {
      const record = field(entry, 'record');
      const isFatal = ['FATAL', 'PANIC'].includes(asString(field(record, 'error_severity')));
      return (
        isFatal && field(record, 'sql_state_code') !== startingUpCode && field(record, 'message')
      );
    }) ??
    findLast((entry) => field(entry, 'stderr')) ??
    findLast((entry) => field(entry, 'level') === 'error' && field(entry, 'error')) ??
    'its pods failed twice';
  const advice = `Check that the store ${store} can be read, and that its archive ${archive} has an intact backup of this major version.`;
  const aboutTime = ` The time ${time} must be after that backup, and before the last archived transaction. If nothing has changed since then, omit the time.`;
  return `The restore failed: ${cause.replace(/\.$/, '')}. ${advice}${time === undefined ? '' : aboutTime}`;
}
