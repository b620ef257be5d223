/**
 * Prepares connections for our statements. Read next: connection.ts, and ADR 0051 for the reasons.
 *
 * A direct connection has a session on the server, which keeps our settings and prepared
 * statements. Behind a pooler such as PgBouncer, each transaction may get another session, which
 * other programs use too. So we leave nothing in it, whatever the pooler's mode is.
 */
import type { ClientBase, Pool, PoolClient } from 'pg';

/** PgBouncer rejects these as startup parameters, so they are set with SQL. */
const settings = [
  // Our statements take milliseconds. A slower one has hit a bug or a lock.
  `statement_timeout = '10s'`,
  // No transaction waits for another server. One that a lost machine has left open holds its locks,
  // and delays the activity feed of all users, for this long.
  `idle_in_transaction_session_timeout = '10s'`,
  // JIT compiles on every call if the estimated cost is high, as it is for a page of a large table.
  'jit = off',
  // `pg` can't parse other formats.
  'DateStyle = ISO',
  // Prisma's adapter sends times without an offset, and ignores the offsets that it receives.
  `TimeZone = 'UTC'`,
];

/** Our locking relies on this level, and the server may have another default. */
export const beginReadCommitted = 'BEGIN ISOLATION LEVEL READ COMMITTED';
const beginPooled = [
  beginReadCommitted,
  ...settings.map((each) => `SET LOCAL ${each}`),
  // Even without prepared statements, a session keeps the plans that check foreign keys.
  'DISCARD PLANS',
].join(';');
const setUpDirect = [...settings, `default_transaction_isolation = 'read committed'`]
  .map((each) => `SET ${each}`)
  .join(';');

/**
 * A prepared statement keeps its plan until the next ANALYZE, which can take a minute. A sequential
 * scan is right for an empty table, but not after the first seconds of a burst.
 */
const planAgeMsMin = 1_000;
/** Planning costs more than most of our statements, so a quiet connection keeps its plans longer. */
export const statementsPerPlanMin = 100;

/** Lifetime of connections that must be released soon. Well below the connect timeout. */
const shortLifetimeMs = 2_000;
const expired = new WeakSet<ClientBase>();

/** Direct connections: when their plans were last discarded, and the statements since then. */
const plans = new WeakMap<ClientBase, { readonly sinceMs: number; statements: number }>();

export function isDirect(client: ClientBase): boolean {
  return plans.has(client);
}

export function getBegin(client: ClientBase): string {
  return isDirect(client) ? 'BEGIN' : beginPooled;
}

/** For each new connection, before the pool hands it out. */
export async function setUpSession(pool: Pool, client: ClientBase): Promise<void> {
  const { rows } = await client.query<{ readonly pid: number; readonly isReadOnly: boolean }>(
    `SELECT pg_backend_pid() AS pid, current_setting('transaction_read_only')::bool AS "isReadOnly"`,
  );
  // At the login, the server sends its process ID, for cancel requests. A pooler makes one up.
  // `pg` has no documented way to read it. Without this field, session.slow.test.ts fails.
  if ('processID' in client && client.processID === rows[0]?.pid) {
    await client.query(setUpDirect);
    plans.set(client, { sinceMs: performance.now(), statements: 0 });
  }
  // In session mode, all our processes share the pooler's 20 sessions, so they must take turns.
  const isExtra = !isDirect(client) && pool.totalCount > 1;
  // Only a new connection finds the primary, once the address leads to one again.
  if (isExtra || rows[0]?.isReadOnly === true) {
    setTimeout(expire, shortLifetimeMs, pool, client).unref();
  }
}

/** The pool only drops a connection when it is released, so this borrows all idle ones once. */
function expire(pool: Pool, client: ClientBase): void {
  expired.add(client);
  for (let left = pool.idleCount; left > 0; left -= 1) {
    void pool.connect().then(
      (idle) => idle.release(),
      () => undefined,
    );
  }
}

/** For each connection that is released. The pool's own maximum lifetime is the same for all. */
export function closeIfExpired(client: PoolClient): void {
  if (expired.has(client)) void client.end();
}

/** Call it for each statement. */
export function countStatement(client: ClientBase): void {
  const used = plans.get(client);
  if (used !== undefined) used.statements += 1;
}

/** Makes the server replan each statement at its next use, for the current size of the tables. */
export async function discardOldPlans(client: ClientBase): Promise<void> {
  const used = plans.get(client);
  if (used === undefined || used.statements < statementsPerPlanMin) return;
  const nowMs = performance.now();
  if (nowMs - used.sinceMs < planAgeMsMin) return;
  plans.set(client, { sinceMs: nowMs, statements: 0 });
  await client.query('DISCARD PLANS');
}
