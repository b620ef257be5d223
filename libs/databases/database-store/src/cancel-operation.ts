/**
 * Marks an operation as cancelled, unless the operator has started it. The worker then stops it.
 */
import { isUuid } from '@windlass/base';
import type { Actor, Postgres, Scope } from '@windlass/postgres';
import { inScope } from '@windlass/postgres/sql';
import type { CancelOutcome } from './contract.ts';
import { getOperation } from './read-databases.ts';
import { type OperationRow, operationColumns, toOperationRecord } from './records.ts';

/**
 * `d` locks the database and requests a check, so that a worker acts on the cancellation soon. `o`
 * reads the row of `d`, so the database is locked before its operation, as workers do. If a worker
 * has advanced the operation in the meantime, PostgreSQL checks the step on the new row. A deletion
 * can only be cancelled while it is queued, because it doesn't wait for the operator.
 *
 * @returns `too-late` if the operator has started the operation, or the operation has finished
 */
export async function cancelOperation(
  postgres: Postgres,
  scope: Scope,
  id: string,
  { userId, role, remoteAddress, pipeline }: Actor,
): Promise<CancelOutcome> {
  if (!isUuid(id)) return { kind: 'not-found' };
  const [row] = await postgres.prisma.$queryRaw<OperationRow[]>`
    WITH d AS (
      UPDATE databases d SET check_at = least(d.check_at, now())
       WHERE d.id = (SELECT database_id FROM database_operations WHERE id = ${id} AND NOT settled)
         AND ${inScope('d', scope)}
      RETURNING d.*
    ), o AS (
      UPDATE database_operations o SET cancelled = true
        FROM d
       WHERE o.id = ${id} AND o.database_id = d.id
         AND (o.step = 'queued' OR (o.step IN ('starting', 'pending') AND o.type <> 'delete'))
      RETURNING o.*
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address, detail)
      SELECT ${userId}, ${role}, 'operation.cancel', name, namespace, 'accepted', ${remoteAddress},
             ${pipeline ?? null}
        FROM d, o
    )
    SELECT ${operationColumns} FROM o JOIN d ON d.id = o.database_id`;
  if (row !== undefined) {
    return { kind: 'accepted', operation: toOperationRecord(row), database: row.database };
  }
  const operation = await getOperation(postgres, scope, id);
  return operation === null ? { kind: 'not-found' } : { kind: 'too-late', operation };
}
