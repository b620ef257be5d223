/** A database for each test, on the run's shared PostgreSQL server. WINDLASS_TEST_POSTGRES chooses it. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { requestFromBroker } from './broker-client.ts';
import { queryOnce, withDatabaseName } from './query.ts';

export type TestPostgres = {
  /** Connection string, with the password. */
  readonly url: string;
  /**
   * Deletes the database.
   *
   * @throws Error if there are still open sessions, because the test forgot to close something, or
   *   if a statement was JIT-compiled. The database is deleted anyway.
   */
  readonly drop: () => Promise<void>;
};

export type TestPostgresOptions = {
  /** False: an empty database, for tests of the migrations. Default: true. */
  readonly migrated?: boolean;
};

/**
 * PostgreSQL notices the end of a session a moment after the client, or seconds after on an
 * overloaded machine. Must be less than 10 s: after that, a pool that was never closed ends its
 * idle sessions itself.
 */
const sessionsCloseDeadlineMs = 8_000;
const pollMs = 20;

/** True if the tests reach Debian's PostgreSQL through PgBouncer, in transaction mode. */
const isPooled = process.env['WINDLASS_TEST_POSTGRES'] === 'pgbouncer';

export async function testPostgres({
  migrated = true,
}: TestPostgresOptions = {}): Promise<TestPostgres> {
  const { url, template } =
    isPooled || migrated
      ? await requestFromBroker(isPooled ? 'debian' : 'template')
      : { ...(await requestFromBroker('postgres')), template: null };
  const name = `test_${randomBytes(8).toString('hex')}`;
  await queryOnce(url, `CREATE DATABASE ${name} TEMPLATE ${migrated ? template : 'template0'}`);
  const clientUrl = isPooled ? (await requestFromBroker('pgbouncer')).url : url;
  const drop = async () => {
    // PgBouncer keeps its sessions open.
    const sessions = isPooled ? [] : await findOpenSessions(url, name);
    // Only Debian's server has JIT.
    const compiled = isPooled ? await findCompiled(url, name) : [];
    await queryOnce(url, `DROP DATABASE ${name} WITH (FORCE)`);
    if (sessions.length > 0) {
      const shown = sessions.map(
        (each) => `${each.application_name} (${each.state}): ${each.query}`,
      );
      throw new Error(`${sessions.length} sessions were left open\n${shown.join('\n')}`);
    }
    if (compiled.length > 0)
      throw new Error(`JIT compiled these statements\n${compiled.join('\n')}`);
  };
  return { url: withDatabaseName(clientUrl, name), drop };
}

/** A URL for the same database that bypasses PgBouncer, which rejects most connection options. */
export async function toDirectUrl(databaseUrl: string): Promise<string> {
  if (!isPooled) return databaseUrl;
  const server = await requestFromBroker('debian');
  return withDatabaseName(server.url, new URL(databaseUrl).pathname.slice(1));
}

async function findOpenSessions(url: string, name: string): Promise<readonly Session[]> {
  const deadline = performance.now() + sessionsCloseDeadlineMs;
  let sessions = await listSessions(url, name);
  while (sessions.length > 0 && performance.now() < deadline) {
    await sleep(pollMs);
    sessions = await listSessions(url, name);
  }
  return sessions;
}

async function findCompiled(url: string, name: string): Promise<readonly string[]> {
  const rows = await queryOnce<{ readonly query: string }>(
    url,
    `SELECT left(query, 200) AS query FROM pg_stat_statements s JOIN pg_database d ON d.oid = s.dbid
      WHERE d.datname = $1 AND s.jit_functions > 0`,
    [name],
  );
  return rows.map(({ query }) => query);
}

type Session = {
  readonly application_name: string;
  readonly state: string;
  readonly query: string;
};

function listSessions(url: string, name: string): Promise<Session[]> {
  return queryOnce<Session>(
    url,
    `SELECT application_name, state, left(query, 200) AS query FROM pg_stat_activity
     WHERE datname = $1 AND backend_type = 'client backend' ORDER BY 1, 2, 3`,
    [name],
  );
}
