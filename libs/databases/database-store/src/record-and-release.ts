/** Records the result of a worker's check, and releases its lease of the database. */
import { required } from '@windlass/base';
import { storageBytes } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { queryOne, toSanitizedJson, truncateMessage } from '@windlass/postgres/sql';
import type { DatabaseLease, DatabaseUpdate, OperationProgress } from './contract.ts';

/** @returns null if the lease is lost */
export function recordAndRelease(
  { prisma }: Postgres,
  lease: DatabaseLease,
  update: DatabaseUpdate,
): Promise<{ readonly canStartNext: boolean } | null> {
  return prisma.$transaction(async (client) => {
    const { database, operation, token } = lease;
    const spec = update.spec ?? database.spec;
    const { health, healthReason: reason, healthMessage: message } = database;
    const reading = update.reading ?? { health, reason, message, resourceVersion: null };
    const restore = findRestoreOutcome(lease, update);
    if (restore !== null) await client.$executeRawUnsafe(restore.statement, ...restore.values);
    const held = await client.$queryRawUnsafe<unknown[]>(
      readingStatement,
      database.id,
      token,
      update.operator,
      toSanitizedJson(spec),
      update.status,
      reading.health,
      reading.reason,
      truncateMessage(reading.message),
      reading.resourceVersion,
      update.reading?.archiving?.store ?? null,
      update.reading?.archiving?.failsSince ?? null,
      update.isUnadopted ?? false,
    );
    if (held.length === 0) return null;
    if (operation !== null && update.operation !== null) {
      await client.$executeRawUnsafe(
        progressStatement,
        ...progressValues(operation.id, update.operation),
      );
    }
    const bytes = update.status === 'gone' ? 0 : storageBytes(spec);
    const queue = await queryOne<{ more: boolean }>(client, queueStatement, database.id, bytes);
    return { canStartNext: required(queue, 'a leased database').more };
  });
}

/** What a restore that has just ended shows about the backups of its source. Null: nothing. */
function findRestoreOutcome({ database, operation }: DatabaseLease, update: DatabaseUpdate) {
  const { config, memory, restoredFrom, storage } = update.spec ?? database.spec;
  const { backupId, databaseId, time } = restoredFrom ?? {};
  const progress = update.operation;
  if (operation?.type !== 'create' || progress?.kind !== 'settled' || !databaseId) return null;
  // An earlier state proves nothing about the latest, and a time can fail although all is well.
  const isLatest = time === undefined && backupId === undefined;
  if (progress.status === 'done')
    return { statement: restoredStatement, values: [databaseId, isLatest] };
  const hasStarted = operation.step === 'pending' || operation.step === 'progressing';
  if (progress.status !== 'failed' || !isLatest || !hasStarted) return null;
  const settings = toSanitizedJson({ config, memory, storage });
  const values = [databaseId, truncateMessage(progress.reason), settings];
  return { statement: notRestoredStatement, values };
}

function progressValues(id: string, progress: OperationProgress): readonly unknown[] {
  const { kind } = progress;
  const values = { step: 'ended', status: null, recheckMs: 0, hasFailed: false, ...progress };
  return [
    id,
    kind === 'overdue' ? 'deadline' : values.status,
    values.step,
    truncateMessage(progress.reason),
    kind === 'settled',
    values.recheckMs,
    values.hasFailed,
  ];
}

const restoredStatement = `
UPDATE databases
   SET last_restored_at = now(), restore_failed_at = CASE WHEN NOT $2 THEN restore_failed_at END
 WHERE id = $1`;

/** A copy with other settings than its source may have failed because of them. */
const notRestoredStatement = `
UPDATE databases SET restore_failed_at = now(), restore_failure = $2
 WHERE id = $1 AND spec @> $3::jsonb`;

const readingStatement = `
WITH before AS MATERIALIZED (
  SELECT * FROM databases WHERE id = $1 AND leases = $2 FOR NO KEY UPDATE
), written AS (
  UPDATE databases d
     SET operator = $3, spec = $4::jsonb, status = $5, health = $6, health_reason = $7,
         health_message = $8, resource_version = coalesce($9::numeric(20, 0), b.resource_version),
         read_at = CASE WHEN $9 IS NULL THEN b.read_at ELSE now() END,
         backup_store = CASE WHEN $9 IS NULL THEN b.backup_store ELSE $10 END,
         archiving_fails_since = CASE WHEN $9 IS NULL THEN b.archiving_fails_since ELSE $11 END,
         restore_failed_at = CASE WHEN NOT $4::jsonb @> '{"backupsDeclined": true}'
                                  THEN b.restore_failed_at END,
         leased_until = NULL,
         resource_name = CASE WHEN $12 THEN d.id::text ELSE d.resource_name END,
         version = d.version + CASE WHEN c.changed THEN 1 ELSE 0 END,
         updated_at = CASE WHEN c.changed THEN now() ELSE d.updated_at END
    FROM before b,
         LATERAL (SELECT (b.operator, b.spec, b.status, b.health, b.health_reason, b.health_message)
                         IS DISTINCT FROM ($3, $4::jsonb, $5, $6, $7, $8) AS changed) c
   WHERE d.id = b.id
  RETURNING d.*, c.changed
), announced AS (
  INSERT INTO activity (kind, user_id, namespace, identifier, type, data)
  SELECT 'database', user_id, namespace, name, 'database.changed',
         jsonb_build_object('status', status, 'health', health, 'reason', health_reason)
    FROM written WHERE changed
)
SELECT id FROM written`;

/** Keeps the status and reason of an operation that users already see as finished. */
const progressStatement = `
WITH before AS MATERIALIZED (
  SELECT * FROM database_operations WHERE id = $1
), written AS (
  UPDATE database_operations o
     SET status = CASE WHEN b.ended_at IS NULL THEN coalesce($2, b.status) ELSE b.status END,
         reason = CASE WHEN b.ended_at IS NULL THEN $4 ELSE b.reason END,
         ended_at = CASE WHEN $2::text IS NULL THEN b.ended_at ELSE coalesce(b.ended_at, now()) END,
         step = CASE WHEN b.ended_at IS NULL THEN $3 ELSE b.step END,
         settled = $5, failures = b.failures + CASE WHEN $7 THEN 1 ELSE 0 END,
         next_look_at = now() + $6 * interval '1 millisecond'
    FROM before b
   WHERE o.id = b.id
  RETURNING o.*, (b.status, b.step) IS DISTINCT FROM (o.status, o.step) AS changed
)
INSERT INTO activity (kind, user_id, namespace, identifier, request_id, type, data)
SELECT 'database', d.user_id, d.namespace, d.name, w.id, 'operation.changed',
       jsonb_build_object('operation', w.type, 'status', w.status, 'step', w.step,
                          'reason', w.reason)
  FROM written w JOIN databases d ON d.id = w.database_id
 WHERE w.changed`;

/**
 * `more`: a queued operation can start. When all operations are settled, only the storage that the
 * database has counts for the quota.
 */
const queueStatement = `
WITH open AS MATERIALIZED (
  SELECT bool_or(status = 'queued') AS queued, bool_or(status <> 'queued') AS working
    FROM database_operations
   WHERE database_id = $1 AND NOT settled
), released AS (
  UPDATE databases SET storage_bytes = $2
   WHERE id = $1 AND storage_bytes <> $2 AND (SELECT queued IS NULL FROM open)
)
SELECT coalesce(queued AND NOT working, false) AS more FROM open`;
