/**
 * The exception to Prisma: `pg` itself, for the batches and the relay, which each deployment passes
 * through. Prisma takes two to four times the CPU per call, and `bench accept` and
 * `bench deployments` have little to spare (ADR 0053).
 *
 * The methods are named like Prisma's, so that a statement can run on either.
 */
import { type Pool, type QueryConfig, type QueryResult, TypeOverrides, types } from 'pg';
import { checkOut, runStatement, runTransaction } from './connection.ts';

/** Prisma, the hot path, or a transaction of either. */
export type RawQueryable = {
  $queryRawUnsafe<Rows>(text: string, ...values: unknown[]): Promise<Rows>;
};

export type HotPath = RawQueryable & {
  $transaction<Value>(work: (client: RawQueryable) => Promise<Value>): Promise<Value>;
};

export function createHotPath(pool: Pool): HotPath {
  return {
    ...toQueryable((config) => runStatement(pool, config)),
    $transaction: async (work) => {
      const connection = await checkOut(pool);
      return runTransaction(connection, () => work(toQueryable(connection.query)));
    },
  };
}

/** Parses columns to the same types as the generated models. */
const modelTypes = new TypeOverrides();
modelTypes.setTypeParser(types.builtins.INT8, BigInt);

function toQueryable(run: (config: QueryConfig) => Promise<QueryResult>): RawQueryable {
  return {
    $queryRawUnsafe: async <Rows>(text: string, ...values: unknown[]) =>
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the caller names the type
      (await run({ text, values, types: modelTypes })).rows as Rows,
  };
}
