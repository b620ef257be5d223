/** Deletes old rows in limited batches, so that a statement never locks or writes many rows. */

import type { Postgres } from '@windlass/postgres';
import { type Sql, sql, toInterval } from '@windlass/postgres/sql';

/** Rows per statement. Each statement takes about 20 ms. */
export const batchRows = 2_000;
/** Statements per call, so that a call only takes seconds. The next call continues. */
const batchesMax = 50;

/** The size of the whole database, with its indexes, but without the write-ahead log. */
export async function measureSizeBytes({ prisma }: Postgres): Promise<number> {
  const [{ bytes }] = await prisma.$queryRaw<[{ bytes: number }]>`
    SELECT pg_database_size(current_database())::float8 AS bytes`;
  return bytes;
}

/** Of all processes that call this, one gets true in each period. */
export async function claimPruning({ prisma }: Postgres, periodMs: number): Promise<boolean> {
  // A time that is far in the future comes from a wrong clock.
  const period = toInterval(periodMs);
  const count = await prisma.$executeRaw`
    UPDATE activity_horizon SET pruned_at = now()
     WHERE pruned_at NOT BETWEEN now() - ${period} AND now() + ${period}`;
  return count > 0;
}

/** Deletes activity that is older than `ageMs`. Returns the number of rows. */
export function prune(postgres: Postgres, ageMs: number): Promise<number> {
  return deleteInBatches(postgres, pruneActivity(ageMs));
}

/** Deletes the audit entries whose period has ended. The migrations set that period. */
export function pruneAudit(postgres: Postgres): Promise<number> {
  const statement = sql`
    WITH expired AS (
      DELETE FROM audit_log WHERE id = ANY(ARRAY(
        SELECT id FROM audit_log WHERE at < now() - audit_retention() ORDER BY at LIMIT ${batchRows}))
      RETURNING id
    )
    SELECT count(*)::int AS deleted FROM expired`;
  return deleteInBatches(postgres, statement);
}

/** Repeats a statement that returns `deleted`, as long as its batches are full. Returns the sum. */
export async function deleteInBatches(
  { prisma }: Postgres,
  statement: Sql,
  batchSize = batchRows,
): Promise<number> {
  let total = 0;
  for (let batch = 0; batch < batchesMax; batch += 1) {
    const [{ deleted }] = await prisma.$queryRaw<[{ deleted: number }]>(statement);
    total += deleted;
    if (deleted < batchSize) break;
  }
  return total;
}

/**
 * Deletes one batch, and moves the horizon in the same statement. So a reader either sees the rows
 * or learns of the gap.
 *
 * `oldest` has the first rows of the feed, and `deleted` deletes those that are old enough.
 * `newest` finds the last deleted row, and `moved` makes it the horizon. The horizon only moves
 * forward, even if two workers prune at the same time. The exception is a horizon in the future,
 * which comes from the server where a dump was made.
 */
const pruneActivity = (ageMs: number) => sql`
WITH oldest AS MATERIALIZED (
  SELECT txid, id, at FROM activity ORDER BY txid, id LIMIT ${batchRows}
), deleted AS (
  DELETE FROM activity a USING oldest
   WHERE a.txid = oldest.txid AND a.id = oldest.id
     AND oldest.at < now() - ${toInterval(ageMs)}
  RETURNING a.txid, a.id
), newest AS (
  SELECT txid, id FROM deleted ORDER BY txid DESC, id DESC LIMIT 1
), moved AS (
  UPDATE activity_horizon h SET txid = n.txid, id = n.id
    FROM newest n
   WHERE (h.txid, h.id) < (n.txid, n.id)
      OR h.txid >= pg_snapshot_xmax(pg_current_snapshot())
)
SELECT count(*)::int AS deleted FROM deleted`;
