/** Servers that respond, but that Windlass can't work with. */
import { eventually, testPostgres } from '@windlass/testkit';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { bindAll } from './bind.ts';
import { newestMigration } from './check-usable.ts';
import type { Postgres } from './connect.ts';
import { migrate } from './migrate/index.ts';
import { type Problem, problems } from './problems.ts';
import { connectForTest, quietLog } from './testing/test-database.ts';

function createStore(postgres: Postgres) {
  const write = async ({ prisma }: Postgres) => prisma.$executeRaw`DELETE FROM activity`;
  return { ping: postgres.ping, ...bindAll(postgres, { write }) };
}

/** The name of the database, and of a user who isn't a superuser. */
let name: string;
let url: URL;
let superuser: Postgres;
let cleanUps: (() => Promise<unknown>)[];
beforeEach(async () => {
  const database = await testPostgres({ migrated: false });
  superuser = await connectForTest(database.url);
  cleanUps = [database.drop, superuser.close];
  url = new URL(database.url);
  name = url.pathname.slice(1);
  const password = 'p@ss:/?#%, word';
  await sql(`CREATE ROLE ${name} LOGIN PASSWORD '${password}'`);
  await sql(`ALTER DATABASE ${name} OWNER TO ${name}`);
  Object.assign(url, { username: name, password: encodeURIComponent(password) });
});
afterEach(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
});

const sql = (text: string): Promise<unknown> => superuser.pool.query(text);
const runMigrations = () => migrate({ databaseUrl: url.href, log: quietLog });
const outage = (message: Problem) => ({ code: 'unavailable', message });

async function connect(): Promise<Postgres> {
  const postgres = await connectForTest(url.href);
  cleanUps.push(postgres.close);
  return postgres;
}

it('works for an owner with a schema of its own, once all migrations are applied', async () => {
  url.protocol = 'postgresql:';
  url.search = '?options=-c%20search_path%3Down';
  await expect(runMigrations()).rejects.toThrow(/can't create tables.*schema must exist/);
  await sql(`CREATE SCHEMA own AUTHORIZATION ${name}; CREATE TABLE of_others ()`);
  const postgres = await connect();
  await expect(postgres.ping()).rejects.toMatchObject(outage(problems.notMigrated));
  const { known } = await runMigrations();
  expect(newestMigration, 'newestMigration in check-usable.ts').toBe(known.at(-1));
  await postgres.ping();
  expect(await postgres.prisma.$transaction((client) => client.installation.count())).toBe(1);
  expect(await postgres.prisma.installation.count()).toBe(1);
  await sql(`DELETE FROM own._prisma_migrations WHERE migration_name = '${newestMigration}'`);
  await expect(postgres.ping()).rejects.toMatchObject(outage(problems.notMigrated));
});

it('names a missing privilege', async () => {
  await runMigrations();
  await sql(`REVOKE INSERT, DELETE ON activity FROM ${name}`);
  const store = createStore(await connect());
  for (const call of [store.ping, store.write]) {
    await expect(call()).rejects.toMatchObject(outage(problems.notPermitted));
  }
});

it('reports a read-only server, and reconnects once the address leads to a primary', async () => {
  const setReadOnly = (value: boolean) =>
    sql(`ALTER ROLE ${name} SET default_transaction_read_only = ${value}`);
  await setReadOnly(true);
  await expect(runMigrations()).rejects.toMatchObject(outage(problems.readOnly));
  await setReadOnly(false);
  await runMigrations();
  await setReadOnly(true);
  const store = createStore(await connect());
  await expect(store.write()).rejects.toMatchObject(outage(problems.readOnly));
  await expect(store.ping()).rejects.toMatchObject(outage(problems.readOnly));
  // Open sessions stay read-only, as they would on a standby.
  await setReadOnly(false);
  await eventually(store.ping);
});

it.each<[keyof typeof problems, string, () => unknown]>([
  ['wrongPassword', 'validation-failed', () => sql(`ALTER ROLE ${name} PASSWORD 'new'`)],
  ['loginDenied', 'validation-failed', () => sql(`ALTER ROLE ${name} NOLOGIN`)],
  ['noDatabase', 'validation-failed', () => Object.assign(url, { pathname: '/nothing' })],
  ['tlsUnsupported', 'validation-failed', () => Object.assign(url, { search: 'sslmode=require' })],
  ['tooManyConnections', 'unavailable', () => sql(`ALTER ROLE ${name} CONNECTION LIMIT 0`)],
])('names the problem %s, in apps and migrations', async (problem, code, cause) => {
  await cause();
  await expect((await connect()).ping()).rejects.toMatchObject(outage(problems[problem]));
  await expect(runMigrations()).rejects.toMatchObject({ code, message: problems[problem] });
});
