/** Schedules and starts restore tests. Read next: finish-restore-test.ts. */

import { OperationType, type RestoreTestResult } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import {
  lockName,
  type Queryable,
  sql,
  toInterval,
  toSanitizedJson,
  truncateMessage,
} from '@windlass/postgres/sql';
import type { Actor } from '@windlass/team-model';
import { shortName, systemUserId } from '@windlass/team-model';
import { lockDatabase } from './accept-operation.ts';
import type {
  AcceptedOperation,
  CreateDatabaseInput,
  CreateDatabaseOutcome,
  DatabaseRecord,
} from './contract.ts';
import { create } from './create-database.ts';
import { listUnsettled } from './open-operation.ts';
import { queryDatabase } from './read-databases.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

export const systemActor: Actor = { userId: systemUserId, role: 'admin', remoteAddress: null };

/** The delay after an attempt that has created no copy, which only costs a few reads. */
const claimMs = 300_000;

/**
 * SQL on databases as d: the model's `hasScheduledTests`, and no other test in its namespace. A copy
 * that is older than the usual deadline only counts while its restore runs and isn't overdue. So
 * one that can't be deleted blocks no others.
 * The copy of a hidden database would give its data to the namespace's new team.
 */
function isItsTurn(deadlineMs: number) {
  return sql`d.verify_every_days IS NOT NULL AND d.status = 'present' AND d.hidden_from IS NULL
    AND d.spec @> '{"halted": false}'
    AND NOT d.spec @> '{"backupSchedule": null, "backupsDeclined": true}'
    AND d.namespace NOT IN (
      SELECT c.namespace FROM databases c
       WHERE c.test_of IS NOT NULL AND c.status <> 'gone'
         AND (c.created_at > now() - ${toInterval(deadlineMs)}
              OR EXISTS (SELECT FROM database_operations o
                          WHERE o.database_id = c.id AND o.type = ${OperationType.Create}
                            AND NOT o.settled AND o.deadline > now())))`;
}

/**
 * Takes the database whose test has been due the longest, and postpones it. So only one caller gets
 * it, and it is due again soon if that caller crashes. Null if none is due.
 */
export async function claimDueTest(
  { prisma }: Postgres,
  deadlineMs: number,
): Promise<DatabaseRecord | null> {
  const [row] = await prisma.$queryRaw<DatabaseRow[]>`
    UPDATE databases d SET verify_at = now() + ${toInterval(claimMs)}
     WHERE id = (SELECT id FROM databases d WHERE d.verify_at <= now() AND ${isItsTurn(deadlineMs)}
                  ORDER BY d.verify_at LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED)
    RETURNING ${databaseColumns}`;
  return row === undefined ? null : toDatabaseRecord(row);
}

/**
 * Whether a claimed test can still start. Another replica may have claimed one in the same
 * namespace, so create the copy in this transaction.
 */
export async function takeTestTurn(
  tx: Queryable,
  { id, namespace }: DatabaseRecord,
  deadlineMs: number,
): Promise<boolean> {
  await lockName(tx, `restore tests ${namespace}`);
  const condition = sql`d.id = ${id} AND ${isItsTurn(deadlineMs)} FOR NO KEY UPDATE`;
  return (await queryDatabase(tx, condition)) !== null;
}

/** deleting: the test has ended, but its copy still exists. */
export type OpenTest =
  AcceptedOperation | { readonly kind: 'deleting'; readonly database: DatabaseRecord };

/** Null if the database has no copy. */
export async function findOpenTest(
  tx: Queryable,
  { id }: DatabaseRecord,
): Promise<OpenTest | null> {
  const database = await queryDatabase(tx, sql`d.test_of = ${id} AND d.status <> 'gone'`);
  if (database === null) return null;
  const operation = (await listUnsettled(tx, database.id)).at(-1);
  return operation?.type === OperationType.Create
    ? { kind: 'replayed', database, operation }
    : { kind: 'deleting', database };
}

/** The longest time since the first attempt to delete a copy that still exists. 0 if there is none. */
export async function measureCopyDeletionMs({ prisma }: Postgres): Promise<number> {
  const [row] = await prisma.$queryRaw<[{ readonly oldestMs: number }]>`
    SELECT coalesce(extract(epoch FROM now() - min(o.created_at)) * 1000, 0)::float8 AS "oldestMs"
      FROM databases d JOIN database_operations o ON o.database_id = d.id
     WHERE d.test_of IS NOT NULL AND d.status <> 'gone' AND o.type = ${OperationType.Delete}`;
  return row.oldestMs;
}

/** Creates the marked copy. The caller has locked the original, and found no open test. */
export async function startTest(
  tx: Queryable,
  original: DatabaseRecord,
  copy: CreateDatabaseInput,
): Promise<CreateDatabaseOutcome> {
  const outcome = await create(tx, { ...copy, testOf: original });
  if (outcome.kind !== 'accepted') return outcome;
  const reason = `It is being restored into ${shortName(copy.name)}.`;
  await recordTest(tx, original.id, { status: 'running', reason }, copy.actor);
  return outcome;
}

type Skip = Required<Omit<RestoreTestResult, 'status'>>;

/** Records why a scheduled test couldn't start. A repeated cause only updates the reason. */
export function skipTest({ prisma }: Postgres, id: string, skip: Skip): Promise<void> {
  return prisma.$transaction(async (tx) => {
    const last = (await lockDatabase(tx, { userId: null }, id))?.restoreTest ?? null;
    if (last?.status === 'running') return;
    if (last === null || !hasSameCause(last, skip))
      return recordTest(tx, id, { status: 'skipped', ...skip }, systemActor);
    const test = toSanitizedJson({ ...last, ...skip, reason: truncateMessage(skip.reason) });
    await tx.$executeRaw`UPDATE databases SET restore_test = ${test}::jsonb WHERE id = ${id}`;
  });
}

/** Many causes have the code `conflict`, so their remedies count too. */
function hasSameCause(last: RestoreTestResult, skip: Skip): boolean {
  const listActions = ({ next = [] }: Partial<Skip>) => next.map(({ action }) => action).join();
  return last.code === skip.code && listActions(last) === listActions(skip);
}

/** Writes the state of the original's newest test, with an audit entry and activity. */
export async function recordTest(
  tx: Queryable,
  originalId: string,
  result: RestoreTestResult,
  { userId, role, remoteAddress, pipeline }: Actor,
): Promise<void> {
  const reason = truncateMessage(result.reason);
  const test = toSanitizedJson({ ...result, reason, at: new Date().toISOString() });
  const outcome = result.status === 'running' ? 'accepted' : result.status;
  await tx.$executeRaw`
    WITH d AS (
      UPDATE databases SET restore_test = ${test}::jsonb WHERE id = ${originalId} RETURNING *
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address, detail)
      SELECT ${userId}, ${role}, 'database.verify', name, namespace, ${outcome}, ${remoteAddress},
             ${pipeline ?? reason} FROM d
    )
    INSERT INTO activity (kind, user_id, namespace, identifier, type, data)
    SELECT 'database', user_id, namespace, name, 'database.changed',
           jsonb_build_object('status', status, 'health', health, 'reason', health_reason)
      FROM d`;
}
