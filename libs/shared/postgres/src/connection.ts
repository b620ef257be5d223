/**
 * The pool's class of connections. It applies the rules of ADR 0051 to everything that Prisma and
 * the hot paths send.
 *
 * It overrides `query`, because `pg` has no hook around a statement, and Prisma's adapter hides
 * which connection runs one. With `pg`'s own method, session.slow.test.ts (prepared statements,
 * settings behind PgBouncer) and connect.slow.test.ts (a standby) fail.
 */
import { hash } from 'node:crypto';
import { Client, type QueryConfig, type QueryResult } from 'pg';
import { convertError, getSqlState } from './errors.ts';
import { countStatement, discardOldPlans, getBegin, isDirect } from './session.ts';

export class Connection extends Client {
  #isInTransaction = false;

  /** A plain string, as in the setup of a session, is sent as it is. The pool passes a callback. */
  // oxlint-disable-next-line typescript/no-explicit-any -- nothing else fits all of pg's overloads
  override query(config: any, values?: any, callback?: any): any {
    if (typeof config === 'string') return super.query(config, values, callback);
    const result = this.#run(config).catch((error: unknown) => {
      if (['BEGIN', 'ROLLBACK'].includes(config.text) || isFatal(error)) void this.end();
      throw error;
    });
    // oxlint-disable-next-line promise/no-callback-in-promise -- as in pg's own method
    return callback ? result.then((value) => callback(null, value), callback) : result;
  }

  async #run(config: QueryConfig): Promise<QueryResult> {
    const { text, values } = config;
    countStatement(this);
    if (!this.#isInTransaction) await discardOldPlans(this);
    if (text === 'BEGIN' || text === 'COMMIT' || text === 'ROLLBACK') {
      this.#isInTransaction = text === 'BEGIN';
      return super.query(text === 'BEGIN' ? getBegin(this) : text);
    }
    // Each text is prepared once per connection, so the number of texts must be limited.
    const name =
      isDirect(this) && (values?.length || /^\s*(?:SELECT|WITH)[^;]*$/.test(text))
        ? hash('sha1', text)
        : '';
    if (isDirect(this) || this.#isInTransaction) return super.query({ ...config, name });
    // Behind a pooler, only a transaction has our timeouts.
    return runTransaction(this, () => this.query(config));
  }
}

/** read_only_sql_transaction: this server is a standby now. A new connection finds the primary. */
const readOnlyState = '25006';

/** Whether the connection must be closed without a rollback. */
function isFatal(error: unknown): boolean {
  const state = getSqlState(error);
  // Without a response, another statement would wait behind the one that hangs.
  return state === null ? convertError(error) !== error : state === readOnlyState;
}

/** Commits unless the work throws. */
export async function runTransaction<Value>(
  client: Pick<Client, 'query'>,
  work: () => Promise<Value>,
): Promise<Value> {
  await client.query({ text: 'BEGIN' });
  try {
    const value = await work();
    await client.query({ text: 'COMMIT' });
    return value;
  } catch (error) {
    await client.query({ text: 'ROLLBACK' }).catch(() => undefined);
    throw error;
  }
}
