/**
 * A restore test restores a database's latest data into a temporary copy, and deletes the copy.
 * See docs/design-decisions/0098-restore-tests.md.
 */
import { type NextStep } from '@windlass/diagnosis';
import { qualifyName, shortName } from '@windlass/team-model';
import { nameLengthMax } from './names.ts';
import type { DatabaseIdentity, DatabaseSpec, RestoreSource } from './types.ts';

export const verifyEveryDaysMax = 90;

/** On the resource of a copy, with the ID of the original. Nothing is deleted because of it. */
export const restoreTestLabel = 'windlass.dev/restore-test';

export const RestoreTestStatus = {
  Running: 'running',
  Proven: 'proven',
  Failed: 'failed',
  /** It says nothing about the backups: it couldn't start, was stopped, or couldn't be checked. */
  Skipped: 'skipped',
} as const;
export type RestoreTestStatus = (typeof RestoreTestStatus)[keyof typeof RestoreTestStatus];

export type RestoreTestResult = {
  readonly status: RestoreTestStatus;
  readonly reason: string;
  /** Only if a scheduled test couldn't start: the code and the next steps of that rejection. */
  readonly code?: string;
  readonly next?: readonly NextStep[];
};

/** `at` is when it got this status, in RFC 3339. */
export type RestoreTest = RestoreTestResult & { readonly at: string };

/** Such as `orders-verify-x7k2p.shop`. The random suffix keeps it out of users' files. */
export function toCopyName(
  { name, namespace }: Pick<DatabaseIdentity, 'name' | 'namespace'>,
  suffix: string,
): string {
  const ending = `-verify-${suffix}`;
  return qualifyName(shortName(name).slice(0, nameLengthMax - ending.length) + ending, namespace);
}

export function describeCopy({ restoredFrom }: DatabaseSpec): string {
  const original = shortName(restoredFrom?.database ?? '');
  return `This is a temporary copy for a restore test of ${original}. Windlass deletes it with its data, so it can't be used or changed.`;
}

export function hasDeclinedBackups({ backupSchedule, backupsDeclined }: DatabaseSpec): boolean {
  return backupSchedule === null && backupsDeclined;
}

/** For a restore that has succeeded. A dump is restored whole, but an archive can end early. */
export function isProvenRestore({ archive, provenUntil, isIncomplete }: RestoreSource): boolean {
  return !isIncomplete && (archive === undefined || provenUntil !== undefined);
}

/** What the end of a copy's creation says about the backups. */
export function judgeRestoreTest(creation: {
  readonly status: 'done' | 'failed' | 'cancelled' | 'superseded' | 'deadline';
  readonly reason: string;
  /** False if the operator never got it, for example because of a ResourceQuota. */
  readonly wasSubmitted: boolean;
  readonly source: RestoreSource;
  readonly healthMessage: string;
}): RestoreTestResult {
  const { status, reason, wasSubmitted, source, healthMessage } = creation;
  if (status === 'done') return { status: isProvenRestore(source) ? 'proven' : 'skipped', reason };
  const hasRun = wasSubmitted || source.isIncomplete === true;
  if (hasRun && status === 'failed') return { status: 'failed', reason };
  if (hasRun && status === 'deadline') {
    const late = `The restore did not finish before its deadline. ${healthMessage}`;
    return { status: 'failed', reason: late.trim() };
  }
  return { status: 'skipped', reason };
}
