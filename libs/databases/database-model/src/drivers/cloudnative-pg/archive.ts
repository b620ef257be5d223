/**
 * The state of a Cluster's archive, and the times that it can be restored to. The store's own
 * `serverRecoveryWindow` isn't used: it is out of date when databases share the store.
 */
import type { ClusterObject, Reading } from '../../spec/types.ts';
import type { Archive, Backup } from '../driver.ts';
import { asString, field, listField } from '../fields.ts';
import { findArchive } from './backups.ts';

/** PostgreSQL uploads an incomplete WAL file after five minutes. One more is for the upload. */
export const archiveDelayMs = 360_000;

/** The recovery window relies on the default of `archive_timeout`, or less. 0 turns it off. */
export function checkArchiveTimeout(value: string): string | null {
  const [, count, unit] = /^(\d+) ?(s|min)?$/.exec(value) ?? [];
  const seconds = Number(count) * (unit === 'min' ? 60 : 1);
  return seconds > 0 && seconds <= 300
    ? null
    : 'must be from 1s to 5min, so that the backups lack at most six minutes of writes';
}

export type RecoveryWindow = {
  /** The Cluster's archive, or else that of its newest backup. Null: it has none. */
  readonly archive: Archive | null;
  /** The end of the archive's oldest backup. Null: it has none, so it can't be restored. */
  readonly earliest: Date | null;
  /** Null while no time can be restored. Invariant: earliest <= latest. */
  readonly latest: Date | null;
  /** False if new changes don't reach the archive in time, or not at all. */
  readonly isArchiving: boolean;
};

/** `ContinuousArchiving=True` proves nothing: Clusters without an archive have it too. */
export function readArchiving(resource: ClusterObject): NonNullable<Reading['archiving']> {
  const failsSince = findTransition(resource, 'ContinuousArchiving', 'False');
  const store = findArchivingProblem(resource) === null ? findArchive(resource)?.store : null;
  return { store: store ?? null, failsSince };
}

/** A setting that keeps changes out of the archive, although no upload fails. Null if there is none. */
export function findArchivingProblem({ metadata, spec }: ClusterObject): string | null {
  if (metadata.annotations?.['cnpg.io/skipWalArchiving'] === 'enabled')
    return 'has the annotation cnpg.io/skipWalArchiving. Remove it first';
  const timeout = asString(field(spec, 'postgresql', 'parameters', 'archive_timeout'));
  const problem = checkArchiveTimeout(timeout || '5min');
  return problem && `has the archive_timeout ${timeout}. It ${problem}`;
}

/**
 * @param resource null if it no longer exists
 * @param now without a resource: when it stopped archiving, or null if that is unknown
 */
export function findRecoveryWindow(
  backups: readonly Backup[],
  resource: ClusterObject | null,
  now: Date | null,
): RecoveryWindow {
  const done = backups
    .filter(({ status, id }) => status === 'done' && id !== null)
    // The status drops the fraction of a second, and a restore can't stop inside its backup.
    .map((backup) => ({ ...backup, endMs: Date.parse(backup.endedAt ?? '') + 1_000 }))
    .filter(({ endMs }) => !Number.isNaN(endMs))
    .toSorted((left, right) => left.endMs - right.endMs);
  const current = resource && findArchive(resource);
  const archive = current ?? done.findLast((each) => each.archive !== null)?.archive ?? null;
  const major = field(resource?.status, 'pgDataImageInfo', 'majorVersion');
  // Backups that others have made don't name their archive.
  const usable = done.filter(({ archive: own, majorVersion }) =>
    own === null
      ? current !== null && majorVersion === major
      : own.store === archive?.store && own.name === archive.name,
  );
  const archiving = resource && readArchiving(resource);
  const isOn = Boolean(archiving?.store);
  const isArchiving = isOn && archiving?.failsSince === null;
  const [oldest, newest] = [usable.at(0), usable.at(-1)];
  if (oldest === undefined || newest === undefined)
    return { archive, earliest: null, latest: null, isArchiving };
  // Nothing records when backups were turned off. The archive has at least its last backup.
  const isOff = now === null || (resource !== null && !isOn);
  const latestMs = isOff ? newest.endMs : findArchivedUntilMs(resource, now);
  const latest = latestMs < oldest.endMs ? null : new Date(latestMs);
  return { archive, earliest: new Date(oldest.endMs), latest, isArchiving };
}

function findArchivedUntilMs(resource: ClusterObject | null, now: Date): number {
  const brokeAt = resource && readArchiving(resource).failsSince;
  // A halt uploads the last changes.
  const haltedAt = resource && findTransition(resource, 'cnpg.io/hibernation', 'True');
  const workedUntilMs = Math.min(now.getTime(), brokeAt?.getTime() ?? Infinity);
  return Math.min(workedUntilMs - archiveDelayMs, haltedAt?.getTime() ?? Infinity);
}

/** Since when the condition has had this status. Null if it has another. */
function findTransition(resource: ClusterObject, type: string, status: string): Date | null {
  const condition = listField(resource.status, 'conditions').find(
    (each) => field(each, 'type') === type && field(each, 'status') === status,
  );
  const sinceMs = Date.parse(asString(field(condition, 'lastTransitionTime')));
  return Number.isNaN(sinceMs) ? null : new Date(sinceMs);
}
