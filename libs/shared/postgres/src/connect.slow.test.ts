import { join } from 'node:path';
import { createLog, createMetrics } from '@windlass/telemetry';
import {
  eventually,
  getServerTls,
  type OwnServer,
  ownServer,
  type RunningPostgres,
  startPostgres,
  temporaryFolder,
  writeCertificates,
} from '@windlass/testkit';
import type { PoolClient } from 'pg';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { connectPostgres, type Postgres } from './connect.ts';
import type { PostgresTls } from './connection-options.ts';
import { getSqlState } from './errors.ts';
import { migrate } from './migrate/index.ts';
import { raw } from './query.ts';
import {
  connectForTest,
  openTestDatabase,
  quietLog,
  type TestDatabase,
} from './testing/test-database.ts';

describe('connectPostgres', () => {
  let db: TestDatabase;
  let postgres: Postgres;
  beforeAll(async () => {
    db = await openTestDatabase();
    postgres = await db.connectAgain(4);
  });
  afterAll(() => db.close());

  it('survives errors of new connections and of connections in use', async () => {
    const opened: boolean[] = [];
    const fails = (client: PoolClient) => opened.push(client.emit('error', new Error('lost')));
    postgres.pool.once('connect', fails);
    const clients = await Promise.all(Array.from({ length: 4 }, () => postgres.pool.connect()));
    for (const client of clients) fails(client);
    for (const client of clients) client.release(true);
    (await postgres.pool.connect()).release();
    expect(opened).toEqual([true, true, true, true, true]);
  });

  it('disconnects from a server that has become a standby', async () => {
    const other = await connectForTest(db.url, 1);
    const run = (sql: string) =>
      other.prisma.$transaction((client) => client.$executeRaw(raw(sql)));
    await run('SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY');
    const write = () => run(`INSERT INTO users (id) VALUES ('standby') ON CONFLICT DO NOTHING`);
    expect(await write().catch(getSqlState)).toBe('25006');
    await write();
    await other.close();
  });

  it('names itself and its state in metrics and sessions', async () => {
    await Promise.all([postgres.ping(), postgres.ping()]);
    const text = await postgres.metrics.text();
    expect(text).toMatch(/windlass_postgres_pool_connections\{[^}]*state="max"[^}]*\} 4/);
    expect(text).toMatch(/windlass_postgres_pool_connections\{[^}]*state="idle"[^}]*\} [1-4]/);
    expect(text).toMatch(/windlass_postgres_pool_waiting\{[^}]*\} 0/);
    const { rows } = await postgres.pool.query<Record<string, string>>(
      `SELECT current_setting('application_name') AS name, current_setting('statement_timeout') AS t`,
    );
    expect(rows).toEqual([{ name: 'windlass-test', t: '10s' }]);
  });

  it('lets a transaction finish before it closes', async () => {
    const other = await connectForTest(db.url);
    await other.prisma.$transaction(async (client) => {
      void other.close();
      await eventually(() => other.pool.ending);
      await client.user.create({ data: { id: 'in-flight' } });
    });
    await other.close();
    expect(await postgres.prisma.user.count({ where: { id: 'in-flight' } })).toBe(1);
  });

  it("takes default times from PostgreSQL's clock", async () => {
    await postgres.prisma.$transaction(async (client) => {
      const [{ now }] = await client.$queryRaw<[{ now: Date }]>`SELECT now()::timestamptz(3)`;
      await client.$executeRaw`SELECT pg_sleep_until(now() + interval '5 milliseconds')`;
      expect((await client.user.create({ data: { id: 'clock' } })).createdAt).toEqual(now);
    });
  });

  it('can be closed twice, and rejects calls after that', async () => {
    const other = await connectForTest(db.url);
    await other.ping();
    await Promise.all([other.close(), other.close()]);
    await expect(other.ping()).rejects.toMatchObject({ code: 'unavailable' });
  });
});

describe('TLS', () => {
  const folder = temporaryFolder();
  const file = (name: string) => join(folder.path, 'certificates', name);
  const open: Postgres[] = [];
  let server: OwnServer<RunningPostgres>;
  beforeAll(async () => {
    const directory = join(folder.path, 'certificates');
    await writeCertificates(directory, {
      servers: ['postgres'],
      clients: { app: { user: 'windlass' } },
    });
    await writeCertificates(join(folder.path, 'other'), { servers: [], clients: {} });
    server = await ownServer(startPostgres, {
      tls: getServerTls(directory, 'postgres', { mutual: true }),
    });
  });
  afterEach(async () => {
    for (const each of open.splice(0)) await each.close();
  });
  afterAll(async () => {
    await server.drop();
    folder.remove();
  });

  const connect = async (tls: PostgresTls | null, host = '127.0.0.1', more = '') => {
    const url = `${server.current().url.replace('127.0.0.1', host)}${more}`;
    const log = createLog({
      app: 'test',
      level: 'error',
      format: 'json',
      destination: { write: () => undefined },
    });
    const connected = await connectPostgres({
      url,
      poolMax: 2,
      tls,
      log,
      metrics: createMetrics('test'),
    });
    open.push(connected);
    return connected;
  };
  const trusted: PostgresTls = { caFile: file('ca.crt'), certFile: null, keyFile: null };

  it('encrypts, and checks the name or address of the server', async () => {
    for (const host of ['127.0.0.1', 'localhost']) {
      const { pool } = await connect(trusted, host);
      const { rows } = await pool.query('SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()');
      expect(rows).toEqual([{ ssl: true }]);
    }
  });

  it('sends its client certificate if it has one', async () => {
    const { pool } = await connect({
      ...trusted,
      certFile: file('app.crt'),
      keyFile: file('app.key'),
    });
    const { rows } = await pool.query<{ readonly name: string }>(
      'SELECT client_dn AS name FROM pg_stat_ssl WHERE pid = pg_backend_pid()',
    );
    expect(rows[0]?.name).toContain('CN=windlass');
  });

  it('rejects a server from another CA, whatever the URL says', async () => {
    const foreign = { ...trusted, caFile: join(folder.path, 'other', 'ca.crt') };
    for (const more of ['', '?sslmode=no-verify', '?sslmode=disable']) {
      const connected = await connect(foreign, '127.0.0.1', more);
      await expect(connected.ping()).rejects.toThrow(/DATABASE_TLS_CA_FILE/);
    }
  });

  it('also verifies with sslmode=require, and names the setting for a private CA', async () => {
    const connected = await connect(null, '127.0.0.1', '?sslmode=require');
    await expect(connected.ping()).rejects.toThrow(/DATABASE_TLS_CA_FILE/);
    const databaseUrl = `${server.current().url}?sslmode=require&sslrootcert=system`;
    await expect(migrate({ databaseUrl, log: quietLog })).rejects.toThrow(/DATABASE_TLS_CA_FILE/);
  });

  it('uses sslrootcert, and checks the host with it', async () => {
    const more = `?sslmode=verify-ca&sslrootcert=${file('ca.crt')}`;
    await (await connect(null, '127.0.0.1', more)).pool.query('SELECT 1');
    // The same address, under a name that the certificate doesn't list.
    const other = await connect(null, '[::ffff:127.0.0.1]', more);
    await expect(other.ping()).rejects.toThrow(/isn't valid for the host/);
  });

  it('migrates over TLS too', async () => {
    const { url } = server.current();
    const { applied } = await migrate({ databaseUrl: url, tls: trusted, log: quietLog });
    expect(applied).not.toEqual([]);
  });
});
