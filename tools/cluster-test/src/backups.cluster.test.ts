/**
 * Backups with CloudNativePG and its Barman Cloud plugin, while a program writes numbered rows.
 * No test makes PostgreSQL archive sooner, so the waits are those of production. The tests of each
 * group build on each other.
 */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { findChromium, isMissing } from '@windlass/testkit';
import { chromium } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { changeFiles, createBucket, createStore, setReachable } from './bucket.ts';
import { createClientPod } from './client-pod.ts';
import type { Row } from './clients/numbered-rows.ts';
import { installPlugin } from './cloudnative-pg.ts';
import { helm, kubectl, podTimeout, stopForwards } from './cluster.ts';
import {
  findPrimary,
  listCompletedBackups,
  listObjects,
  query,
  readNumbers,
} from './database-objects.ts';
import { installTables, runDocumented } from './install.ts';
import { images, root, settings } from './settings.ts';
import {
  connectMember,
  createTeamNamespace,
  installForTeams,
  installWindlass,
} from './teams.test-support.ts';
import { until } from './until.test-support.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

/** The limits of "Know what can be lost" in docs/reference/databases.md. */
const lossMsMax = { failover: 1_000, region: 6 * 60_000 };
const warningMsMax = 6 * 60_000;
const waitMs = 480_000;
const inOrder = { concurrent: false, timeout: 900_000 };

const shopKey = { id: 'shop', folder: 'shop-prod' };
const blogKey = { id: 'blog', folder: 'blog-prod' };
const readOnlyKey = { id: 'shop-reader', folder: 'shop-prod', isReadOnly: true };
const small = ['--cpu=200m', '--memory=256Mi', '--storage=1Gi'];
const orders = 'orders.shop-prod';
const posts = 'posts.blog-prod';
const lacksChromium = isMissing('chromium-headless-shell');
const runbook = 'docs/runbooks/database-region-lost.md';

let shop: Windlass;
let blog: Windlass;
let removePlugin: (() => Promise<void>) | undefined;
let writer: { readonly finish: () => Promise<readonly Row[]> };
/** The rows up to the end of the failover: those that were acknowledged, and not lost in it. */
let earlyRows: readonly Row[];
let killedAtMs: number;
let rollbackWarning: string;

// Hooks run in reverse order here, so the databases are gone before their plugin.
afterAll(async () => {
  if (!settings.keep) await removePlugin?.();
});
installForTeams(['shop-prod', 'blog-prod']);

beforeAll(async () => {
  [removePlugin] = await Promise.all([
    installPlugin(),
    createBucket([shopKey, blogKey, readOnlyKey]),
  ]);
  for (const key of [shopKey, blogKey])
    await createStore('docs/reference/databases.md', key.folder, key);
  [shop, blog] = await Promise.all([connectMember('shop-prod'), connectMember('blog-prod')]);
});

it('backs up new databases without being asked', async () => {
  await Promise.all([
    shop.succeed('db', 'create', orders, '--engine=postgres', '--replicas=3', ...small),
    blog.succeed('db', 'create', posts, '--engine=postgres', ...small),
  ]);
  writer = await startWriter('before', 1);
  await until(async () => expect(await listCompletedBackups(orders)).toHaveLength(1), waitMs);
  await until(async () => expect(await listCompletedBackups(posts)).toHaveLength(1), waitMs);
});

