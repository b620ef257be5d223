import { eventually, isMissing, ownServer, startPgBouncer, testPostgres } from '@windlass/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Postgres } from './connect.ts';
import type { RawQueryable } from './hot-path.ts';
import { migrate } from './migrate/index.ts';
import { sql } from './query.ts';
import { statementsPerPlanMin } from './session.ts';
import { connectForTest, quietLog } from './testing/test-database.ts';

type PoolMode = Parameters<typeof startPgBouncer>[0]['poolMode'];

/** An empty database, with defaults that don't suit us. */
async function createDatabase(): Promise<string> {
  const { url, drop } = await testPostgres({ migrated: false });
  onTestFinished(drop);
  const { pool, close } = await connectForTest(url);
  const alter = `ALTER DATABASE ${new URL(url).pathname.slice(1)} SET`;
  await pool.query(`${alter} default_transaction_isolation = serializable`);
  await pool.query(`${alter} DateStyle = German`);
  await pool.query(`${alter} TimeZone = 'Asia/Kolkata'`);
  await close();
  return url;
}

async function addPooler(serverUrl: string, poolMode: PoolMode): Promise<string> {
  const pooler = await ownServer(startPgBouncer, { serverUrl, poolMode });
  onTestFinished(pooler.drop);
  return pooler.current().url;
}

async function connect(url: string): Promise<Postgres> {
  const postgres = await connectForTest(url);
  onTestFinished(postgres.close);
  return postgres;
}

const settings = sql`
SELECT current_setting('statement_timeout') AS statement, current_setting('jit') AS jit,
       current_setting('idle_in_transaction_session_timeout') AS idle,
       current_setting('transaction_isolation') AS isolation, to_timestamp(0) AS time,
       ${new Date(0)}::timestamptz = to_timestamp(0) AS "isSameTime"`;

async function expectOurSettings({ prisma, hotPath }: Postgres): Promise<void> {
  const time = new Date(0);
  const read = (client: RawQueryable) => client.$queryRaw(settings);
  const ours = { statement: '10s', jit: 'off', idle: '10s', isolation: 'read committed' };
  const expected = [{ ...ours, time, isSameTime: true }];
  expect(await read(prisma)).toEqual(expected);
  expect(await prisma.$transaction(read)).toEqual(expected);
  expect(await read(hotPath)).toEqual(expected);
  expect(await hotPath.$transaction(read)).toEqual(expected);
}

it('a direct connection has our settings, and keeps prepared statements', async () => {
  const url = await createDatabase();
  // As an app that starts before its migrations.
  const postgres = await connect(url);
  await expect(postgres.prisma.user.count()).rejects.toThrow('does not exist');
  await migrate({ databaseUrl: url, log: quietLog });
  await expectOurSettings(postgres);
  const { rows } = await postgres.pool.query('SELECT statement FROM pg_prepared_statements');
  expect(rows).toContainEqual({ statement: settings.text });
});

it('a direct connection replans its prepared statements, but only after many uses', async () => {
  const { pool } = await connect(await createDatabase());
  const client = await pool.connect();
  onTestFinished(() => client.release());
  // The planner replaces the call of an immutable function with its result.
  await client.query(`CREATE FUNCTION planned() RETURNS float8 IMMUTABLE LANGUAGE plpgsql
                      AS 'BEGIN RETURN random(); END'`);
  const read = async () => (await client.query({ text: 'SELECT planned()' })).rows;
  const first = await read();
  await client.query('SELECT pg_sleep(1.1)');
  expect(await read()).toEqual(first);
  for (let count = 0; count < statementsPerPlanMin; count += 1) await read();
  expect(await read()).not.toEqual(first);
});

describe.skipIf(isMissing('pgbouncer'))('behind PgBouncer', () => {
  it.each(['session', 'transaction'] as const)(
    'in %s mode, statements have our settings, and leave nothing in the session',
    async (poolMode) => {
      const url = await addPooler(await createDatabase(), poolMode);
      await migrate({ databaseUrl: url, log: quietLog });
      const postgres = await connect(url);
      await expectOurSettings(postgres);
      const { pool } = postgres;
      const leftovers = `
SELECT name FROM pg_prepared_statements
UNION ALL SELECT name FROM pg_settings WHERE name = 'statement_timeout' AND source = 'session'
UNION ALL SELECT locktype FROM pg_locks JOIN pg_database d ON d.oid = database
           WHERE locktype = 'advisory' AND datname = current_database()`;
      await eventually(async () => expect((await pool.query(leftovers)).rows).toEqual([]));
    },
  );

  it('in session mode, two processes that took all 20 sessions make room for a third', async () => {
    const url = await addPooler(await createDatabase(), 'session');
    for (const { pool } of [await connect(url), await connect(url)]) {
      const clients = await Promise.all(Array.from({ length: 10 }, () => pool.connect()));
      for (const client of clients) client.release();
    }
    expect((await (await connect(url)).pool.query('SELECT 1')).rowCount).toBe(1);
  });

  it('in statement mode, apps and migrations fail at the start', async () => {
    const url = await addPooler(await createDatabase(), 'statement');
    await expect(connectForTest(url)).rejects.toThrow(/pool_mode/);
    await expect(migrate({ databaseUrl: url, log: quietLog })).rejects.toThrow(/pool_mode/);
  });

  it('reports that PgBouncer rejects options in the URL', async () => {
    const url = `${await addPooler(await createDatabase(), 'session')}?options=-c%20geqo%3Doff`;
    await expect(migrate({ databaseUrl: url, log: quietLog })).rejects.toThrow(/ALTER ROLE/);
  });
});
