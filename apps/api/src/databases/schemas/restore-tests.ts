/** The fields of a database that are about restore tests. */

import { RestoreTestStatus, verifyEveryDaysMax } from '@windlass/database-model';
import { findRestoreWarning, hasScheduledTests } from '@windlass/database-model/diagnosis';
import type { DatabaseRecord } from '@windlass/database-store';
import { type Static, Type } from 'typebox';
import { nextSteps } from '../../common/http/schemas/diagnosis.ts';
import {
  nullableText,
  nullableTimestamp,
  oneOf,
  timestamp,
} from '../../common/http/schemas/primitives.ts';

export const verifyEveryDaysSchema = Type.Unsafe<number | null>({
  type: ['integer', 'null'],
  minimum: 1,
  maximum: verifyEveryDaysMax,
  description: `Days between restore tests, from 1 to ${verifyEveryDaysMax}. They need backups, and quota for a temporary copy. Null (default): none.`,
});

export const restoreTestsSchema = Type.Object({
  lastRestoredAt: nullableTimestamp('When a restore of it was last proven; null: never.'),
  verifyEveryDays: verifyEveryDaysSchema,
  restoreTest: Type.Unsafe<DatabaseRecord['restoreTest']>({
    type: ['object', 'null'],
    required: ['status', 'reason', 'at'],
    properties: {
      status: oneOf(
        'skipped: it could not start, was stopped, or its completeness could not be checked.',
        Object.values(RestoreTestStatus),
      ),
      code: Type.String({
        description: "Only if a scheduled test couldn't start: a code as in problem documents.",
      }),
      reason: Type.String(),
      next: nextSteps,
      at: timestamp('When it got this status.'),
    },
    description: 'Its newest restore test; null if it has had none.',
  }),
  nextRestoreTestAt: nullableTimestamp(
    'When the next scheduled test is due. Null while one is running, or tests are off or paused.',
  ),
  restoreWarning: oneOf(
    'failed: its backups could not be restored. overdue: no restore was proven for two intervals.',
    ['none', 'failed', 'overdue'],
  ),
  testOf: nullableText('Only for the temporary copy of a restore test: the ID of the original.'),
});

export function presentRestoreTests(record: DatabaseRecord): Static<typeof restoreTestsSchema> {
  const { lastRestoredAt, verifyEveryDays, verifyAt, restoreTest, testOf } = record;
  const isWaiting = hasScheduledTests(record) && restoreTest?.status !== 'running';
  return {
    lastRestoredAt: lastRestoredAt?.toISOString() ?? null,
    verifyEveryDays,
    restoreTest,
    nextRestoreTestAt: isWaiting && verifyAt !== null ? verifyAt.toISOString() : null,
    restoreWarning: findRestoreWarning(record, Date.now()) ?? 'none',
    testOf,
  };
}