describe('a database with three instances', { concurrent: true }, () => {
  it('keeps the acknowledged rows when its primary is killed', inOrder, async () => {
    const [backup] = await listCompletedBackups(orders);
    await waitForRowsAfter(required(backup?.status?.stoppedAt, 'the end of the backup'));
    const primary = await findPrimary(orders);
    killedAtMs = Date.parse(await readServerTime());
    await kubectl('-n', 'shop-prod', 'delete', primary, '--grace-period=1');
    await until(async () => expect(await findPrimary(orders)).not.toBe(primary), waitMs);
    await waitForRowsAfter(await readServerTime());

    const acknowledged = await writer.finish();
    const stored = new Set(await readNumbers(orders));
    const lost = acknowledged.filter(({ n }) => !stored.has(n));
    console.log(`The failover lost ${lost.length} of ${acknowledged.length} acknowledged rows.`);
    const lastLostMs = lost.at(-1)?.atMs ?? 0;
    expect(lost.filter(({ atMs }) => atMs < lastLostMs - lossMsMax.failover)).toEqual([]);
    earlyRows = acknowledged.filter(({ n }) => stored.has(n));
    writer = await startWriter('after', 1_000_000);
  });

  it('is changed by a release, and a rollback prints how to undo that', inOrder, async () => {
    const env = [{ name: 'URL', database: { name: 'orders', key: 'url' } }];
    const web = { deployment: 'web', namespace: 'shop-prod', command: ['sleep', '3600'], env };
    const release = { command: ['psql', '$(URL)', '-c', 'CREATE TABLE migrated ()'] };
    for (const fields of [{ image: images.busybox }, { image: images.cnpgCatalog, release }]) {
      expect(await shop.apply({ ...web, ...fields })).toMatchObject({ exitCode: 0 });
    }
    rollbackWarning = (await shop.run('rollback', 'web.shop-prod')).stderr;
    expect(rollbackWarning).toMatch(
      /The restore will be accepted from.*next: windlass db restore /s,
    );
  });

  it('rejects a time outside the recovery window, and names the window', inOrder, async () => {
    for (const time of ['1h', '1s']) {
      const { exitCode, stderr } = await shop.run(
        'db',
        'restore',
        orders,
        'none',
        `--time=${time}`,
      );
      expect(exitCode).not.toBe(0);
      expect(stderr).toMatch(/\d{4}-\d\d-\d\dT\d\d:\d\d/);
    }
    expect(await request(shop, 'databases/none.shop-prod')).toMatchObject({ status: 404 });
  });

  it("doesn't let another team list, read or restore the backups", inOrder, async ({ expect }) => {
    const { archive } = await request(shop, `databases/${orders}/backups`);
    const [backup] = await listCompletedBackups(orders);
    const { name } = required(backup, 'the backup').metadata;
    expect(await request(blog, `databases/${orders}/backups`)).toMatchObject({ status: 404 });
    const version = `--version=${await readMajorVersion(orders)}`;
    const fromStore = ['--store=windlass-backups', version, ...small];
    for (const args of [
      [orders, 'stolen.blog-prod'],
      [orders, 'stolen.shop-prod'],
      [orders, name, 'stolen'],
      ['stolen.shop-prod', ...fromStore, `--archive=${archive}`],
      ['stolen.default', ...fromStore, `--archive=${archive}`],
      ['stolen.blog-prod', ...fromStore, `--archive=../shop-prod/${archive}`],
    ]) {
      const { exitCode } = await blog.run('db', 'restore', ...args, '--no-wait');
      expect.soft(exitCode, args.join(' ')).not.toBe(0);
    }
  });

  it('restores exactly the earlier rows, before and after the failover', inOrder, async () => {
    const before = required(earlyRows.filter(({ atMs }) => atMs < killedAtMs).at(-10), 'a row');
    const after = required(earlyRows.at(-10), 'a row');
    await waitUntilRestorable(shop, orders, after.atMs);
    const stored = await readNumbers(orders);
    await Promise.all(
      Object.entries({ before, after }).map(async ([name, row]) => {
        // This row was being inserted at that time, and the previous one was committed.
        const time = `--time=${new Date(row.atMs).toISOString()}`;
        const copy = `${name}.shop-prod`;
        await shop.succeed('db', 'restore', orders, copy, time, '--replicas=1');
        expect(await readNumbers(copy)).toEqual(stored.filter((n) => n < row.n));
        await shop.succeed('db', 'delete', copy, '--delete-data', '--yes');
      }),
    );
  });

  it.skipIf(lacksChromium)('restores to a point in time in the console', inOrder, async () => {
    const row = required(earlyRows.at(-20), 'a row');
    await restoreInConsole(orders, new Date(row.atMs).toISOString(), 'clicked');
    const earlier = (await readNumbers(orders)).filter((n) => n < row.n);
    expect(await readNumbers('clicked.shop-prod')).toEqual(earlier);
    await shop.succeed('db', 'delete', 'clicked.shop-prod', '--delete-data', '--yes');
  });

  it("restores the moment before the release, with the rollback's command", inOrder, async () => {
    const [, command = '', acceptedAt = ''] =
      /windlass (db restore .*?) {2}# from (\S+) on,/.exec(rollbackWarning) ?? [];
    await sleep(Math.max(0, Date.parse(acceptedAt) - Date.now()));
    await shop.succeed(...command.split(' '), '--replicas=1');
    const tables = "SELECT to_regclass('numbers'), to_regclass('migrated')";
    expect(await query(orders, tables)).toBe('numbers|migrated');
    expect(await query('orders-restored.shop-prod', tables)).toBe('numbers|');
    await shop.succeed('db', 'delete', 'orders-restored.shop-prod', '--delete-data', '--yes');
  });
});

