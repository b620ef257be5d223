/**
 * Runs statements and transactions on the pool. Errors stay as `pg` threw them, so that callers can
 * check the SQLSTATE and retry. The store converts them later (bind.ts).
 */
import { assert } from '@windlass/base';
import type pg from 'pg';
import { passingError, sqlStateOf } from './errors.ts';
import { discardOldPlans, getBegin, isDirect } from './session.ts';

/** Prepared once per direct connection. The name must be unique among all statements. */
export type Statement = { readonly name: string; readonly text: string };

/** A pool, or a connection in a transaction. */
export type Queryable = pg.Pool | pg.PoolClient;

/** Runs a statement and returns its rows. */
export async function query<Row extends pg.QueryResultRow>(
  target: Queryable,
  statement: Statement,
  values: readonly unknown[],
): Promise<readonly Row[]> {
  const isPool = !('release' in target);
  if (isPool) {
    return withConnection(target, 'statement', (client) => query<Row>(client, statement, values));
  }
  const name = isDirect(target) ? statement.name : '';
  const { rows } = await target.query<Row>({ name, text: statement.text, values: [...values] });
  return rows;
}

/** The only row, or null. */
export async function queryOne<Row extends pg.QueryResultRow>(
  target: Queryable,
  statement: Statement,
  values: readonly unknown[],
): Promise<Row | null> {
  const rows = await query<Row>(target, statement, values);
  assert(rows.length <= 1, `${statement.name} gives at most one row`);
  return rows[0] ?? null;
}

type Work<Value> = (client: pg.PoolClient) => Promise<Value>;

/** Runs the work in one transaction (READ COMMITTED), and commits unless it throws. */
export function inTransaction<Value>(pool: pg.Pool, work: Work<Value>): Promise<Value> {
  return withConnection(pool, 'transaction', work);
}

/** Afterwards, returns the connection to the pool, or closes it if it may not be reliable any more. */
async function withConnection<Value>(
  pool: pg.Pool,
  unit: 'statement' | 'transaction',
  work: Work<Value>,
): Promise<Value> {
  const client = await pool.connect();
  // Behind a pooler, only a transaction has our timeouts.
  const isTransaction = unit === 'transaction' || !isDirect(client);
  let isReliable = true;
  try {
    await discardOldPlans(client);
    if (isTransaction) await client.query(getBegin(client));
    const value = await work(client);
    if (isTransaction) await client.query('COMMIT');
    return value;
  } catch (error) {
    isReliable = isTransaction && (await rollBack(client, error));
    throw error;
  } finally {
    client.release(!isReliable);
  }
}

/** read_only_sql_transaction: this server is a standby now. A new connection finds the primary. */
const readOnlyState = '25006';

/** Rolls the transaction back. Returns false if the connection can't be used any more. */
async function rollBack(client: pg.PoolClient, reason: unknown): Promise<boolean> {
  // There was no answer, so another query would wait behind the one that hangs.
  const unanswered = passingError(reason) !== reason && sqlStateOf(reason) === null;
  if (unanswered || sqlStateOf(reason) === readOnlyState) return false;
  return client.query('ROLLBACK').then(
    () => true,
    () => false,
  );
}

/** Errors caused by another transaction. PostgreSQL has rolled back ours. */
const raceStates: ReadonlySet<string> = new Set(['23505', '40001', '40P01']);

/** After a lost race, the next try sees the winner's rows. More lost races are no coincidence. */
const raceTriesMax = 4;

/**
 * Repeats the work if another transaction was faster: it took a unique key, or PostgreSQL resolved
 * a deadlock. The work must be one statement or one transaction.
 */
export async function retryRaces<Value>(work: () => Promise<Value>): Promise<Value> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await work();
    } catch (error) {
      if (tries === raceTriesMax || !raceStates.has(sqlStateOf(error) ?? '')) throw error;
    }
  }
}
