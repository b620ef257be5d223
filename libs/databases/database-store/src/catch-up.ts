/**
 * Updates the records of a database whose resource is newer, because PostgreSQL has lost
 * operations. Supersedes the operations that would undo the lost ones, and records the last lost
 * one, so that the resource's annotation matches a record.
 */
import type { DatabaseSpec, OperationMark } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { catchUpActions, toSanitizedJson } from '@windlass/postgres/sql';
import type { DatabaseLease } from './contract.ts';

/** @returns false if the lease is lost */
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
  const values = [database.id, token, id, type, toSanitizedJson(spec), change];
  return (await prisma.$executeRawUnsafe(catchUpStatement, ...values)) > 0;
}

/** Users' operations with a later ID were accepted after the restore, and still run. */
const catchUpStatement = `
WITH d AS (
  UPDATE databases
     SET spec = $5::jsonb, status = 'present', version = version + 1, updated_at = now()
   WHERE id = $1 AND leases = $2
  RETURNING *
), superseded AS (
  UPDATE database_operations o
     SET settled = true, step = 'ended', ended_at = coalesce(o.ended_at, now()),
         status = CASE WHEN o.ended_at IS NULL THEN 'superseded' ELSE o.status END,
         reason = 'Windlass was restored from a backup, and the cluster has a later operation.'
   WHERE o.database_id = $1 AND NOT o.settled AND (o.id < $3 OR (o.origin = 'drift' AND o.id > $3))
     AND EXISTS (SELECT FROM d)
  RETURNING o.*
), found AS (
  INSERT INTO database_operations
         (id, database_id, type, change, status, step, reason, settled, created_by, deadline,
          ended_at, next_look_at)
  SELECT $3, d.id, $4, $6::jsonb, 'done', 'ended',
         'Windlass was restored from a backup. These changes were found in the cluster, and kept.',
         true, 'windlass', now(), now(), now()
    FROM d
      ON CONFLICT (id) DO NOTHING
), audited AS (
  INSERT INTO audit_log (user_id, role, action, target, namespace, outcome)
  SELECT 'windlass', 'admin', '${catchUpActions.database}', name, namespace,
         'the cluster had operation ' || $3::uuid || ', which the records had lost'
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
