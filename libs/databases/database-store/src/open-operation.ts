/**
 * Adds an operation to a locked database. Also writes the outbox row that wakes a worker, audit,
 * activity, and the idempotency key if there is one.
 */
import { newUuid, newUuidAfter, required } from '@windlass/base';
import type { Actor } from '@windlass/postgres';
import { type Queryable, queryOne, toStrictJson } from '@windlass/postgres/sql';
import type {
  DatabaseOperation,
  DatabaseRecord,
  OperationOrigin,
  PlannedOperation,
} from './contract.ts';
import { type OperationRow, operationColumns, toOperationRecord, withDatabase } from './records.ts';

export type NewOperation = {
  readonly database: DatabaseRecord;
  readonly planned: PlannedOperation;
  readonly origin: OperationOrigin;
  readonly actor: Actor;
  readonly key: string | null;
  readonly payloadHash: string;
  readonly deadlineMs: number;
  readonly traceparent: string | null;
  /** ID of the last unsettled operation, if there is one. Operations run in the order of their IDs. */
  readonly after?: string | undefined;
  /**
   * Only for the reconciler. Nothing is added if the term is over, the database has changed since
   * it was read, or another operation is open.
   */
  readonly term?: string;
};

/** If the wake-up message gets lost, the sweeper finds a new operation after this time. */
const firstCheckMs = 5_000;

export async function openOperation(client: Queryable, operation: NewOperation) {
  return required(await addOperation(client, operation), 'the operation that was added');
}

/** Null if the term is over, or another operation is open. */
export async function addOperation(
  client: Queryable,
  { database, planned, origin, actor, ...more }: NewOperation,
): Promise<DatabaseOperation | null> {
  const row = await queryOne<OperationRow>(
    client,
    openStatement,
    more.after === undefined ? newUuid() : newUuidAfter(more.after),
    database.id,
    planned.type,
    toStrictJson(planned.change),
    planned.removesData ?? false,
    origin,
    more.traceparent,
    actor.userId,
    actor.role,
    actor.remoteAddress,
    more.deadlineMs,
    firstCheckMs,
    newUuid(),
    more.key,
    more.payloadHash,
    more.term ?? null,
    database.version,
  );
  return row === null ? null : toOperationRecord(row);
}

/** `locked` is empty while another transaction changes the database. A repair is then skipped. */
const openStatement = `
WITH led AS MATERIALIZED (
  SELECT term FROM reconciler_leadership WHERE term = $16::bigint FOR SHARE
), locked AS MATERIALIZED (
  SELECT version FROM databases WHERE id = $2::uuid FOR NO KEY UPDATE SKIP LOCKED
), o AS (
  INSERT INTO database_operations
         (id, database_id, type, change, removes_data, origin, traceparent, created_by, deadline,
          next_look_at)
  SELECT $1::uuid, $2::uuid, $3, $4::jsonb, $5, $6, $7, $8, now() + $11 * interval '1 millisecond',
         now() + $12 * interval '1 millisecond'
   WHERE $16::bigint IS NULL
      OR (EXISTS (SELECT FROM led)
          AND NOT EXISTS (SELECT FROM database_operations x
                           WHERE x.database_id = $2::uuid AND NOT x.settled)
          AND (SELECT version FROM locked) = $17)
  RETURNING *
), d AS MATERIALIZED (
  SELECT d.* FROM databases d JOIN o ON o.database_id = d.id
), keys AS (
  INSERT INTO idempotency_keys
         (user_id, key, kind, request_id, revision, operation, payload_hash)
  SELECT $8, $14, 'database', id, 0, $3, $15 FROM o WHERE $14::text IS NOT NULL
), wakes AS (
  INSERT INTO outbox (id, kind, identifier, request_id, revision, traceparent)
  SELECT $13::uuid, 'database', resource_name, $1, 0, $7 FROM d
), audited AS (
  INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address)
  SELECT $8, $9, 'database.' || $3, name, namespace, 'accepted', $10 FROM d
), announced AS (
  INSERT INTO activity (kind, user_id, namespace, identifier, request_id, type, data)
  SELECT 'database', user_id, namespace, name, $1, 'operation.changed',
         jsonb_build_object('operation', $3::text, 'status', 'queued', 'origin', $6::text)
    FROM d
)
SELECT ${operationColumns} FROM o JOIN d ON d.id = o.database_id`;

/** Operations of a database that aren't settled, oldest first. */
export async function listUnsettled(
  client: Queryable,
  databaseId: string,
): Promise<readonly DatabaseOperation[]> {
  const rows = await client.databaseOperation.findMany({
    where: { databaseId, settled: false },
    include: withDatabase,
    orderBy: { id: 'asc' },
  });
  return rows.map(toOperationRecord);
}
