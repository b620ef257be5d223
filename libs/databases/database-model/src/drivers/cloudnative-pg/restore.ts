/**
 * Restores with CloudNativePG. A Job fills the first volume from an archive. If it can't, the
 * Cluster still says "Setting up primary", so only the Job's pods show a failure.
 *
 * PostgreSQL takes a missing WAL segment for the end of the archive. So the position where it has
 * stopped is compared with the last segment that the original has uploaded: the mark.
 */

import type { PatchOperation } from '../../cluster/writes.ts';
import type { ClusterObject, RestoreSource } from '../../spec/types.ts';
import { type ArchiveMark } from '../../spec/types.ts';
import { type RestoreDriver, type RestoreInput, type RestoreReading } from '../driver.ts';
import { asString, field, parseJson } from '../fields.ts';
import { findArchive, pluginName, sidecarName } from './backups.ts';

const sourceName = 'windlass-restore';
const jobRole = 'full-recovery';
/** One pod can fail for a transient reason, such as an eviction. */
const failedPodsMax = 2;
/** SQLSTATE cannot_connect_now: the Job tries to connect until the recovery has finished. */
const startingUpCode = '57P03';

/** Keeps the lines of the Job's log that say how far it got. */
const evidenceName = 'windlass.dev/restored';
/** At most 2 MB. Uploads are rare on a quiet database, and other lines follow them. */
const tailLines = 4_000;

export const cloudNativePgRestore: RestoreDriver = {
  findMarkLog: ({ resource, pods }) => {
    const pod = pods.find(
      ({ metadata }) => metadata.name === field(resource.status, 'currentPrimary'),
    );
    return pod && findArchive(resource) ? { pod, container: sidecarName, tailLines } : null;
  },
  readMark,
  listLogs,
  read,
  hasTarget: ({ spec }) => field(spec, 'bootstrap', 'recovery', 'recoveryTarget') !== undefined,
};

/** How a Cluster starts from an archive. */
type Recovery = {
  /** The name of an entry in `externalClusters`. */
  readonly source: string;
  readonly database: string;
  readonly owner: string;
  /** Without a target, PostgreSQL recovers up to the end of the archive. */
  readonly recoveryTarget?:
    | { readonly targetTime: string }
    | { readonly backupID: string; readonly targetImmediate: boolean };
};

type RecoveryFields = {
  readonly bootstrap?: { readonly recovery: Recovery };
  readonly externalClusters?: readonly { readonly name: string; readonly plugin: object }[];
};

/** The fields of a new Cluster's spec. There are none if the database isn't restored. */
export function toRecoveryFields(source: RestoreSource | null): RecoveryFields {
  if (source === null) return {};
  const { store, archive, backupId, time, toEnd } = source;
  const target =
    backupId === undefined
      ? time !== undefined && !toEnd && { targetTime: time }
      : { backupID: backupId, targetImmediate: true };
  const recovery = { source: sourceName, database: 'app', owner: 'app' };
  const parameters = { barmanObjectName: store, serverName: archive };
  return {
    bootstrap: { recovery: { ...recovery, ...(target && { recoveryTarget: target }) } },
    externalClusters: [{ name: sourceName, plugin: { name: pluginName, parameters } }],
  };
}

function isRestoring({ spec }: ClusterObject): boolean {
  return field(spec, 'bootstrap', 'recovery', 'source') === sourceName;
}

/**
 * Removes the source once the database runs. Otherwise, the operator stops reconciling it when the
 * source's store is deleted. Empty if there is nothing to do.
 */
export function planCleanup(resource: ClusterObject): readonly PatchOperation[] {
  if (!isRestoring(resource) || !field(resource.status, 'readyInstances')) return [];
  return ['/spec/bootstrap', '/spec/externalClusters'].map((path) => ({ op: 'remove', path }));
}

function readMark(resource: ClusterObject, log: string): ArchiveMark | null {
  const archive = findArchive(resource)?.name ?? '';
  const segmentMb = Number(field(resource.spec, 'bootstrap', 'initdb', 'walSegmentSize') ?? 16);
  for (const line of log.split('\n').toReversed()) {
    const entry = parseJson(line);
    // Timeline, upper half of the position, and segment. Other files have a suffix.
    const [, high, segment] =
      /[\dA-F]{8}([\dA-F]{8})([\dA-F]{8})$/.exec(asString(field(entry, 'walName'))) ?? [];
    const at = new Date(asString(field(entry, 'ts'))).toJSON();
    if (field(entry, 'msg') !== 'Archived WAL file' || !high || !at) continue;
    const low = (Number(`0x${segment}`) * segmentMb * 2 ** 20).toString(16).padStart(8, '0');
    return { archive, lsn: `${Number(`0x${high}`).toString(16)}/${low}`.toUpperCase(), at };
  }
  return null;
}

const getCreation = ({ metadata }: ClusterObject) => metadata.creationTimestamp ?? '';
const isJob = ({ metadata }: ClusterObject) => metadata.labels?.['cnpg.io/jobRole'] === jobRole;
const hasData = (pod: ClusterObject) => !isJob(pod) || field(pod.status, 'phase') === 'Succeeded';

