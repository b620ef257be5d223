/**
 * Adds an operation to a locked database. Also requests a check of it, and writes audit, activity,
 * and the idempotency key if there is one.
 */

import { newUuid, newUuidAfter, required } from '@windlass/base';
import { computeDeadlineMs } from '@windlass/database-model';
import { type Queryable, toInterval, toStrictJson } from '@windlass/postgres/sql';
import type { Actor } from '@windlass/team-model';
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
  /** For a usual operation. A large restore gets more. */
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

export async function openOperation(
  client: Queryable,
  operation: NewOperation,
): Promise<DatabaseOperation> {
  return required(await addOperation(client, operation), 'the operation that was added');
}

/**
 * Adds the operation in one statement. A user's operation is always added, and the caller must hold
 * the database's lock. The reconciler passes its `term` instead, and holds no lock. It gets null if
 * the term is over, the database has changed or is locked, or another operation is open.
 *
 * 1. `led` checks the term, and locks its row for sharing. So no new term can begin before the
 *    commit.
 * 2. `locked` locks the database, and returns its current version. It returns no row while another
 *    transaction changes the database, and the repair is then skipped. Accepting a user's operation
 *    increases the version, so this also detects one that is too new for the statement's snapshot.
 * 3. `o` inserts the operation. Only a repair depends on steps 1 and 2. If two repairs race, the
 *    index `database_operations_drift_idx` rejects the second one.
 * 4. `d` requests a check of the database.
 *
 * `d` and `keys` read the row of `o`, and `audited` and `announced` read that of `d`. So without an
 * operation, nothing is written.
 */
export async function addOperation(
  client: Queryable,
  { database, planned, origin, actor, ...more }: NewOperation,
): Promise<DatabaseOperation | null> {
  const { after, key, payloadHash, traceparent, term = null } = more;
  const spec = { ...database.spec, ...planned.change };
  const deadlineMs = computeDeadlineMs(planned.type, spec, more.deadlineMs);
  const id = after === undefined ? newUuid() : newUuidAfter(after);
  const [row] = await client.$queryRaw<OperationRow[]>`
    WITH led AS MATERIALIZED (
      SELECT term FROM reconciler_leadership WHERE term = ${term}::bigint FOR SHARE
    ), locked AS MATERIALIZED (
      SELECT version FROM databases WHERE id = ${database.id}::uuid FOR NO KEY UPDATE SKIP LOCKED
    ), o AS (
      INSERT INTO database_operations
             (id, database_id, type, change, removes_data, origin, traceparent, created_by, deadline,
              recheck_at)
      SELECT ${id}::uuid, ${database.id}::uuid, ${planned.type},
             ${toStrictJson(planned.change)}::jsonb, ${planned.removesData ?? false}, ${origin},
             ${traceparent}, ${actor.userId}, now() + ${toInterval(deadlineMs)}, now()
       WHERE ${term}::bigint IS NULL
          OR (EXISTS (SELECT FROM led)
              AND NOT EXISTS (SELECT FROM database_operations x
                               WHERE x.database_id = ${database.id}::uuid AND NOT x.settled)
              AND (SELECT version FROM locked) = ${database.version})
      RETURNING *
    ), d AS (
      UPDATE databases d SET check_at = least(d.check_at, now()) FROM o WHERE d.id = o.database_id
      RETURNING d.*
    ), keys AS (
      INSERT INTO idempotency_keys
             (user_id, key, kind, request_id, revision, operation, payload_hash)
      SELECT ${actor.userId}, ${key}, 'database', id, 0, ${planned.type}, ${payloadHash} FROM o
       WHERE ${key}::text IS NOT NULL
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address, detail)
      SELECT ${actor.userId}, ${actor.role}, 'database.' || ${planned.type}, name, namespace,
             'accepted', ${actor.remoteAddress}, ${actor.pipeline ?? null} FROM d
    ), announced AS (
      INSERT INTO activity (kind, user_id, namespace, identifier, request_id, type, data)
      SELECT 'database', user_id, namespace, name, ${id}, 'operation.changed',
             jsonb_build_object('operation', ${planned.type}::text, 'status', 'queued', 'origin',
               ${origin}::text)
        FROM d
    )
    SELECT ${operationColumns} FROM o JOIN d ON d.id = o.database_id`;
  return row === undefined ? null : toOperationRecord(row);
}

/** Operations of a database that aren't settled: the one that has started, then the oldest. */
export async function listUnsettled(
  client: Queryable,
  databaseId: string,
): Promise<readonly DatabaseOperation[]> {
  const rows = await client.databaseOperation.findMany({
    where: { databaseId, settled: false },
    include: withDatabase,
    orderBy: { id: 'asc' },
  });
  return rows
    .map(toOperationRecord)
    .sort((a, b) => Number(a.status === 'queued') - Number(b.status === 'queued'));
}
