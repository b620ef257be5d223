/** Findings about restores that have failed, or haven't been proven for too long. */
import { formatCount } from '@windlass/base';
import { type Finding, formatSince, runbook } from '@windlass/diagnosis';
import type { Database } from '../operations/records.ts';
import { describeCopy, hasDeclinedBackups } from '../spec/index.ts';
import { steps } from './advice.ts';
import { canSuggestBackup } from './can-suggest.ts';
import type { Context } from './types.ts';

const dayMs = 86_400_000;
/** One missed test may have a transient cause, such as a full quota. */
const missedIntervalsMin = 2;

/** False while they are off or paused. */
export function hasScheduledTests({ verifyEveryDays, status, spec }: Database): boolean {
  const isPaused = status !== 'present' || spec.halted || hasDeclinedBackups(spec);
  return verifyEveryDays !== null && !isPaused;
}

export function findRestoreWarning(database: Database, nowMs: number): 'failed' | 'overdue' | null {
  const { status, spec, restoreFailedAt } = database;
  if (status !== 'present' || hasDeclinedBackups(spec)) return null;
  if (restoreFailedAt !== null) return 'failed';
  return hasScheduledTests(database) && getOverdueAtMs(database) <= nowMs ? 'overdue' : null;
}

function getOverdueAtMs({ verifyEveryDays, verifySince, lastRestoredAt }: Database): number {
  const sinceMs = Math.max(verifySince?.getTime() ?? 0, lastRestoredAt?.getTime() ?? 0);
  return sinceMs + missedIntervalsMin * (verifyEveryDays ?? Infinity) * dayMs;
}

const verify = {
  action: 'verify',
  label: 'Start a restore test',
  condition: 'after the backup has succeeded',
} as const;

export function checkRestore(context: Context): Finding | null {
  const { database, nowMs } = context;
  if (findRestoreWarning(database, nowMs) !== 'failed') return null;
  const { restoreFailedAt: since, restoreFailure } = database;
  const canBackUp = canSuggestBackup(context);
  return {
    severity: 'warning',
    state: 'restore-failed',
    since,
    title: 'Its backups could not be restored',
    summary: restoreFailure,
    causes: since === null ? [] : [`That was ${formatSince(since, nowMs)} ago`],
    advice: canBackUp
      ? 'Take a new backup. The warning ends when a restore test succeeds.'
      : 'Once the database runs and its backups work, take a new backup and verify it',
    next: [...(canBackUp ? [steps.backUp, verify] : []), runbook('backups-missing')],
  };
}

export function checkRestoreOverdue({ database, nowMs }: Context): Finding | null {
  if (findRestoreWarning(database, nowMs) !== 'overdue') return null;
  const { verifyEveryDays, restoreTest } = database;
  const days = formatCount(missedIntervalsMin * (verifyEveryDays ?? 0), 'day');
  return {
    severity: 'warning',
    state: 'restore-overdue',
    since: new Date(getOverdueAtMs(database)),
    title: 'Its restore test is overdue',
    summary: `No restore has been proven for more than ${days}`,
    causes:
      restoreTest?.status === 'skipped' ? [`The last test was skipped. ${restoreTest.reason}`] : [],
    advice: 'Windlass keeps trying. The warning ends when a test succeeds.',
    next: [steps.showBackups, ...(restoreTest?.next ?? []), runbook('backups-missing')],
  };
}

/** Whatever goes wrong with a copy is reported for its original. */
export function toCopyFinding({ spec, healthMessage }: Database): Finding {
  return {
    severity: 'none',
    state: 'provisioning',
    since: null,
    title: 'Restore test',
    summary: describeCopy(spec),
    causes: healthMessage === '' ? [] : [healthMessage],
    next: [],
  };
}
