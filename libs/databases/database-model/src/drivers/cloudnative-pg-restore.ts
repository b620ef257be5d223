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

export const recoveryContainers = [jobRole, 'plugin-barman-cloud'];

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
  | { readonly kind: 'running' | 'recovered' }
  | { readonly kind: 'failed'; readonly pod: ClusterObject };

const getCreation = ({ metadata }: ClusterObject) => metadata.creationTimestamp ?? '';
const hasData = ({ metadata, status }: ClusterObject) =>
  metadata.labels?.['cnpg.io/jobRole'] !== jobRole || field(status, 'phase') === 'Succeeded';

/** @param pods all pods of the Cluster */
export function readRecovery(
  resource: ClusterObject,
  pods: readonly ClusterObject[],
): RecoveryState {
  // Kubernetes may not have deleted the pods of an earlier attempt yet.
  const own = pods.filter((pod) => getCreation(pod) >= getCreation(resource));
  if (own.some(hasData)) return { kind: 'recovered' };
  const pod = own.filter(({ status }) => field(status, 'phase') === 'Failed')[failedPodsMax - 1];
  return pod === undefined ? { kind: 'running' } : { kind: 'failed', pod };
}

/** @param logs of a failed pod, one for each of `recoveryContainers` */
export function explainFailedRecovery({ time }: RestoreSource, logs: readonly string[]): string {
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
  const advice =
    time === undefined
      ? 'Check that the archive has a completed backup of this major version.'
      : `The time ${time} must be after the first backup, and before the last archived transaction. To get all archived data, omit the time.`;
  return `The restore failed: ${cause.replace(/\.$/, '')}. ${advice}`;
}
