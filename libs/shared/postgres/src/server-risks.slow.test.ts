import { eventually, ownServer, queryOnce, startPostgres } from '@windlass/testkit';
import { Client } from 'pg';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { migrate } from './migrate/index.ts';
import { listServerRisks } from './server-risks.ts';
import { connectForTest, quietLog } from './testing/test-database.ts';

let ownerUrl: string;
let appsUrl: string;
let drop: () => Promise<void>;

beforeAll(async () => {
  const settings = { max_wal_senders: '4' };
  const server = await ownServer(startPostgres, { durable: true, walLevel: 'replica', settings });
  drop = () => server.drop();
  ownerUrl = server.current().url;
  const url = new URL(ownerUrl);
  url.username = 'apps';
  appsUrl = url.href;
  await migrate({ databaseUrl: ownerUrl, log: quietLog, appsDatabaseUrl: appsUrl });
});
afterAll(() => drop());

async function listRisks(url: string) {
  const postgres = await connectForTest(url);
  try {
    return await listServerRisks(postgres);
  } finally {
    await postgres.close();
  }
}

const withCommits = (value: string) => `${appsUrl}?options=-c%20synchronous_commit%3D${value}`;

/** Logs in as a standby does. */
async function connectForReplication(name: string): Promise<void> {
  const client = new Client(`${ownerUrl}?replication=true&application_name=${name}`);
  await client.connect();
  onTestFinished(() => client.end());
}

it("finds no risk for the apps' user on a single server", async () => {
  expect(await listRisks(appsUrl)).toEqual([]);
});

it('finds that the owner can unlock the audit trail', async () => {
  expect(await listRisks(ownerUrl)).toEqual(['table-owner']);
});

it('finds commits that are not flushed', async () => {
  expect(await listRisks(withCommits('off'))).toEqual(['unflushed-commits']);
});

it('finds a standby that commits do not wait for, but ignores a backup', async () => {
  await connectForReplication('pg_basebackup');
  expect(await listRisks(appsUrl)).toEqual([]);
  await connectForReplication('standby');
  expect(await listRisks(appsUrl)).toEqual(['asynchronous-standbys']);

  await queryOnce(ownerUrl, "ALTER SYSTEM SET synchronous_standby_names = 'standby'");
  await queryOnce(ownerUrl, 'SELECT pg_reload_conf()');
  await eventually(async () => expect(await listRisks(appsUrl)).toEqual([]));
  expect(await listRisks(withCommits('local'))).toEqual(['asynchronous-standbys']);
});
