/** Helpers for raw SQL and transactions. The store converts their errors later (bind.ts). */
import { getSqlState } from './errors.ts';
import { Prisma } from './generated/client.ts';

/** Prisma's client, or one of its transactions. */
export type Queryable = Prisma.TransactionClient;

/** Parts of statements. In a template, a string is always a parameter, and never becomes SQL. */
export const { sql, raw, join, empty } = Prisma;
export type Sql = Prisma.Sql;

/** The name of a table in a statement. A union, so that no input can reach `raw`. */
export type Alias = 'a' | 'd' | 'l' | 'q' | 'r' | 's' | 'w';

/** SQL: a duration, to add to PostgreSQL's clock. */
export function toInterval(durationMs: number): Sql {
  return sql`(${durationMs}::float8 * interval '1 millisecond')`;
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
