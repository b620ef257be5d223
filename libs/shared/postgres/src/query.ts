/** Helpers for raw SQL and transactions. The store converts their errors later (bind.ts). */
import { assert } from '@windlass/base';
import { getSqlState } from './errors.ts';
import type { Prisma } from './generated/client.ts';

/** Prisma's client, or one of its transactions. */
export type Queryable = Prisma.TransactionClient;

/** The only row of a raw statement, or null. */
export async function queryOne<Row>(
  target: Queryable,
  text: string,
  ...values: readonly unknown[]
): Promise<Row | null> {
  const rows = await target.$queryRawUnsafe<Row[]>(text, ...values);
  assert(rows.length <= 1, 'the statement returns at most one row');
  return rows[0] ?? null;
}

/** Errors caused by another transaction. PostgreSQL has rolled back ours. */
const raceStates: ReadonlySet<string> = new Set(['23505', '40001', '40P01']);

/** After a lost race, the retry sees the winner's rows. More failures have another cause. */
const raceAttemptsMax = 4;

/**
 * Repeats the work if another transaction was faster: it took a unique key, or PostgreSQL resolved
 * a deadlock. The work must be one statement or one transaction.
 */
export async function retryRaces<Value>(work: () => Promise<Value>): Promise<Value> {
  for (let attempts = 1; ; attempts += 1) {
    try {
      return await work();
    } catch (error) {
      if (attempts === raceAttemptsMax || !raceStates.has(getSqlState(error) ?? '')) throw error;
    }
  }
}