describe('the database of another team', { concurrent: true }, () => {
  it('has a warning while its bucket is unreachable', inOrder, async ({ expect }) => {
    const readStatus = async () => (await blog.run('status')).stdout;
    await setReachable(blogKey, false);
    await query(posts, 'CREATE TABLE kept AS SELECT 1');
    // The first upload that fails.
    await query(posts, 'SELECT pg_switch_wal()');
    const failedAtMs = Date.now();
    await until(
      async () =>
        expect(await readStatus()).toMatch(/Uploads to the backup store|not being backed up/),
      waitMs,
    );
    console.log(`The warning took ${Math.round((Date.now() - failedAtMs) / 1_000)} s.`);
    expect.soft(Date.now() - failedAtMs).toBeLessThan(warningMsMax);
    await setReachable(blogKey, true);
    await until(async () => expect(await readStatus()).toContain('No issues found'), waitMs);
  });

  it("fails to restore the first team's archive from its own store", inOrder, async () => {
    const { archive } = await request(shop, `databases/${orders}/backups`);
    const version = `--version=${await readMajorVersion(posts)}`;
    const source = ['--store=windlass-backups', `--archive=${archive}`, version, ...small];
    const { exitCode, stderr } = await blog.run('db', 'restore', 'stolen.blog-prod', ...source);
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/no target backup found/i)]);
    await blog.succeed('db', 'delete', 'stolen.blog-prod', '--delete-data', '--yes');
  });

  it('fails the drill if its backup has lost its data, and has a warning', inOrder, async () => {
    await changeFiles(blogKey, '*/data.tar', 'rm $0');
    expect(await blog.run('db', 'verify', posts)).toMatchObject({ exitCode: 1 });
    const { stdout } = await blog.run('status');
    console.log(stdout);
    expect(stdout).toContain('Its backups could not be restored');
  });

  it('passes the drill after a new backup', inOrder, async () => {
    await blog.succeed('db', 'backup', posts);
    await query(posts, 'CREATE TABLE later AS SELECT 1');
    await query(posts, 'SELECT pg_switch_wal()');
    expect(await blog.run('db', 'verify', posts)).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('Its last transaction is from'),
    });
    expect(await request(blog, `databases/${posts}`)).toMatchObject({
      lastRestoredAt: expect.any(String),
    });
    expect((await blog.run('status')).stdout).toContain('No issues found');
    expect(await listObjects('posts-verify.blog-prod', 'clusters.postgresql.cnpg.io')).toEqual([]);
  });
});

it('restores from the bucket after the namespace and Windlass are lost', inOrder, async () => {
  const { archive } = await request(shop, `databases/${orders}/backups`);
  const version = await readMajorVersion(orders);
  // As in a lost region, nothing is archived during the shutdown.
  await setReachable(shopKey, false);
  const acknowledged = [...earlyRows, ...(await writer.finish())];
  const stored = await readNumbers(orders);
  stopForwards();
  await helm('uninstall', 'windlass', 'windlass-migrations', '-n', 'windlass');
  await kubectl('-n', 'shop-prod', 'delete', 'clusters.postgresql.cnpg.io', '--all');
  await kubectl('-n', 'shop-prod', 'delete', 'pods', '--all', '--grace-period=1');
  await kubectl('delete', 'namespaces', 'shop-prod', 'windlass', 'dep-manager', podTimeout);

  await Promise.all([installTables(), createTeamNamespace('shop-new')]);
  await installWindlass(['shop-new', 'blog-prod']);
  await createStore(runbook, 'shop-new', readOnlyKey);
  shop = await connectMember('shop-new');
  const cli = `WINDLASS_URL=${shop.url} WINDLASS_USER=shop-developer ${join(root, 'tools/bin/windlass')}`;
  const replace = {
    'windlass db': `${cli} db`,
    'shop-prod': 'shop-new',
    'orders-x7k2p': archive,
    '--version 17 --storage 20Gi': `--version ${version} ${small.join(' ')}`,
  };
  await runDocumented(runbook, 'windlass db restore', { replace });

  const restored = await readNumbers('orders.shop-new');
  expect(restored).toEqual(stored.slice(0, restored.length));
  const lost = acknowledged.filter(({ n }) => n > (restored.at(-1) ?? 0));
  const lossMs = (lost.at(-1)?.atMs ?? 0) - (lost[0]?.atMs ?? 0);
  console.log(
    `The restore lost ${lost.length} rows, from the last ${Math.round(lossMs / 1_000)} s.`,
  );
  expect(lossMs).toBeLessThan(lossMsMax.region);
  expect(restored.length).toBeGreaterThanOrEqual(earlyRows.length);
});

