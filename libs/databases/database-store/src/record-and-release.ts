/** Records the result of a worker's check, and releases its lease of the database. */

import { unreachable } from '@windlass/base';
import {
  isProvenRestore,
  type Settlement,
  type SpecChange,
  stopDependents,
  stoppingParameters,
  storageBytes,
} from '@windlass/database-model';
import { isRejection, operationCodes } from '@windlass/database-model/operation-codes';
import type { DatabaseUpdate, OperationProgress } from '@windlass/database-model/planner';
import type { Postgres } from '@windlass/postgres';
import {
  empty,
  type Queryable,
  sql,
  toInterval,
  toSanitizedJson,
  truncateMessage,
} from '@windlass/postgres/sql';
import { auditFailures } from '@windlass/team-store/sql';
import type { DatabaseLease, DatabaseOperation, OperationStep } from './contract.ts';
import { finishTest, withTestResult } from './finish-restore-test.ts';
import { listUnsettled } from './open-operation.ts';

/**
 * Records the result of a check, and releases the lease. `isDue`: a queued operation can start now,
 * or another check was requested meanwhile. Null if the lease is lost, and nothing was written.
 *
 * `recordState` comes first, because it locks the database's row and checks the lease. The lock
 * lasts until the commit. So no other worker can take the lease, and no operation can be added or
 * cancelled, while the later statements run.
 */
export function recordAndRelease(
  { prisma }: Postgres,
  lease: DatabaseLease,
  checked: DatabaseUpdate,
): Promise<{ readonly isDue: boolean } | null> {
  const update = withTestResult(lease, checked);
  return prisma.$transaction(async (client) => {
    const { database, operation } = lease;
    if (!(await recordState(client, lease, update))) return null;
    if (database.testOf === null) await recordRestore(client, lease, update);
    if (operation !== null && update.operation !== null) {
      await recordProgress(client, operation.id, update.operation, update.change);
      if (update.operation.kind === 'settled' && update.operation.status !== 'done') {
        // Not `lease.later`, because more may have been accepted during the check.
        const later = await listUnsettled(client, database.id);
        const spec = update.spec ?? database.spec;
        await settleOperations(
          client,
          stopDependents(operation, update.operation.status, later, spec),
        );
      }
      if (update.isCorrected) await startCorrection(client, operation.id);
    }
    await finishTest(client, lease, checked);
    const bytes = update.status === 'gone' ? 0 : storageBytes(update.spec ?? database.spec);
    const isDue = await updateStorageAndCheckDue(client, database.id, bytes);
    return { isDue: isDue || update.isCorrected === true };
  });
}

/**
 * Returns whether the database needs another check right away.
 *
 * `open` summarizes the unsettled operations. `queued` is null if there are none. Only then does
 * `released` set the storage that counts for the quota to what the database has. Until then, the
 * largest size that an accepted operation needs counts. The SELECT doesn't depend on `released`.
 */
async function updateStorageAndCheckDue(
  client: Queryable,
  databaseId: string,
  bytes: number,
): Promise<boolean> {
  const [{ isDue }] = await client.$queryRaw<[{ isDue: boolean }]>`
    WITH open AS MATERIALIZED (
      SELECT bool_or(status = 'queued') AS queued, bool_or(status <> 'queued') AS working
        FROM database_operations
       WHERE database_id = ${databaseId} AND NOT settled
    ), released AS (
      UPDATE databases SET storage_bytes = ${bytes}
       WHERE id = ${databaseId} AND storage_bytes <> ${bytes} AND (SELECT queued IS NULL FROM open)
    )
    SELECT coalesce((queued AND NOT working) OR d.check_at <= clock_timestamp(), false) AS "isDue"
      FROM open, databases d WHERE d.id = ${databaseId}`;
  return isDue;
}

/**
 * Writes the database's state, and ends the lease. False if the lease is lost.
 *
 * 1. `before` locks the row, if `leases` still has the worker's token. Because it locks, it returns
 *    the current row, even if it had to wait for another transaction.
 * 2. `written` updates that row, and compares it with `before`. `version` and `updated_at` only
 *    change if a column that users see has changed. After an unadoption, the row gives up its
 *    resource name, so that the resource can be adopted again.
 * 3. `announced` writes activity if `written` has found such a change.
 */
