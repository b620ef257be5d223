/**
 * A connection from the pool, for one statement or one transaction. Everything that Prisma and the
 * hot paths send passes through here, so both follow the rules of ADR 0051.
 */
import { hash } from 'node:crypto';
import type { Pool, QueryConfig, QueryResult } from 'pg';
import { convertError, getSqlState } from './errors.ts';
import { discardOldPlans, getBegin, isDirect } from './session.ts';

export type Connection = {
  readonly query: (config: QueryConfig) => Promise<QueryResult>;
  /** Returns it to the pool. If its last statement has failed, it is closed instead. */
  readonly release: () => void;
};

export async function checkOut(pool: Pool): Promise<Connection & { readonly isDirect: boolean }> {
  const client = await pool.connect();
  let failure: { readonly error: unknown } | null = null;
  let isFirst = true;
  return {
    isDirect: isDirect(client),
    query: async (config) => {
      if (failure !== null && isFatal(failure.error)) throw failure.error;
      const text = config.text === 'BEGIN' ? getBegin(client) : config.text;
      // Each text is prepared once per connection, so the number of texts must be limited.
      const name = isDirect(client) && config.values?.length ? hash('sha1', text) : '';
      try {
        if (isFirst) await discardOldPlans(client);
        isFirst = false;
        const result = await client.query({ ...config, name, text });
        failure = null;
        return result;
      } catch (error) {
        failure = { error };
        throw error;
      }
    },
    release: () => client.release(failure !== null),
  };
}

/** read_only_sql_transaction: this server is a standby now. A new connection finds the primary. */
const readOnlyState = '25006';

/** Whether the connection must be closed without a rollback. */
function isFatal(error: unknown): boolean {
  const state = getSqlState(error);
  // Without a response, another statement would wait behind the one that hangs.
  return state === null ? convertError(error) !== error : state === readOnlyState;
}

export async function runStatement(pool: Pool, config: QueryConfig): Promise<QueryResult> {
  const connection = await checkOut(pool);
  // Behind a pooler, only a transaction has our timeouts.
  if (!connection.isDirect) return runTransaction(connection, () => connection.query(config));
  return connection.query(config).finally(connection.release);
}

/** Commits unless the work throws, and releases the connection. */
export async function runTransaction<Value>(
  connection: Connection,
  work: () => Promise<Value>,
): Promise<Value> {
  try {
    await connection.query({ text: 'BEGIN' });
    const value = await work();
    await connection.query({ text: 'COMMIT' });
    return value;
  } catch (error) {
    await connection.query({ text: 'ROLLBACK' }).catch(() => undefined);
    throw error;
  } finally {
    connection.release();
  }
}
