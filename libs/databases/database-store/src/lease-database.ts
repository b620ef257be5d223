/**
 * Leases a database to one worker for a short time, with its next operation: the oldest one that
 * isn't settled. First settles the operations that need no further step. Leases use PostgreSQL's
 * clock.
 */

import { parseResourceKey, planSkips } from '@windlass/database-model';
import type { Evidence } from '@windlass/database-model/planner';
import type { Postgres } from '@windlass/postgres';
import {
  type Model,
  type Queryable,
  sql,
  toInterval,
  toSanitizedJson,
} from '@windlass/postgres/sql';
import type { DatabaseLease, DatabaseOperation, DatabaseRecord, LeaseOutcome } from './contract.ts';
import { listUnsettled } from './open-operation.ts';
import { settleOperations } from './record-and-release.ts';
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

/**
 * The transaction locks the database's row first, and keeps the lock while it changes operations.
 * So it takes turns with other workers, and with the API, which locks the same row to add or cancel
 * an operation. The row lock ends with the transaction, and the lease lasts beyond it. Each lease
 * increases `leases`, which is its fencing token.
 *
 * If another worker holds the lease, this only requests another check. That worker needs the row
 * lock to release its lease, so `recordAndRelease` is certain to see the request.
 *
 * @param key the result of `toResourceKey`
 */
export function leaseDatabase(
  { prisma }: Postgres,
  key: string,
  leaseMs: number,
): Promise<LeaseOutcome> {
  return prisma.$transaction(async (client) => {
    const [found] = await client.$queryRaw<{ id: string; isLeased: boolean | null }[]>`
      SELECT id, leased_until > clock_timestamp() AS "isLeased" FROM databases
       WHERE ${hasKey(key)} FOR NO KEY UPDATE`;
    if (found === undefined) return { kind: 'unknown' };
    if (found.isLeased) {
      await requestChecks({ prisma: client }, [found.id]);
      return { kind: 'busy' };
    }
    type Row = DatabaseRow & Pick<Model.Database, 'leases'> & Pick<DatabaseLease, 'wasCreated'>;
    const [row] = await client.$queryRaw<[Row]>`
      UPDATE databases d
         SET leases = leases + 1, leased_until = clock_timestamp() + ${toInterval(leaseMs)},
             check_at = NULL
       WHERE id = ${found.id}
      RETURNING ${databaseColumns}, d.leases, ${wasCreated} AS "wasCreated"`;
    const { leases, wasCreated: hasData, ...columns } = row;
    const database = toDatabaseRecord(columns);
    const next = await startNextOperation(client, database);
    const lease = { token: String(leases), database, ...next, wasCreated: hasData };
    return { kind: 'leased', lease };
  });
}

/** Makes a check of these databases due, unless one is already requested or postponed. */
export async function requestChecks(
  { prisma }: { readonly prisma: Queryable },
  ids: readonly string[],
): Promise<void> {
  // Skips locked rows: whoever holds the lock is already checking or changing that database. Two
  // calls that waited for each other's rows could deadlock.
  await prisma.$executeRaw`
    UPDATE databases SET check_at = now()
     WHERE id IN (SELECT id FROM databases WHERE id = ANY(${ids}::uuid[]) AND check_at IS NULL
                     FOR NO KEY UPDATE SKIP LOCKED)`;
}

/** Delays the next check of a database, and requests one. */
export async function postpone({ prisma }: Postgres, key: string, delayMs: number): Promise<void> {
  await prisma.$executeRaw`
    UPDATE databases SET check_at = now() + ${toInterval(delayMs)} WHERE ${hasKey(key)}`;
}

function hasKey(key: string) {
  const { name, namespace } = parseResourceKey(key);
  return sql`resource_name = ${name} AND namespace = ${namespace}`;
}

/** Returns the operation that the worker continues or starts, and those that wait behind it. */
async function startNextOperation(
  client: Queryable,
  database: DatabaseRecord,
): Promise<Pick<DatabaseLease, 'operation' | 'later'>> {
  const queue = await listUnsettled(client, database.id);
  const skipped = planSkips(queue, database.spec, Date.now());
  await settleOperations(client, skipped);
  const [oldest = null, ...later] = queue.filter(
    (each) => !skipped.some(({ id }) => id === each.id),
  );
  if (oldest?.status !== 'queued') return { operation: oldest, later };
  const row = await client.databaseOperation.update({
    where: { id: oldest.id },
    data: { status: 'running', step: 'starting' },
    include: withDatabase,
  });
  return { operation: toOperationRecord(row), later };
}

/**
 * Extends the lease right before a write to the cluster. False if the lease is lost.
 *
 * @param evidence is saved now, because the write may delete what it was read from
 */
export async function renewLease(
  { prisma }: Postgres,
  { database, operation, token }: DatabaseLease,
  leaseMs: number,
  { archiveMark, lastStep }: Evidence = {},
): Promise<boolean> {
  const markJson = archiveMark === undefined ? null : toSanitizedJson(archiveMark);
  const stepJson = lastStep === undefined ? null : toSanitizedJson(lastStep);
  const count = await prisma.$executeRaw`
    WITH renewed AS (
      UPDATE databases
         SET leased_until = clock_timestamp() + ${toInterval(leaseMs)},
             archive_mark = coalesce(${markJson}::jsonb, archive_mark)
       WHERE id = ${database.id} AND leases = ${token} AND leased_until IS NOT NULL
      RETURNING id
    ), saved AS (
      UPDATE database_operations SET last_step = ${stepJson}::jsonb
       WHERE id = ${operation?.id ?? null} AND ${stepJson}::jsonb IS NOT NULL
         AND EXISTS (SELECT FROM renewed)
    )
    SELECT id FROM renewed`;
  return count > 0;
}

/**
 * Starts or stops the deadline clock of the leased operation, which only runs while the cluster is
 * reachable. Returns the operation with its new deadline; null if nothing was written.
 *
 * While the clock is stopped, `started_at` is null, and `deadline - created_at` is the remaining
 * time. Starting the clock adds that time to now. After `waitMax`, the clock can't be stopped any
 * more, so that every operation finishes. The statement only locks the operation, and reads the
 * lease's token from its snapshot.
 */
export async function setDeadlineClock(
  { prisma }: Postgres,
  { database, operation, token }: DatabaseLease,
  isRunning: boolean,
): Promise<DatabaseOperation | null> {
  const [row] = await prisma.$queryRaw<OperationRow[]>`
    WITH o AS (
      UPDATE database_operations
         SET started_at = CASE WHEN ${isRunning} THEN coalesce(started_at, now()) END,
             deadline = CASE WHEN ${isRunning} = (started_at IS NOT NULL) THEN deadline
                             WHEN ${isRunning} THEN now() + (deadline - created_at)
                             ELSE created_at + (deadline - now()) END
       WHERE id = ${operation?.id ?? null} AND ended_at IS NULL
         AND (${isRunning} OR created_at + ${waitMax} > now())
         AND EXISTS (SELECT FROM databases WHERE id = ${database.id} AND leases = ${token})
      RETURNING *
    )
    SELECT ${operationColumns} FROM o JOIN databases d ON d.id = o.database_id`;
  return row === undefined ? null : toOperationRecord(row);
}
