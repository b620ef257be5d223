/**
 * Leases a database to one worker for a short time, with its next operation: the oldest one that
 * isn't settled. First settles the operations that need no further step. Leases use PostgreSQL's
 * clock.
 */
import { splitIdentifier } from '@windlass/base';
import { toResourceKey } from '@windlass/database-model';
import type { Postgres } from '@windlass/postgres';
import { type Model, type Queryable, queryOne } from '@windlass/postgres/sql';
import type { DatabaseLease, DatabaseOperation, LeaseOutcome } from './contract.ts';
import { listUnsettled } from './open-operation.ts';
import {
  type DatabaseRow,
  databaseColumns,
  type OperationRow,
  operationColumns,
  toDatabaseRecord,
  toOperationRecord,
  waitMax,
  wasCreated,
  withDatabase,
} from './records.ts';

export function leaseDatabase(
  { prisma }: Postgres,
  key: string,
  leaseMs: number,
): Promise<LeaseOutcome> {
  const { name, namespace } = splitIdentifier(key);
  return prisma.$transaction(async (client) => {
    type Row = DatabaseRow & Pick<Model.Database, 'leases'> & Pick<DatabaseLease, 'wasCreated'>;
    const row = await queryOne<Row>(client, leaseStatement, name, namespace, leaseMs);
    if (row === null) {
      type Left = { readonly namespace: string; readonly delayMs: number | null };
      const found = await client.$queryRawUnsafe<Left[]>(leftStatement, name, namespace);
      const [left] = found;
      if (left === undefined) return { kind: 'unknown' };
      const keys = found.map((each) => toResourceKey({ name, namespace: each.namespace }));
      if (keys.length > 1) return { kind: 'ambiguous', keys };
      return { kind: 'busy', delayMs: Math.max(0, Math.ceil(left.delayMs ?? 0)) };
    }
    const operation = await nextOperation(client, row.id);
    const database = toDatabaseRecord(row);
    const lease = { token: String(row.leases), database, operation, wasCreated: row.wasCreated };
    return { kind: 'leased', lease };
  });
}

async function nextOperation(
  client: Queryable,
  databaseId: string,
): Promise<DatabaseOperation | null> {
  await client.$executeRawUnsafe(finishEarlyStatement, databaseId);
  const [oldest] = await listUnsettled(client, databaseId);
  if (oldest?.status !== 'queued') return oldest ?? null;
  // Returns the row, because a caller may have cancelled it in between.
  const row = await client.databaseOperation.update({
    where: { id: oldest.id },
    data: { status: 'running', step: 'starting' },
    include: withDatabase,
  });
  return toOperationRecord(row);
}

export async function renewLease(
  { prisma }: Postgres,
  { database, token }: DatabaseLease,
  leaseMs: number,
): Promise<boolean> {
  return (await prisma.$executeRawUnsafe(renewStatement, database.id, token, leaseMs)) > 0;
}

export async function setDeadlineClock(
  { prisma }: Postgres,
  { database, operation, token }: DatabaseLease,
  isRunning: boolean,
): Promise<DatabaseOperation | null> {
  const values = [operation?.id, database.id, token, isRunning];
  const row = await queryOne<OperationRow>(prisma, clockStatement, ...values);
  return row === null ? null : toOperationRecord(row);
}

const hasKey = 'resource_name = $1 AND ($2::text IS NULL OR namespace = $2)';

const leaseStatement = `
UPDATE databases d
   SET leases = leases + 1, leased_until = clock_timestamp() + $3 * interval '1 millisecond'
 WHERE ${hasKey} AND (leased_until IS NULL OR leased_until <= clock_timestamp())
   AND (SELECT count(*) FROM databases WHERE ${hasKey}) = 1
RETURNING ${databaseColumns}, d.leases, ${wasCreated} AS "wasCreated"`;

const leftStatement = `
SELECT namespace,
       (extract(epoch FROM leased_until - clock_timestamp()) * 1000)::double precision AS "delayMs"
  FROM databases
 WHERE ${hasKey}`;

const renewStatement = `
UPDATE databases SET leased_until = clock_timestamp() + $3 * interval '1 millisecond'
 WHERE id = $1 AND leases = $2 AND leased_until IS NOT NULL`;

/**
 * Settles queued operations that were cancelled or have waited for too long. A deletion doesn't
 * wait for the creation of the database or for overdue operations, so those are settled too.
 */
const finishEarlyStatement = `
WITH open AS MATERIALIZED (
  SELECT o.*, o.type IN ('create', 'recreate') AS creates,
         row_number() OVER (ORDER BY o.id) AS place,
         bool_or(o.type = 'delete' AND NOT o.cancelled)
           OVER (ORDER BY o.id ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING) AS deletion_follows
    FROM database_operations o
   WHERE o.database_id = $1 AND NOT o.settled
), cleared AS (
  UPDATE database_operations o
     SET settled = true, step = 'ended', ended_at = coalesce(o.ended_at, now()),
         status = CASE WHEN o.ended_at IS NOT NULL THEN o.status
                       WHEN o.cancelled OR open.creates THEN 'cancelled' ELSE 'deadline' END,
         reason = CASE WHEN o.ended_at IS NOT NULL THEN o.reason
                       WHEN open.creates THEN 'The database is deleted instead.'
                       WHEN o.cancelled THEN 'The operation was cancelled before it started.'
                       ELSE 'It waited behind another operation for 24 hours.' END
    FROM open
   WHERE o.id = open.id
     AND ((open.deletion_follows AND (open.ended_at IS NOT NULL OR open.creates))
          OR (open.status = 'queued' AND open.place > 1 AND (open.cancelled OR open.created_at + ${waitMax} < now())))
  RETURNING o.*
)
INSERT INTO activity (kind, user_id, namespace, identifier, request_id, type, data)
SELECT 'database', d.user_id, d.namespace, d.name, c.id, 'operation.changed',
       jsonb_build_object('operation', c.type, 'status', c.status, 'reason', c.reason)
  FROM cleared c JOIN databases d ON d.id = c.database_id
 WHERE c.ended_at = now()`;

/**
 * While the clock is stopped, `started_at` is null, and the remaining time is stored as a deadline
 * after the creation. After waitMax, the clock always runs, so that every operation finishes.
 */
const clockStatement = `
WITH o AS (
  UPDATE database_operations
     SET started_at = CASE WHEN $4 THEN coalesce(started_at, now()) END,
         deadline = CASE WHEN $4 = (started_at IS NOT NULL) THEN deadline
                         WHEN $4 THEN now() + (deadline - created_at)
                         ELSE created_at + (deadline - now()) END
   WHERE id = $1 AND ended_at IS NULL AND ($4 OR created_at + ${waitMax} > now())
     AND EXISTS (SELECT FROM databases WHERE id = $2 AND leases = $3)
  RETURNING *
)
SELECT ${operationColumns} FROM o JOIN databases d ON d.id = o.database_id`;
