/** A disk really fills up, PostgreSQL stops, and one command brings it back with all its rows. */
import { required } from '@windlass/base';
import type { CommandOutcome } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kubectl } from './cluster.ts';
import { findPrimary, listObjects, query, readNumbers } from './database-objects.ts';
import { installDatabaseTeam } from './database-team.test-support.ts';
import { createSmallVolumes, type SmallVolumes } from './small-volumes.ts';
import { until } from './until.test-support.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const namespace = 'full-disk';
const sizeMi = 256;
const segmentMi = 16;
const clusters = 'clusters.postgresql.cnpg.io';
const succeeded = { exitCode: 0 };
const concurrently = { concurrent: true, timeout: 900_000 };

let owner: Windlass;
let responder: Windlass;
let volumes: SmallVolumes | undefined;
const databases: string[] = [];

installDatabaseTeam('full-disk');
beforeAll(async () => {
  [owner, responder] = await Promise.all([connectAccount('ada'), connectAccount('ken')]);
  volumes = await createSmallVolumes(namespace, { count: 3, sizeMi });
});
afterAll(async () => {
  await Promise.all(
    databases.map((each) => owner.run('db', 'delete', each, '--delete-data', '--yes')),
  );
  await volumes?.remove();
});

it('rescues a primary past a restart, with the command that why names', concurrently, async () => {
  const database = await create('orders', 1);
  await query(database, "SELECT pg_create_physical_replication_slot('forgotten', true)");
  const acknowledged = await fillSegments(database, 1, 4);
  // A stopped PostgreSQL has no metrics, so the cause comes from the last reading.
  await until(async () => {
    const { usage } = JSON.parse(await owner.succeed('get', 'database', database, '--output=json'));
    expect(usage.disk?.walBytes).toBeGreaterThanOrEqual(5 * segmentMi * 2 ** 20);
  });
  acknowledged.push(...(await fillSegments(database, 5, sizeMi / segmentMi)));
  await waitUntilFull(database);
  await responder.succeed('db', 'restart', database, '--no-wait');

  const { stdout: diagnosis } = await responder.run('why', `database/${database}`);
  expect(diagnosis).toContain('forgotten');
  const command = required(/windlass (db grow .+?)(?: {2}#.*)?$/m.exec(diagnosis)?.[1], diagnosis);
  await expectRescue(database, responder.run(...command.split(/\s+/)));
  expect(await readNumbers(database)).toEqual(expect.arrayContaining(acknowledged));
  expect(await fillSegments(database, 100, 3)).toHaveLength(3);
});

it('rescues a replica with a file, while the primary keeps running', concurrently, async () => {
  const database = await create('pair', 2);
  const primary = await findPrimary(database);
  const [pod] = await listObjects(database, 'pods', '--selector=cnpg.io/instanceRole=replica');
  const replica = required(pod, 'the replica').metadata.name;
  const exec = ['-n', namespace, 'exec', replica, '--container=postgres', '--'];
  // This fails when the disk is full.
  await Promise.allSettled([
    kubectl(...exec, 'cp', '/dev/zero', '/var/lib/postgresql/data/ballast'),
  ]);
  expect(await fillSegments(database, 1, 4)).toHaveLength(4);
  // A replica that can't write its WAL only falls behind. It stops at its next start.
  await kubectl('-n', namespace, 'delete', 'pod', replica, '--wait=false');
  await waitUntilFull(database);
  expect(await why(database)).toContain(`stopped in ${replica},`);

  await expectRescue(database, owner.apply({ database, engine: 'postgres', storage: '2Gi' }));
  expect(await findPrimary(database)).toBe(primary);
  const count = ['psql', 'app', '-Atc', 'SELECT count(*) FROM numbers'];
  await until(async () => expect(await kubectl(...exec, ...count)).toBe('4\n'));
});

/** On one line, because the command wraps its sentences. */
async function why(database: string): Promise<string> {
  return (await responder.run('why', `database/${database}`)).stdout.replaceAll(/\s+/g, ' ');
}

async function create(name: string, replicas: number): Promise<string> {
  const database = `${name}.${namespace}`;
  databases.push(database);
  const size = { replicas, cpu: '100m', memory: '640Mi', storage: `${sizeMi}Mi` };
  const file = { database, engine: 'postgres', storageClass: namespace, backupSchedule: null };
  expect(await owner.apply({ ...file, ...size })).toMatchObject(succeeded);
  await query(database, 'CREATE TABLE numbers (n int)');
  return database;
}

/** Writes each row into a WAL segment of its own, until that fails. Returns the acknowledged rows. */
async function fillSegments(database: string, first: number, count: number): Promise<number[]> {
  const acknowledged: number[] = [];
  for (let n = first; n < first + count; n += 1) {
    const insert = `SELECT pg_switch_wal(); INSERT INTO numbers VALUES (${n})`;
    const [{ status }] = await Promise.allSettled([query(database, insert)]);
    if (status === 'rejected') break;
    acknowledged.push(n);
  }
  return acknowledged;
}

/** In this phase, the operator no longer expands the claims. */
async function waitUntilFull(database: string): Promise<void> {
  const status = { phase: 'Not enough disk space' };
  await until(async () =>
    expect(await listObjects(database, clusters)).toMatchObject([{ status }]),
  );
  await until(async () => expect(await why(database)).toContain('The disk is full'));
}

async function expectRescue(database: string, command: Promise<CommandOutcome>): Promise<void> {
  const delivery = until(async () => {
    await volumes?.expand();
    for (const claim of await listObjects(database, 'pvc'))
      expect(claim).toMatchObject({ status: { capacity: { storage: '2Gi' } } });
  });
  await Promise.all([expect(command).resolves.toMatchObject(succeeded), delivery]);
  expect(await listObjects(database, clusters)).toMatchObject([
    { spec: { storage: { size: '2Gi' } } },
  ]);
  expect(await why(database)).toContain('Healthy');
}
