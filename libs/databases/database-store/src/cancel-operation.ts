/** Marks an operation as cancelled, if `canCancel` allows it. The worker then stops it. */
import { canCancel } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import type { Actor, Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import type { CancelOutcome } from './contract.ts';
import { getOperation, getOperationById } from './read-databases.ts';
import { type OperationRow, operationColumns, toOperationRecord } from './records.ts';

/**
 * Locks the database before its operation, as workers do, so no step is recorded in between. Also
 * requests a check, so that a worker acts on the cancellation soon.
 */
export async function cancelOperation(
  postgres: Postgres,
  scope: Scope,
  id: string,
  { userId, role, remoteAddress, pipeline }: Actor,
): Promise<CancelOutcome> {
  const found = await getOperation(postgres, scope, id);
  if (found === null) return { kind: 'not-found' };
  return postgres.prisma.$transaction(async (client) => {
    const locked = await client.$executeRaw`
      UPDATE databases d SET check_at = least(check_at, now())
       WHERE id = ${found.databaseId} AND ${inScope('d', scope)}`;
    if (locked === 0) return { kind: 'not-found' };
    const operation = await getOperationById(client, id);
    if (operation.isSettled || !canCancel(operation, Date.now()))
      return { kind: 'too-late', operation };
    const [row] = await client.$queryRaw<[OperationRow]>`
      WITH o AS (
        UPDATE database_operations SET cancelled = true WHERE id = ${id} RETURNING *
      ), audited AS (
        INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address, detail)
        SELECT ${userId}, ${role}, 'operation.cancel', name, namespace, 'accepted', ${remoteAddress},
               ${pipeline ?? null}
          FROM databases WHERE id = ${found.databaseId}
      )
      SELECT ${operationColumns} FROM o JOIN databases d ON d.id = o.database_id`;
    return { kind: 'accepted', operation: toOperationRecord(row), database: row.database };
  });
}