it('adopts the database that has survived, with its backups and without a restart', async () => {
  const started = await query(posts, 'SELECT pg_postmaster_start_time()');
  const admin = await connectWindlass();
  const readStatus = async () => (await admin.run('status')).stdout;
  await until(async () => expect(await readStatus()).toContain('windlass db adopt'), waitMs);
  const command = /windlass (db adopt .+?)(?: {2}#.*)?$/m.exec(await readStatus())?.[1] ?? '';
  blog = await connectMember('blog-prod');
  await expect(blog.succeed('db', 'create', posts, '--engine=postgres')).rejects.toThrow('adopt');
  await admin.succeed(...command.split(' '));
  expect((await request(blog, `databases/${posts}/backups`)).earliestRestoreAt).toBeTruthy();
  await blog.succeed('db', 'backup', posts);
  expect(await query(posts, 'SELECT pg_postmaster_start_time()')).toBe(started);
});

async function startWriter(pod: string, first: number) {
  const { resourceName } = await request(shop, `databases/${orders}`);
  const secret = ['get', `secret/${resourceName}-app`, '--output=jsonpath={.data.uri}'];
  const url = atob(await kubectl('-n', 'shop-prod', ...secret));
  const client = await createClientPod(pod);
  return client.start<readonly Row[]>('numbered-rows', url, String(first));
}

/** Returns when the page reports that the restore is complete. */
async function restoreInConsole(database: string, time: string, copy: string): Promise<void> {
  const browser = await chromium.launch({ executablePath: required(findChromium(), 'Chromium') });
  try {
    const page = await browser.newPage({ extraHTTPHeaders: { 'x-user-id': 'shop-developer' } });
    await page.goto(`${shop.url}/console/databases/${database}`);
    await page.getByRole('button', { name: 'Restore to a point in time' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Restore to', { exact: true }).selectOption('Another time');
    await dialog.getByLabel('Time (UTC)').fill(time);
    await dialog.getByLabel('New name').fill(copy);
    await dialog.getByText('would accept').waitFor();
    await dialog.getByRole('button', { name: 'Restore', exact: true }).click();
    await page.getByText('Completed.').waitFor({ timeout: waitMs });
  } finally {
    await browser.close();
  }
}

function readServerTime(): Promise<string> {
  return query(orders, "SELECT to_json(now()) #>> '{}'");
}

/** Waits for a few seconds of rows. */
async function waitForRowsAfter(time: string): Promise<void> {
  const count = `SELECT count(*) FROM numbers WHERE at > '${time}'`;
  await until(async () => expect(Number(await query(orders, count))).toBeGreaterThan(50), waitMs);
}

async function waitUntilRestorable(user: Windlass, database: string, atMs: number): Promise<void> {
  const readEnd = async () =>
    Date.parse((await request(user, `databases/${database}/backups`)).latestRestoreAt);
  await until(async () => expect(await readEnd()).toBeGreaterThan(atMs), waitMs);
}

/** A GET request as the member of a team. Returns the body, also for an error. */
async function request(user: Windlass, path: string) {
  const headers = { 'x-user-id': user === shop ? 'shop-developer' : 'blog-developer' };
  return JSON.parse(await (await fetch(`${user.url}/api/v1/${path}`, { headers })).text());
}

async function readMajorVersion(database: string): Promise<number> {
  return Number.parseInt(await query(database, 'SHOW server_version'), 10);
}
