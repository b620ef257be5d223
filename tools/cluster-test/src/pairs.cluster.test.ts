/**
 * A creation, a resize or a backup hangs on CloudNativePG, and the user deletes the database,
 * corrects the file, or cancels. The groups run at the same time, and their tests in order.
 */
import { required } from '@windlass/base';
import type { CommandOutcome } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createBucket, createStore } from './bucket.ts';
import { installPlugin } from './cloudnative-pg.ts';
import { kubectl } from './cluster.ts';
import { findPrimary, listCompletedBackups, listObjects, query } from './database-objects.ts';
import { settings } from './settings.ts';
import { connectMember, installForTeams } from './teams.test-support.ts';
import { until } from './until.test-support.ts';
import type { Windlass } from './windlass.ts';

const namespace = 'shop-prod';
const key = { id: 'shop', folder: namespace };
const small = { cpu: '100m', memory: '256Mi', storage: '1Gi', backupSchedule: null };
const tooLarge = { memory: '2000Gi' };
const corrected = { memory: '300Mi' };
const inOrder = { concurrent: false };
const succeeded = { exitCode: 0 };

let windlass: Windlass;
let removePlugin: (() => Promise<void>) | undefined;

// Hooks run in reverse order here, so the databases are gone before their plugin.
afterAll(async () => {
  if (!settings.keep) await removePlugin?.();
});
installForTeams([namespace]);
beforeAll(async () => {
  [removePlugin] = await Promise.all([installPlugin(), createBucket([key])]);
  await createStore('docs/reference/databases.md', namespace, key);
  windlass = await connectMember(namespace);
});

describe('a creation that hangs', { concurrent: true }, () => {
  async function hang(name: string): Promise<string> {
    const database = `${name}.${namespace}`;
    expect(await apply(database, { ...small, ...tooLarge }, '--no-wait')).toMatchObject(succeeded);
    await until(async () => expect(await listPods(database)).toEqual(['Pending 2000Gi']));
    return database;
  }

  it('is deleted', async () => {
    const database = await hang('unwanted');
    expect(await remove(database)).toMatchObject(succeeded);
    await expectGone(database);
  });

  it('is corrected, after the deletion that apply names', async () => {
    const database = await hang('mistyped');
    await waitUntilStuck(database);
    const rejected = await apply(database, small);
    expect(rejected).not.toMatchObject(succeeded);
    await follow(rejected, 'delete', '--yes');
    expect(await apply(database, small)).toMatchObject(succeeded);
    await until(async () => expect(await listPods(database)).toEqual(['Running 256Mi']));
    expect(await query(database, 'SELECT 1')).toBe('1');
  });

  it("can't be cancelled, but the deletion that cancel names works", async () => {
    const database = await hang('regretted');
    const operations = await windlass.succeed('get', 'operations', database, '--output=json');
    const id = required(/"id": ?"([^"]+)"/.exec(operations)?.[1], 'the creation');
    await follow(await windlass.run('db', 'cancel', id), 'delete', '--yes');
    await expectGone(database);
  });
});

describe('a resize that hangs', { concurrent: true }, () => {
  async function hang(database: string): Promise<void> {
    expect(await apply(database, tooLarge, '--no-wait')).toMatchObject(succeeded);
    await until(async () => expect(await listPods(database)).toEqual(['Pending 2000Gi']));
  }

  it('is corrected', async () => {
    const database = await create('resized');
    await hang(database);
    expect(await apply(database, corrected)).toMatchObject(succeeded);
    await expectRunning(database, '300Mi');
  });

  it('is cancelled as why suggests; and another is deleted past a queued restart', async () => {
    const database = await create('reverted');
    await hang(database);
    await follow(await waitUntilStuck(database), 'cancel');
    await expectRunning(database, '256Mi');

    await hang(database);
    await windlass.succeed('db', 'restart', database, '--no-wait');
    expect(await remove(database)).toMatchObject(succeeded);
    await expectGone(database);
  });
});

