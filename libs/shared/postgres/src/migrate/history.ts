/** Reads from `_prisma_migrations` which migrations were applied to a database. */
import type pg from 'pg';

export type AppliedMigration = {
  readonly name: string;
  readonly checksum: string;
  /** False: it started but never finished, so an admin must check it. */
  readonly finished: boolean;
};

/** Sorted by name. Empty if the database doesn't have the table. */
export async function readHistory(pool: pg.Pool): Promise<readonly AppliedMigration[]> {
  const { rows: tables } = await pool.query<{ readonly present: boolean }>(
    `SELECT to_regclass('_prisma_migrations') IS NOT NULL AS present`,
  );
  if (tables[0]?.present !== true) return [];
  const { rows } = await pool.query<AppliedMigration>(
    `SELECT migration_name AS name, checksum, finished_at IS NOT NULL AS finished
       FROM _prisma_migrations
      WHERE rolled_back_at IS NULL
      ORDER BY migration_name`,
  );
  return rows;
}
