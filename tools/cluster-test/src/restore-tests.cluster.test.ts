/** Restore tests on CloudNativePG. The tests build on each other. */
import { beforeAll, expect, it } from 'vitest';
import { changeFiles } from './bucket.ts';
import { kubectl } from './cluster.ts';
import { listCompletedBackups, listObjects, query, readNumbers } from './database-objects.ts';
import { installDatabaseTeam } from './database-team.test-support.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const namespace = 'restore-tests';
const orders = `orders.${namespace}`;
const copies = `orders-verify.${namespace}`;
const key = { id: namespace, folder: namespace };
const small = { engine: 'postgres', cpu: '100m', memory: '256Mi', storage: '1Gi' };
const slowly = { timeout: 480_000, interval: 5_000 };
const long = { timeout: 900_000 };
let deployer: Windlass;

installDatabaseTeam(namespace, { hasBackups: true });

beforeAll(async () => {
  deployer = await connectAccount('linus');
  // A second backup would make the damaged segment unnecessary.
  const document = { database: 'orders', namespace, ...small, backupSchedule: '0 0 29 2 *' };
  await deployer.pipe(JSON.stringify(document), 'apply', '-f', '-');
}, long.timeout);

const readOrders = async () =>
  JSON.parse(await deployer.succeed('get', 'database', orders, '--output=json'));
const readTestStatus = async () => (await readOrders()).restoreTest?.status;
const readOverview = async () => (await deployer.run('status', '-n', namespace)).stdout;

/** A new interval makes a test due. Returns once the copy has a volume. */
async function startScheduledTest(days: number): Promise<void> {
  await deployer.succeed('db', 'schedule-verify', orders, `--verify-every-days=${days}`);
  await expect.poll(() => listObjects(copies, 'pvc'), slowly).toHaveLength(1);
}

async function waitForCleanup(): Promise<void> {
  await expect.poll(readTestStatus, slowly).not.toBe('running');
  const kinds = 'clusters.postgresql.cnpg.io,pvc,pods,jobs,secrets,services';
  await expect.poll(() => listObjects(copies, kinds), slowly).toEqual([]);
}

it('proves the restore of an idle database on its schedule', long, async () => {
  await expect.poll(() => listCompletedBackups(orders), slowly).toHaveLength(1);
  await startScheduledTest(7);
  const [cluster] = await listObjects(copies, 'clusters.postgresql.cnpg.io');
  expect(cluster).not.toHaveProperty('spec.plugins');
  expect(await readOverview()).not.toContain('orders-verify');
  const owner = await connectAccount('ada');
  const adoption = await owner.run(
    'db',
    'adopt',
    `${namespace}/${cluster?.metadata.name}`,
    '--as=kept',
  );
  expect(adoption.stderr).toContain('temporary copy');
  await waitForCleanup();
  expect(await readOrders()).toMatchObject({ restoreTest: { status: 'proven' } });
  expect(await readOverview()).toContain('last proven restore: orders');
});

it('skips a test that exceeds the quota', long, async () => {
  await kubectl('-n', namespace, 'create', 'quota', 'tight', '--hard=persistentvolumeclaims=0');
  // The deletion of the last copy ends a moment after its objects are gone.
  await expect
    .poll(() => deployer.run('db', 'verify', orders), slowly)
    .toMatchObject({ exitCode: 3, stderr: expect.stringContaining('ResourceQuota tight') });
  await kubectl('-n', namespace, 'delete', 'quota', 'tight');
  expect(await readOrders()).toMatchObject({
    restoreTest: { status: 'skipped' },
    restoreWarning: 'none',
  });
});

it('leaves no volume if the workers are killed during a test', long, async () => {
  await startScheduledTest(6);
  const workers = ['--namespace=windlass', '--selector=app.kubernetes.io/name=windlass-worker'];
  expect(await kubectl('delete', 'pods', ...workers, '--grace-period=0', '--force')).toContain(
    'deleted',
  );
  await waitForCleanup();
  // The operator deletes the log of the restore, which a late worker then can't check.
  const { restoreTest } = await readOrders();
  console.log(restoreTest);
  expect(restoreTest.reason).toMatch(/has all data|completeness not checked/);
});

