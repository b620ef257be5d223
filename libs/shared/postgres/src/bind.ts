/** Turns operations into methods of a store, which throw `unavailable` for transient errors. */
import type { Postgres } from './connect.ts';
import { convertError } from './errors.ts';
import { type Queryable, retryRaces } from './query.ts';

type Method<Arguments extends readonly unknown[], Value> = (...values: Arguments) => Promise<Value>;

type Operations = Record<string, (postgres: Postgres, ...values: never[]) => Promise<unknown>>;

type Bound<All extends Operations> = {
  readonly [Name in keyof All]: All[Name] extends (
    postgres: Postgres,
    ...values: infer Arguments
  ) => Promise<infer Value>
    ? Method<Arguments, Value>
    : never;
};

/** Binds the first parameter of each operation to the pool, and converts its errors. */
export function bindAll<All extends Operations>(postgres: Postgres, operations: All): Bound<All> {
  const methods = Object.entries(operations).map(([name, run]) => [
    name,
    withErrorConversion(run.bind(null, postgres)),
  ]);
  return Object.fromEntries(methods);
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
type RunTransaction = <Value>(
  work: (tx: Queryable) => Promise<Value>,
  options?: { readonly rollBack: boolean },
) => Promise<Value>;

/** Its errors are converted like those of a store. */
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
