/**
 * Marks an operation as cancelled, unless the operator has started it. The worker then stops it.
 */
import { isUuid, newUuid } from '@windlass/base';
import type { Actor, Postgres, Scope } from '@windlass/postgres';
import { inScope } from '@windlass/postgres/sql';
import type { CancelOutcome } from './contract.ts';
import { getOperation } from './read-databases.ts';
import { type OperationRow, operationColumns, toOperationRecord } from './records.ts';

/** @throws `not-found`; `conflict` if the operator has started it, or it has finished */
export async function cancelOperation(
  postgres: Postgres,
  scope: Scope,
  id: string,
  { userId, role, remoteAddress }: Actor,
): Promise<CancelOutcome> {
  if (!isUuid(id)) return { kind: 'not-found' };
  const [row] = await postgres.prisma.$queryRaw<OperationRow[]>`
    WITH o AS (
      UPDATE database_operations o SET cancelled = true, recheck_at = now()
        FROM databases d
       WHERE o.id = ${id} AND d.id = o.database_id AND ${inScope('d', scope)}
         AND (o.step = 'queued' OR (o.step IN ('starting', 'pending') AND o.type <> 'delete'))
      RETURNING o.*
    ), d AS MATERIALIZED (
      SELECT d.* FROM databases d JOIN o ON o.database_id = d.id
    ), wakes AS (
      INSERT INTO outbox (id, kind, identifier, request_id, revision)
      SELECT ${newUuid()}::uuid, 'database', resource_name, ${id}, 0 FROM d
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, remote_address)
      SELECT ${userId}, ${role}, 'operation.cancel', name, namespace, 'accepted', ${remoteAddress}
        FROM d
    )
    SELECT ${operationColumns} FROM o JOIN d ON d.id = o.database_id`;
  if (row !== undefined) return { kind: 'accepted', operation: toOperationRecord(row) };
  const operation = await getOperation(postgres, scope, id);
  return operation === null ? { kind: 'not-found' } : { kind: 'too-late', operation };
}