it("leaves the original's subscription alone, until the copy is resumed", long, async () => {
  const [feed, copy] = [`feed.${namespace}`, `copy.${namespace}`];
  const apply = (database: string, fields: object) => {
    const document = { database, namespace, ...small, backupSchedule: null, ...fields };
    return deployer.pipe(JSON.stringify(document), 'apply', '-f', '-');
  };
  const readEvents = (database: string) => query(database, 'SELECT n FROM events ORDER BY n');
  const table = 'CREATE TABLE events (n int PRIMARY KEY)';
  await apply('feed', {});
  await query(feed, `ALTER ROLE app REPLICATION; SET ROLE app; ${table}`);
  await query(feed, 'CREATE PUBLICATION events FOR TABLE events');
  const [cluster] = await listObjects(feed, 'clusters.postgresql.cnpg.io');
  const secret = [`secret/${cluster?.metadata.name}-app`, '--output=jsonpath={.data.uri}'];
  const url = atob(await kubectl('-n', namespace, 'get', ...secret));
  await query(orders, table);
  await query(orders, `CREATE SUBSCRIPTION events CONNECTION '${url}' PUBLICATION events`);
  await query(feed, 'INSERT INTO events VALUES (1)');
  await expect.poll(() => readEvents(orders), slowly).toBe('1');
  await deployer.succeed('db', 'backup', orders);

  // As during a restart of the original, the slot is free for the copy.
  const backup = (await deployer.succeed('get', 'backups', orders, '--output=name')).split('\n')[0];
  await query(orders, 'ALTER SUBSCRIPTION events DISABLE');
  await query(feed, 'INSERT INTO events VALUES (2)');
  const source = [orders, backup ?? '', copy, '--backup-schedule=none'];
  expect(await deployer.run('db', 'restore', ...source)).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('subscriptions and pg_cron jobs are stopped'),
  });
  await apply('copy', { config: { work_mem: '2MB', max_logical_replication_workers: '4' } });
  expect(await query(copy, 'SHOW max_logical_replication_workers')).toBe('0');
  expect(await query(copy, 'SELECT subenabled FROM pg_subscription')).toBe('t');
  await query(orders, 'ALTER SUBSCRIPTION events ENABLE');
  await expect.poll(() => readEvents(orders), slowly).toBe('1\n2');
  expect(await readEvents(copy)).toBe('1');

  await query(orders, 'ALTER SUBSCRIPTION events DISABLE');
  await deployer.succeed('db', 'reconfigure', copy, '--config=max_logical_replication_workers=4');
  await query(feed, 'INSERT INTO events VALUES (3)');
  await expect.poll(() => readEvents(copy), slowly).toMatch(/3$/);
  const owner = await connectAccount('ada');
  for (const each of [copy, feed])
    await owner.succeed('db', 'delete', each, '--delete-data', '--yes');
});

it('warns about damaged WAL', long, async () => {
  await query(orders, 'CREATE TABLE numbers AS SELECT 1 AS n');
  const segment = await query(orders, 'SELECT pg_walfile_name(pg_switch_wal())');
  const isArchived = `SELECT last_archived_wal >= '${segment}' FROM pg_stat_archiver`;
  await expect.poll(() => query(orders, isArchived), slowly).toBe('t');
  await changeFiles(
    key,
    `*/${segment}.gz`,
    'dd if=/dev/zero of=$0 bs=1 seek=60 count=40 conv=notrunc',
  );
  await startScheduledTest(5);
  await waitForCleanup();
  expect(await readOrders()).toMatchObject({
    restoreTest: { status: 'failed', reason: expect.stringContaining('missing or damaged') },
  });
  expect(await readOverview()).toContain('Its backups could not be restored');
  expect(await readNumbers(orders)).toEqual([1]);
});

it("reports a wrong key for the bucket with the first backup's failure", long, async () => {
  const late = `late.${namespace}`;
  const setKey = (value: string) => {
    const patch = `--patch=${JSON.stringify({ stringData: { key: value } })}`;
    return kubectl('-n', namespace, 'patch', 'secret/windlass-backups', patch);
  };
  const why = async () => (await deployer.run('why', late)).stdout;
  const document = { database: 'late', namespace, ...small, backupSchedule: null };
  await deployer.pipe(JSON.stringify(document), 'apply', '-f', '-');
  await setKey('wrong');
  await deployer.succeed('db', 'schedule-backups', late, '--backup-schedule=0 0 29 2 *');
  expect(await why()).toMatch(/No backup has succeeded yet|The first backup failed/);
  const listBackups = () => deployer.succeed('get', 'backups', late);
  await expect.poll(listBackups, slowly).toContain('failed');
  await expect.poll(why, { timeout: 30_000, interval: 1_000 }).toContain('The first backup failed');

  await setKey(`${key.id}-secret`);
  // The plugin caches the Secret.
  await expect
    .poll(async () => (await deployer.run('db', 'backup', late)).exitCode, slowly)
    .toBe(0);
  await expect.poll(why, slowly).toContain('Healthy for');
});