describe('a backup that hangs', { concurrent: true }, () => {
  const database = `saved.${namespace}`;
  const listUnfinished = async () =>
    (await listObjects<Item>(database, 'backups.postgresql.cnpg.io'))
      .map(({ status }) => status?.phase)
      .filter((phase) => phase !== 'completed');

  /** A backup begins with a checkpoint. So does a shutdown, which waits for the end of `act`. */
  async function whileHanging(act: (id: string) => Promise<unknown>): Promise<void> {
    const exec = ['exec', await findPrimary(database), '--container=postgres', '--', 'sh', '-c'];
    const pid = await query(
      database,
      "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'",
    );
    await kubectl('-n', namespace, ...exec, `kill -STOP ${pid}`);
    try {
      const id = await windlass.succeed('db', 'backup', database, '--no-wait', '--output=name');
      await until(async () =>
        expect(await listUnfinished()).toEqual([expect.stringMatching(/started|running/)]),
      );
      await act(id.trim());
      expect(await listUnfinished()).toEqual([]);
    } finally {
      await kubectl('-n', namespace, ...exec, `kill -CONT ${pid}`);
    }
  }

  it('is cancelled, and the next backup succeeds', inOrder, async () => {
    // Twelve hours away, so that only its immediate backup runs.
    await create('saved', { backupSchedule: `0 ${(new Date().getUTCHours() + 12) % 24} * * *` });
    await until(async () => expect(await listCompletedBackups(database)).toHaveLength(1));
    await whileHanging((id) => windlass.succeed('db', 'cancel', id));
    await windlass.succeed('db', 'backup', database);
    expect(await listCompletedBackups(database)).toHaveLength(2);
  });

  it('gives way to a corrected file, with the command that apply names', inOrder, async () => {
    await whileHanging(async () => follow(await apply(database, corrected, '--no-wait'), 'cancel'));
    expect(await apply(database, corrected)).toMatchObject(succeeded);
    await expectRunning(database, '300Mi');
  });

  it('holds a deletion back, until it is cancelled', inOrder, async () => {
    await whileHanging(async () => {
      const waiting = await remove(database, '--timeout=10s');
      expect(await listObjects(database, 'clusters.postgresql.cnpg.io')).toHaveLength(1);
      await follow(waiting, 'cancel');
    });
    await expectGone(database);
  });
});

describe('an expansion that is never delivered', { concurrent: true }, () => {
  it("is corrected, although the operator's webhook rejects a smaller size", async ({
    skip,
    onTestFinished,
  }) => {
    const classes = await kubectl('get', 'storageclasses', '--output=json');
    skip(classes.includes('"allowVolumeExpansion": true'), 'this cluster can expand volumes');
    const storageClass: string = JSON.parse(classes).items[0].metadata.name;
    // The class then accepts larger requests, but nothing expands its volumes.
    const allowExpansion = async (allowVolumeExpansion: boolean) => {
      const patch = JSON.stringify({ allowVolumeExpansion });
      await kubectl('patch', 'storageclass', storageClass, '--patch', patch);
    };
    await allowExpansion(true);
    onTestFinished(() => allowExpansion(false));
    const database = await create('grown', { storageClass });
    for (const storage of ['60Gi', '30Gi']) {
      expect(await apply(database, { storage }, '--no-wait')).toMatchObject(succeeded);
      await until(async () =>
        expect(await listObjects(database, 'pvc')).toMatchObject([
          { spec: { resources: { requests: { storage } } } },
        ]),
      );
    }
    const [cluster] = await listObjects(database, 'clusters.postgresql.cnpg.io');
    expect(cluster).toMatchObject({ spec: { storage: { size: '30Gi' } } });
    expect(cluster).not.toHaveProperty(['metadata', 'annotations', 'cnpg.io/validation']);
  });
});

type Item = {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly containers?: readonly { resources: { requests: { memory: string } } }[];
  };
  readonly status?: { readonly phase?: string };
};

function apply(database: string, fields: object, ...args: readonly string[]) {
  return windlass.apply({ database, engine: 'postgres', ...fields }, ...args);
}

function remove(database: string, ...args: readonly string[]) {
  return windlass.run('db', 'delete', database, '--delete-data', '--yes', ...args);
}

async function create(name: string, fields = {}): Promise<string> {
  const database = `${name}.${namespace}`;
  expect(await apply(database, { ...small, ...fields })).toMatchObject(succeeded);
  await query(database, "CREATE TABLE kept AS SELECT 'row'");
  return database;
}

/** Runs the `windlass db` command with this verb that an output suggests. */
async function follow(
  { stdout, stderr }: CommandOutcome,
  verb: string,
  ...args: readonly string[]
) {
  const command = new RegExp(`windlass (db ${verb} .+?)(?: {2}#.*)?$`, 'm').exec(
    stdout + stderr,
  )?.[1];
  await windlass.succeed(
    ...required(command, `db ${verb} in: ${stdout}${stderr}`).split(/\s+/),
    ...args,
  );
}

async function waitUntilStuck(database: string): Promise<CommandOutcome> {
  const why = () => windlass.run('why', `database/${database}`);
  await until(async () => expect((await why()).stdout).toContain('may be stuck'));
  return why();
}

/** The phase and memory of each pod that hasn't completed. */
async function listPods(database: string): Promise<readonly string[]> {
  const pods = await listObjects<Item>(
    database,
    'pods',
    '--field-selector=status.phase!=Succeeded',
  );
  return pods.map(
    ({ spec, status }) => `${status?.phase} ${spec.containers?.[0]?.resources.requests.memory}`,
  );
}

async function expectRunning(database: string, memory: string): Promise<void> {
  await until(async () => expect(await listPods(database)).toEqual([`Running ${memory}`]));
  await until(async () => expect(await query(database, 'TABLE kept')).toBe('row'));
}

async function expectGone(database: string): Promise<void> {
  await until(async () =>
    expect(await listObjects(database, 'clusters.postgresql.cnpg.io,jobs,pods,pvc')).toEqual([]),
  );
}