/** Kubernetes may not have deleted the pods of an earlier attempt yet. */
function listOwnPods({ resource, pods }: RestoreInput): readonly ClusterObject[] {
  return pods.filter((pod) => getCreation(pod) >= getCreation(resource));
}

function listLogs(copy: RestoreInput) {
  return listOwnPods(copy)
    .filter(isJob)
    .flatMap((pod) => [jobRole, sidecarName].map((container) => ({ pod, container, tailLines })));
}

function read(source: RestoreSource, copy: RestoreInput, logs: readonly string[]): RestoreReading {
  const { resource } = copy;
  const saved = resource.metadata.annotations?.[evidenceName];
  if (saved !== undefined) return judge(source, saved, null);
  const [own, sources] = [listOwnPods(copy), listLogs(copy)];
  const getLogs = (pod?: ClusterObject) => logs.filter((_, at) => sources[at]?.pod === pod);
  if (own.some(hasData) || field(resource.status, 'readyInstances') || !isRestoring(resource)) {
    const evidence = findEvidence(getLogs(own.filter(hasData).find(isJob)).join());
    return judge(source, evidence, evidence === '' ? null : { [evidenceName]: evidence });
  }
  // PostgreSQL pauses, and its pod keeps running.
  const pause = logs
    .flatMap((log) => log.split('\n'))
    .find((line) => line.includes('insufficient parameter settings'));
  if (pause !== undefined) {
    const detail = asString(field(parseJson(pause), 'record', 'detail'));
    const reason = `The restore failed: ${detail} Delete this database, and restore it again with at least that value in its config.`;
    return { kind: 'failed', reason };
  }
  const isQuiet = (log: string) =>
    log.includes('recovery ended before configured recovery target') && findGap(source, log) === '';
  if (source.time !== undefined && logs.some(isQuiet)) return { kind: 'quiet' };
  const pod = own.filter(({ status }) => field(status, 'phase') === 'Failed')[failedPodsMax - 1];
  if (pod === undefined) return { kind: 'running' };
  const gap = findGap(source, getLogs(pod).join()) ?? '';
  const reason = `${explainFailedRecovery(source, getLogs(pod))} ${gap}`;
  return { kind: 'failed', reason: reason.trim() };
}

const redoLine = /redo done at ([\dA-F]{1,8}\/[\dA-F]{1,8})\b/;
const transactionLine = /last completed transaction was at log time (\S+) ([\d:.]+)([+-][\d:]+)/;

function findEvidence(log: string): string {
  return [redoLine, transactionLine].flatMap((line) => line.exec(log)?.[0] ?? []).join('; ');
}

/** Describes what is missing. Empty if the mark was reached, and null if that isn't known. */
function findGap({ mark }: RestoreSource, log: string): string | null {
  const end = redoLine.exec(log)?.[1];
  if (mark === undefined || end === undefined) return null;
  if (toSortable(end) >= toSortable(mark.lsn)) return mark.isOutdated ? null : '';
  return `It stopped at the WAL position ${end}, but the original had archived ${mark.lsn} by ${mark.at}. A WAL segment is missing or damaged.`;
}

const toSortable = (lsn: string) => lsn.replaceAll(/\w+/g, (half) => half.padStart(8, '0'));

function judge(
  source: RestoreSource,
  evidence: string,
  annotations: object | null,
): RestoreReading {
  const { time, backupId, toEnd, mark } = source;
  const [, day, clock, zone = ''] = transactionLine.exec(evidence) ?? [];
  const lastAt = new Date(`${day}T${clock}${zone.length === 3 ? `${zone}:00` : zone}`).toJSON();
  const last = lastAt ? ` Its last transaction is from ${lastAt}.` : '';
  if (toEnd && Date.parse(lastAt) > Date.parse(time ?? '')) {
    const reason = `The original has changed during the restore, which went past ${time}. Retry it.`;
    return { kind: 'failed', reason };
  }
  // PostgreSQL itself fails if it doesn't reach a target.
  if ((time ?? backupId) !== undefined && !toEnd)
    return { kind: 'unproven', reason: last.trim(), annotations };
  const gap = findGap(source, evidence);
  if (gap === '')
    return {
      kind: 'proven',
      reason: `It has all data that was archived by ${mark?.at}.${last}`,
      annotations,
    };
  if (gap !== null)
    return { kind: 'short', reason: `The restored data is incomplete. ${gap}${last}`, annotations };
  const unknown = redoLine.test(evidence)
    ? 'how far the original had archived'
    : 'how far the restore got';
  return {
    kind: 'unproven',
    reason: `Restored, completeness not checked: no log shows ${unknown}.${last}`,
    annotations,
  };
}

/** @param logs of a failed pod, of the Job's container and its sidecar */
export function explainFailedRecovery(
  { store, archive, time }: RestoreSource,
  logs: readonly string[],
): string {
  // The log of the Job's own container comes last, so `findLast` prefers it to the sidecar's.
  const entries = logs
    .toReversed()
    .flatMap((log) => log.split('\n'))
    .map(parseJson);
  const findLast = (getText: (entry: unknown) => unknown) =>
    entries.map((entry) => asString(getText(entry)).trim()).findLast((text) => text !== '');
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
