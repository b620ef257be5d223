/**
 * Updates the records of a database whose resource is newer, because PostgreSQL has lost
 * operations. Supersedes the operations that would undo the lost ones, and records the last lost
 * one, so that the resource's annotation matches a record.
 */
import type { DatabaseSpec, OperationMark } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { catchUpActions, toSanitizedJson } from '@windlass/postgres/sql';
import type { DatabaseLease } from './contract.ts';

/**
 * Saves the spec that was read from a resource with a lost operation. The lease stays valid, but
 * its copy of the database is then outdated. False if the lease is lost.
 *
 * 1. `d` locks the database and saves the spec, if `leases` still has the worker's token.
 * 2. `superseded` settles the operations that are older than the lost one, and later repairs, which
 *    are based on the outdated spec. Users' operations with a later ID were accepted after the
 *    restore, and still run.
 * 3. `found` inserts the lost operation as done.
 * 4. `audited` and `announced` write the audit entry and the activity.
 *
 * All later steps depend on the row of `d`. So the database is locked before its operations, and
 * nothing is written without the lease. Steps 2 and 3 write different rows, in any order.
 */
export async function catchUp(
  { prisma }: Postgres,
  { database, token }: DatabaseLease,
  { id, type }: OperationMark,
  spec: DatabaseSpec,
): Promise<boolean> {
  const changed = Object.entries(spec).filter(
    ([field, value]) =>
      toSanitizedJson(value) !== toSanitizedJson(Reflect.get(database.spec, field)),
  );
  const change = toSanitizedJson(Object.fromEntries(changed));
  const count = await prisma.$executeRaw`
    WITH d AS (
      UPDATE databases
         SET spec = ${toSanitizedJson(spec)}::jsonb, status = 'present', version = version + 1,
             updated_at = now()
       WHERE id = ${database.id} AND leases = ${token}
      RETURNING *
    ), superseded AS (
      UPDATE database_operations o
         SET settled = true, step = 'ended', ended_at = coalesce(o.ended_at, now()),
             status = CASE WHEN o.ended_at IS NULL THEN 'superseded' ELSE o.status END,
             code = CASE WHEN o.ended_at IS NULL THEN 'superseded' ELSE o.code END,
             reason = 'Windlass was restored from a backup, and the cluster has a later operation.'
       WHERE o.database_id = ${database.id} AND NOT o.settled
         AND (o.id < ${id} OR (o.origin = 'drift' AND o.id > ${id}))
         AND EXISTS (SELECT FROM d)
      RETURNING o.*
    ), found AS (
      INSERT INTO database_operations
             (id, database_id, type, change, status, code, step, reason, settled, created_by,
              deadline, ended_at, recheck_at)
      SELECT ${id}, d.id, ${type}, ${change}::jsonb, 'done', 'done', 'ended',
             'Windlass was restored from a backup. These changes were found in the cluster, and kept.',
             true, 'windlass', now(), now(), now()
        FROM d
          ON CONFLICT (id) DO NOTHING
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome)
      SELECT 'windlass', 'admin', ${catchUpActions.database}, name, namespace,
             'the cluster had operation ' || ${id}::text || ', which the records had lost'
        FROM d
    ), announced AS (
      INSERT INTO activity (kind, user_id, namespace, identifier, request_id, type, data)
      SELECT 'database', d.user_id, d.namespace, d.name, e.id, 'operation.changed',
             jsonb_build_object('operation', e.type, 'status', e.status, 'reason', e.reason)
        FROM superseded e, d
      UNION ALL
      SELECT 'database', user_id, namespace, name, NULL, 'database.changed',
             jsonb_build_object('status', status, 'health', health, 'reason', health_reason)
        FROM d
    )
    SELECT id FROM d`;
  return count > 0;
}
