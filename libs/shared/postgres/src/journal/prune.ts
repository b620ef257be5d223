/** Deletes old rows in limited batches, so that a statement never locks or writes many rows. */
import type { Postgres } from '../connect.ts';
import { queryOne } from '../query.ts';
import type { Journal } from './contract.ts';

/** Rows per statement. Each statement takes about 20 ms. */
const batchRows = 2_000;
/** Statements per table and call, so that a call only takes seconds. The next call continues. */
const batchesMax = 50;

/** @returns the number of deleted rows */
export async function prune(
  { prisma }: Postgres,
  ages: Parameters<Journal['prune']>[0],
): Promise<number> {
  const pruneTable = async (statement: string, ageMs: number): Promise<number> => {
    let total = 0;
    for (let batch = 0; batch < batchesMax; batch += 1) {
      const row = await queryOne<{ readonly deleted: number }>(prisma, statement, ageMs, batchRows);
      const deleted = row?.deleted ?? 0;
      total += deleted;
      if (deleted < batchRows) break;
    }
    return total;
  };
  return (
    (await pruneTable(pruneOutboxStatement, ages.outboxMs)) +
    (await pruneTable(pruneActivityStatement, ages.activityMs))
  );
}

/** Only reads the oldest rows: the IDs sort by time. */
const pruneOutboxStatement = `
WITH oldest AS MATERIALIZED (
  SELECT id, sent_at FROM outbox ORDER BY id LIMIT $2
), deleted AS (
  DELETE FROM outbox o USING oldest
   WHERE o.id = oldest.id
     AND oldest.sent_at < now() - $1::double precision * interval '1 millisecond'
  RETURNING o.id
)
SELECT count(*)::int AS deleted FROM deleted`;

/** Moves the horizon in the same statement: a reader either sees the rows or learns of the gap. */
const pruneActivityStatement = `
WITH oldest AS MATERIALIZED (
  SELECT txid, id, at FROM activity ORDER BY txid, id LIMIT $2
), deleted AS (
  DELETE FROM activity a USING oldest
   WHERE a.txid = oldest.txid AND a.id = oldest.id
     AND oldest.at < now() - $1::double precision * interval '1 millisecond'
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
