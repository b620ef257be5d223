/** Turns operations into methods of a store, which throw `unavailable` for transient errors. */
import type { Postgres } from './connect.ts';
import { convertError } from './errors.ts';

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