async function recordState(
  client: Queryable,
  { database, token }: DatabaseLease,
  update: DatabaseUpdate,
): Promise<boolean> {
  const { operator, status, reading, isUnadopted = false, archiveMark, backedUpAt = null } = update;
  const markJson = archiveMark ? toSanitizedJson(archiveMark) : null;
  const spec = toSanitizedJson(update.spec ?? database.spec);
  const health = reading?.health ?? database.health;
  const reason = reading?.reason ?? database.healthReason;
  const message = truncateMessage(reading?.message ?? database.healthMessage);
  const shown = sql`(${operator}, ${spec}::jsonb, ${status}, ${health}, ${reason}, ${message})`;
  const store = reading?.archiving?.store ?? null;
  const failsSince = reading?.archiving?.failsSince ?? null;
  const backup = reading?.backupResult;
  const backupJson = backup
    ? toSanitizedJson({ ...backup, message: truncateMessage(backup.message) })
    : null;
  const observed =
    reading === null
      ? empty
      : sql`resource_version = ${reading.resourceVersion}::numeric(20, 0), read_at = now(),
            backup_store = ${store}, archiving_fails_since = ${failsSince},
            backup_result = ${backupJson}::jsonb,`;
  const count = await client.$executeRaw`
    WITH before AS MATERIALIZED (
      SELECT * FROM databases WHERE id = ${database.id} AND leases = ${token} FOR NO KEY UPDATE
    ), written AS (
      UPDATE databases d
         SET (operator, spec, status, health, health_reason, health_message) = ${shown},
             ${observed}
             restore_failed_at = CASE WHEN NOT ${spec}::jsonb @> '{"backupsDeclined": true}'
                                      THEN b.restore_failed_at END,
             archive_mark = coalesce(${markJson}::jsonb, d.archive_mark),
             last_backup_at = greatest(b.last_backup_at, ${backedUpAt}::timestamptz,
               nullif(${backup?.doneAt ?? null}::text, b.backup_result ->> 'doneAt')::timestamptz),
             leased_until = NULL,
             resource_name = CASE WHEN ${isUnadopted} THEN d.id::text ELSE d.resource_name END,
             version = d.version + CASE WHEN c.changed THEN 1 ELSE 0 END,
             updated_at = CASE WHEN c.changed THEN now() ELSE d.updated_at END
        FROM before b,
             LATERAL (SELECT (b.operator, b.spec, b.status, b.health, b.health_reason, b.health_message)
                             IS DISTINCT FROM ${shown} AS changed) c
       WHERE d.id = b.id
      RETURNING d.*, c.changed
    ), announced AS (
      INSERT INTO activity (kind, user_id, namespace, identifier, type, data)
      SELECT 'database', user_id, namespace, name, 'database.changed',
             jsonb_build_object('status', status, 'health', health, 'reason', health_reason)
        FROM written WHERE changed
    )
    SELECT id FROM written`;
  return count > 0;
}

/**
 * Records what a user's restore shows about the backups of its source. This also locks
 * the source's row, after that of the copy.
 */
async function recordRestore(
  client: Queryable,
  { database, operation }: DatabaseLease,
  update: DatabaseUpdate,
) {
  const { config, extensions, memory, restoredFrom, storage } = update.spec ?? database.spec;
  const progress = update.operation;
  const hasCreationEnded = operation?.type === 'create' && progress?.kind === 'settled';
  if (!hasCreationEnded || !restoredFrom?.databaseId) return;
  const { backupId, databaseId, isIncomplete = false, time } = restoredFrom;
  // Restoring an earlier state doesn't prove that the latest state can be restored. And a restore to
  // a point in time can fail even though the backups are intact.
  const isLatest = time === undefined && backupId === undefined;
  const hasStarted = operation.step === 'pending' || operation.step === 'progressing';
  if (progress.status === 'done' && isLatest && isProvenRestore(restoredFrom)) {
    await client.$executeRaw`
      UPDATE databases SET last_restored_at = now(), restore_failed_at = NULL WHERE id = ${databaseId}`;
  } else if (progress.status === 'failed' && isLatest && hasStarted) {
    // A copy with other settings than its source may have failed because of them.
    const stops = sql`${stoppingParameters}::text[]`;
    await client.$executeRaw`
      UPDATE databases SET restore_failed_at = now(),
             restore_failure = ${truncateMessage(progress.reason)}
       WHERE id = ${databaseId}
         AND (${isIncomplete}
              OR (spec -> 'config') - ${stops} = ${toSanitizedJson(config)}::jsonb - ${stops}
              AND spec @> ${toSanitizedJson({ extensions, memory, storage })}::jsonb)`;
  }
}

/**
 * Starts the next queued operation of the same type as the superseded one. It overtakes the rest of
 * the queue, which would hang too. It inherits the fields of the superseded change that it doesn't
 * set itself, because that change never reached the spec.
 */
async function startCorrection(client: Queryable, supersededId: string) {
  await client.$executeRaw`
    UPDATE database_operations o
       SET status = 'running', step = 'starting', change = s.change || o.change
      FROM database_operations s
     WHERE s.id = ${supersededId}
       AND o.id = (SELECT id FROM database_operations
                    WHERE database_id = s.database_id AND type = s.type AND status = 'queued'
                      AND NOT cancelled ORDER BY id LIMIT 1)`;
}

