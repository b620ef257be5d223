/** Turns operations into methods of a store, which throw `unavailable` for transient errors. */
import type { Postgres } from './connect.ts';
import { convertError } from './errors.ts';
import { type Queryable, retryRaces } from './query.ts';

type Method<Arguments extends readonly unknown[], Value> = (...values: Arguments) => Promise<Value>;

/** Binds an operation to the pool, and converts its errors. */
export function createBinder(postgres: Postgres) {
  return <Arguments extends readonly unknown[], Value>(
    operation: (postgres: Postgres, ...values: Arguments) => Promise<Value>,
  ) => withErrorConversion((...values: Arguments) => operation(postgres, ...values));
}

/** For an operation that already has its pool. */
export function withErrorConversion<Arguments extends readonly unknown[], Value>(
  operation: Method<Arguments, Value>,
): Method<Arguments, Value> {
  return async (...values) => {
    try {
      return await operation(...values);
    } catch (error) {
      throw convertError(error);
    }
  };
}

/**
 * Commits when `work` returns, and rolls back when it throws. If the transaction loses a race,
 * `work` runs again, so it must have no other side effects. All of its queries must use `tx`,
 * because the pool may have no second connection.
 */
export type RunTransaction = <Value>(
  work: (tx: Queryable) => Promise<Value>,
  options?: { readonly rollBack: boolean },
) => Promise<Value>;

export function createTransactionRunner({ prisma }: Postgres): RunTransaction {
  return (work, options) =>
    retryRaces(() =>
      prisma.$transaction(async (tx) => {
        if (!options?.rollBack) return work(tx);
        await tx.$executeRaw`SAVEPOINT dry_run`;
        const result = await work(tx);
        await tx.$executeRaw`ROLLBACK TO dry_run`;
        return result;
      }),
    ).catch((error: unknown) => {
      throw convertError(error);
    });
}
