/** Damaged archives and careless owners, with CloudNativePG. The tests of each group build on each other. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { changeFiles, createBucket, createStore } from './bucket.ts';
import { installPlugin } from './cloudnative-pg.ts';
import { kubectl } from './cluster.ts';
import { listCompletedBackups, listObjects, query, readNumbers } from './database-objects.ts';
import { settings } from './settings.ts';
import { connectMember, installForTeams } from './teams.test-support.ts';
import { until } from './until.test-support.ts';
import type { Windlass } from './windlass.ts';

const namespace = 'shop-prod';
const key = { id: 'shop', folder: namespace };
const waitMs = 480_000;
const inOrder = { concurrent: false, timeout: 900_000 };
const small = ['--engine=postgres', '--cpu=200m', '--memory=256Mi', '--storage=1Gi'];

let shop: Windlass;
let removePlugin: (() => Promise<void>) | undefined;

afterAll(async () => {
  if (!settings.keep) await removePlugin?.();
});
installForTeams(
  [namespace],
  '--set=settings.RECONCILE_INTERVAL=15,settings.DATABASE_EXTENSIONS=postgis\\,absent',
);

beforeAll(async () => {
  [removePlugin] = await Promise.all([installPlugin(), createBucket([key])]);
  await createStore('docs/reference/databases.md', namespace, key);
  shop = await connectMember(namespace);
});

describe('a damaged archive', { concurrent: true }, () => {
  const orders = 'orders.shop-prod';
  const segments: string[] = [];

  async function damage(index: number, script: string): Promise<AsyncDisposable> {
    const pattern = `*/orders-?????/*/${segments.at(index)}.gz`;
    await changeFiles(key, pattern, `cp $0 /data/saved; echo $0 >/data/path; ${script}`);
    return {
      [Symbol.asyncDispose]: () =>
        changeFiles(key, `/data/${namespace}`, 'cp /data/saved $(cat /data/path)'),
    };
  }

  it('fails the drill without its last segment', inOrder, async () => {
    await createWithBackup(orders);
    for (const n of [1, 2, 3]) segments.push(await archiveRow(orders, n));
    await using _ = await damage(-1, 'rm $0');
    await expectFailure(/incomplete.*position 0\/\w+, but .* 0\/\w+/, 'db', 'verify', orders);
    expect((await shop.run('why', orders)).stdout).toContain('could not be restored');
  });

  it('fails the drill with a corrupt segment', inOrder, async () => {
    await using _ = await damage(-1, 'dd if=/dev/zero of=$0 bs=1 seek=60 count=40 conv=notrunc');
    expect(await expectFailure(/incomplete/, 'db', 'verify', orders)).toContain(
      'Deleted orders-verify',
    );
  });

  it('fails with a gap, and keeps the rest until a retry accepts it', inOrder, async () => {
    await using _ = await damage(1, 'rm $0');
    await expectFailure(/incomplete/, 'db', 'verify', orders);
    const stderr = await expectFailure(/incomplete/, 'db', 'restore', orders, 'rest.shop-prod');
    expect(await readNumbers('rest.shop-prod')).toEqual([1]);
    const applied = await shop.apply({ database: 'rest', namespace, engine: 'postgres' });
    expect(applied.stderr).toContain('accept the data');
    await shop.succeed('db', 'retry', /db retry ([\w-]+)/.exec(stderr)?.[1] ?? '');
    expect((await shop.run('why', orders)).stdout).toContain('could not be restored');
    await remove('rest.shop-prod');
  });

  it('passes the drill when it is intact, and its database is quiet', inOrder, async () => {
    await shop.succeed('db', 'verify', orders);
    expect((await shop.run('why', orders)).stdout).not.toContain('could not be restored');
  });

  it('is still checked after its database was halted and deleted', inOrder, async () => {
    await shop.succeed('db', 'halt', orders);
    await remove(orders);
    await using _ = await damage(1, 'rm $0');
    await expectFailure(/incomplete/, 'db', 'restore', orders, orders);
    expect(await readNumbers(orders)).toEqual([1]);
  });
});

describe('a quiet database', { concurrent: true }, () => {
  const posts = 'posts.shop-prod';
  const readSchedules = () => listObjects(posts, 'scheduledbackups');
  let quietSince: Date;

  it('names a parameter that is too low for its WAL', inOrder, async () => {
    await createWithBackup(posts, '--extensions=postgis');
    await shop.succeed('db', 'reconfigure', posts, '--config=max_connections=120');
    await archiveRow(posts, 1);
    quietSince = new Date();
    await expectFailure(
      /max_connections = 100 .* 120.*in its config/,
      'db',
      'restore',
      posts,
      'low.shop-prod',
      '--config=none',
    );
    expect((await shop.run('why', posts)).stdout).not.toContain('could not be restored');
  });

  it('gets its suspended schedule back', inOrder, async () => {
    const [schedule] = await readSchedules();
    await kubectl(
      '-n',
      namespace,
      'patch',
      `scheduledbackup/${schedule?.metadata.name}`,
      '--type=merge',
      '--patch={"spec":{"suspend":true}}',
    );
    await until(
      async () => expect(await readSchedules()).toMatchObject([{ spec: { suspend: false } }]),
      waitMs,
    );
  });

  it('is restored to a time after its last transaction', inOrder, async () => {
    // Autovacuum commits transactions too, within a minute of the last write.
    const time = new Date(quietSince.getTime() + 65_000);
    await sleep(Math.max(0, time.getTime() + 362_000 - Date.now()));
    await shop.succeed('db', 'restore', posts, 'late.shop-prod', `--time=${time.toISOString()}`);
    expect(await readNumbers('late.shop-prod')).toEqual([1]);
    expect(await shop.succeed('get', 'database', 'late.shop-prod', '-o', 'json')).toContain(
      'toEnd',
    );
  });

  it('gets its deleted schedule back', inOrder, async () => {
    const [schedule] = await readSchedules();
    await kubectl('-n', namespace, 'delete', `scheduledbackup/${schedule?.metadata.name}`);
    await until(async () => expect(await readSchedules()).toHaveLength(1), waitMs);
  });

  it('has a warning when its backups are turned off', inOrder, async () => {
    const { stderr } = await shop.run(
      'db',
      'schedule-backups',
      posts,
      '--backup-schedule=none',
      '--no-wait',
    );
    expect(stderr).toContain('windlass db backup posts');
  });
});

describe('a single instance', { concurrent: true }, () => {
  const maps = 'maps.shop-prod';

  it('gets the extensions that its image has, and loses none', inOrder, async () => {
    await shop.succeed('db', 'create', maps, ...small, '--backup-schedule=none');
    await expectFailure(
      /"absent" is not available/,
      'db',
      'set-extensions',
      maps,
      '--extensions=absent',
    );
    expect(
      await kubectl('-n', namespace, 'get', 'databases', '--output=jsonpath={..spec}'),
    ).not.toContain('absent');
    for (const names of ['postgis', 'none']) {
      await shop.succeed('db', 'set-extensions', maps, `--extensions=${names}`);
      expect(
        await query(maps, 'SET ROLE app; SELECT ST_Distance(ST_Point(0, 0), ST_Point(3, 4))'),
      ).toMatch(/^5$/m);
    }
  });

  it("doesn't block the drain of its node", inOrder, async () => {
    const [cluster] = await listObjects(maps, 'clusters.postgresql.cnpg.io');
    const pods = `--pod-selector=cnpg.io/cluster=${cluster?.metadata.name}`;
    // The server checks disruption budgets in a dry run too.
    const options = ['--delete-emptydir-data', '--dry-run=server', '--timeout=20s'];
    expect(await kubectl('drain', '--selector=kubernetes.io/os', pods, ...options)).toContain(
      'evicting pod',
    );
  });

  it("comes back when a resize that can't be scheduled is corrected", inOrder, async () => {
    await query(maps, 'CREATE TABLE numbers AS SELECT 7 AS n');
    await resizeTooFar();
    const file = { database: 'maps', namespace, engine: 'postgres', config: { work_mem: '2MB' } };
    expect(await shop.apply({ ...file, memory: '300Mi' })).toMatchObject({ exitCode: 0 });
    expect(await readNumbers(maps)).toEqual([7]);
    const resources = { requests: { cpu: '250m', memory: '300Mi' } };
    expect(await listObjects(maps, 'pods')).toMatchObject([
      { spec: { containers: [{ resources }] } },
    ]);
  });

  it('can be deleted during such a resize', inOrder, async () => {
    await resizeTooFar();
    await remove(maps);
    expect(await listObjects(maps, 'clusters.postgresql.cnpg.io')).toEqual([]);
  });

  async function resizeTooFar(): Promise<void> {
    await shop.succeed('db', 'resize', maps, '--cpu=250m', '--memory=4000Gi', '--no-wait');
    await until(
      async () =>
        expect(await listObjects(maps, 'pods')).toMatchObject([{ status: { phase: 'Pending' } }]),
      waitMs,
    );
  }
});

async function createWithBackup(database: string, ...args: readonly string[]): Promise<void> {
  // A second backup would make the damaged segments unnecessary.
  await shop.succeed('db', 'create', database, ...small, '--backup-schedule=0 0 29 2 *', ...args);
  await until(async () => expect(await listCompletedBackups(database)).toHaveLength(1), waitMs);
  await query(database, 'CREATE TABLE numbers (n int)');
}

/** Returns the name of the row's WAL segment, once it is in the archive. */
async function archiveRow(database: string, n: number): Promise<string> {
  await query(database, `INSERT INTO numbers VALUES (${n})`);
  const segment = await query(database, 'SELECT pg_walfile_name(pg_switch_wal())');
  const isArchived = `SELECT last_archived_wal >= '${segment}' FROM pg_stat_archiver`;
  await until(async () => expect(await query(database, isArchived)).toBe('t'), waitMs);
  return segment;
}

async function expectFailure(message: RegExp, ...args: readonly string[]): Promise<string> {
  const { exitCode, stderr } = await shop.run(...args);
  console.log(stderr);
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(message)]);
  return stderr;
}

function remove(database: string): Promise<string> {
  return shop.succeed('db', 'delete', database, '--delete-data', '--yes');
}