/** The caller must hold the database's lock. */
export async function settleOperations(
  client: Queryable,
  settlements: readonly Settlement[],
): Promise<void> {
  for (const { id, ...result } of settlements)
    await recordProgress(client, id, { kind: 'settled', ...result });
}

/**
 * Writes the progress of an operation. The caller must hold the database's lock, which is why
 * `before` can read the operation without locking it.
 *
 * `written` keeps the status, step, code and reason of an operation that has `ended_at`, because users
 * already see it as finished. An overdue operation has ended in this sense, but isn't settled yet.
 * An open operation has no code.
 * `audited` writes an audit entry if this call ends the operation as `failed` or `deadline`.
 * The INSERT writes activity if the status or the step differs from `before`.
 */
export async function recordProgress(
  client: Queryable,
  id: string,
  progress: OperationProgress,
  change?: SpecChange,
): Promise<void> {
  const { status, code, parameters = {}, step, recheckMs, hasFailed } = toProgressColumns(progress);
  const isSettled = progress.kind === 'settled';
  const reason = truncateMessage(progress.reason);
  await client.$executeRaw`
    WITH before AS MATERIALIZED (
      SELECT * FROM database_operations WHERE id = ${id}
    ), written AS (
      UPDATE database_operations o
         SET status = CASE WHEN b.ended_at IS NULL THEN coalesce(${status}, b.status) ELSE b.status END,
             code = CASE WHEN b.ended_at IS NULL THEN ${code} ELSE b.code END,
             parameters = CASE WHEN b.ended_at IS NULL THEN ${toSanitizedJson(parameters)}::jsonb
                               ELSE b.parameters END,
             reason = CASE WHEN b.ended_at IS NULL THEN ${reason} ELSE b.reason END,
             ended_at = CASE WHEN ${status}::text IS NULL THEN b.ended_at
                             ELSE coalesce(b.ended_at, now()) END,
             step = CASE WHEN b.ended_at IS NULL THEN ${step} ELSE b.step END,
             settled = ${isSettled},
             failures = b.failures + CASE WHEN ${hasFailed} THEN 1 ELSE 0 END,
             change = b.change || ${toSanitizedJson(change ?? {})}::jsonb,
             recheck_at = now() + ${toInterval(recheckMs)}
        FROM before b
       WHERE o.id = b.id
      RETURNING o.*, (b.status, b.step) IS DISTINCT FROM (o.status, o.step) AS changed
    ), audited AS (
      ${auditFailures(newFailures)}
    )
    INSERT INTO activity (kind, user_id, namespace, identifier, request_id, type, data)
    SELECT 'database', d.user_id, d.namespace, d.name, w.id, 'operation.changed',
           jsonb_build_object('operation', w.type, 'status', w.status, 'step', w.step,
                              'reason', w.reason)
      FROM written w JOIN databases d ON d.id = w.database_id
     WHERE w.changed`;
}

const explainedCodes = Object.keys(operationCodes).filter(
  (code) => isRejection(code) && code !== 'write-rejected',
);

/**
 * SQL: the operation of `recordProgress`, if it has just failed. Only our own checks have their reason
 * stored. Other reasons can quote the database's log, or an admission policy that quotes the object.
 */
const newFailures = sql`
  SELECT w.created_by, w.created_at, 'database.' || w.type AS action, d.name AS target, d.namespace,
         NULL::bigint AS revision, w.status AS outcome,
         'Operation ' || w.id ||
           CASE WHEN w.code = ANY(${explainedCodes}::text[]) THEN ': ' || w.reason ELSE '' END AS detail
    FROM before b, written w JOIN databases d ON d.id = w.database_id
   WHERE b.ended_at IS NULL AND w.status IN ('failed', 'deadline')`;

type ProgressColumns = {
  /** The status with which the operation ends. Null if it continues. */
  readonly status: DatabaseOperation['status'] | null;
  readonly code: DatabaseOperation['code'];
  readonly parameters?: DatabaseOperation['parameters'] | undefined;
  readonly step: OperationStep;
  readonly recheckMs: number;
  readonly hasFailed: boolean;
};

function toProgressColumns(progress: OperationProgress): ProgressColumns {
  switch (progress.kind) {
    case 'open': {
      const { step, recheckMs, hasFailed } = progress;
      return { status: null, code: null, step, recheckMs, hasFailed };
    }
    case 'overdue': {
      const { recheckMs } = progress;
      return { status: 'deadline', code: 'deadline', step: 'ended', recheckMs, hasFailed: false };
    }
    case 'settled': {
      const { status, code = status, parameters } = progress;
      return { status, code, parameters, step: 'ended', recheckMs: 0, hasFailed: false };
    }
    default:
      return unreachable(progress);
  }
}
