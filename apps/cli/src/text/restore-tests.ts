/** What `get database NAME` shows about restore tests. */
import type { Schemas } from '@windlass/api-client';
import { formatAge, formatCount } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { ago, aligned } from './lines.ts';
import { type Endpoint, formatSteps } from './next-steps.ts';

const warnings = {
  none: '',
  failed: ' (warning: its backups could not be restored)',
  overdue: ' (warning: overdue)',
};

export function restoreTestLines(
  database: Schemas['Database'],
  endpoint: Endpoint,
  nowMs: number,
): string[] {
  const { lastRestoredAt, restoreWarning, restoreTest: test, testOf, spec } = database;
  if (testOf !== null) {
    const original = shortName(spec.restoredFrom?.database ?? testOf);
    return [`This is a temporary copy for a restore test of ${original}.`];
  }
  const proven = lastRestoredAt === null ? 'never' : ago(lastRestoredAt, nowMs);
  const rows = [
    ['Last proven restore', proven + warnings[restoreWarning]],
    ['Restore tests', describeInterval(database, nowMs)],
  ];
  if (test !== null && test.status !== 'proven')
    rows.push(['Last test', `${test.status} (${ago(test.at, nowMs)}). ${test.reason}`]);
  return [...aligned(rows), ...formatSteps(test?.next, endpoint)];
}

function describeInterval(database: Schemas['Database'], nowMs: number): string {
  const { verifyEveryDays, nextRestoreTestAt, restoreTest } = database;
  if (verifyEveryDays === null) return 'not scheduled';
  const interval = `every ${formatCount(verifyEveryDays, 'day')}`;
  if (restoreTest?.status === 'running') return interval;
  if (nextRestoreTestAt === null) return `${interval}, paused`;
  const waitMs = Date.parse(nextRestoreTestAt) - nowMs;
  return waitMs > 0 ? `${interval}, next in ${formatAge(waitMs)}` : `${interval}, due now`;
}
