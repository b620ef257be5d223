/** With default settings, a database keeps what it has acknowledged: in a failover, and when it is deleted. */
import { expect, it } from 'vitest';
import { setReachable } from './bucket.ts';
import { listCompletedBackups, query } from './database-objects.ts';
import { installDatabaseTeam } from './database-team.test-support.ts';
import { until } from './until.test-support.ts';
import { connectAccount } from './windlass.ts';

const namespace = 'shop';
const small = ['--engine=postgres', '--cpu=100m', '--memory=256Mi', '--storage=1Gi'];
const waitMs = 300_000;

installDatabaseTeam(namespace, { hasBackups: true });

async function createWithRow(name: string, ...args: readonly string[]) {
  const windlass = await connectAccount('ada');
  await windlass.succeed('db', 'create', name, ...small, ...args);
  await until(async () => (await listCompletedBackups(name)).length > 0, waitMs);
  await query(name, 'CREATE TABLE numbers AS SELECT 42 AS n');
  return windlass;
}

it('makes three replicas synchronous, and scales them down again', async () => {
  const windlass = await connectAccount('ada');
  const database = `stock.${namespace}`;
  const readStandbys = () => query(database, 'SHOW synchronous_standby_names');
  await windlass.succeed(
    'db',
    'create',
    database,
    ...small,
    '--replicas=3',
    '--backup-schedule=none',
  );
  expect(await readStandbys()).toMatch(/^ANY 1/);
  expect(await windlass.run('db', 'scale', database, '--replicas=2')).toMatchObject({
    exitCode: 2,
  });
  await windlass.succeed('db', 'scale', database, '--replicas=1');
  expect(await readStandbys()).toBe('');
  await windlass.succeed('db', 'scale', database, '--replicas=3');
  expect(await readStandbys()).toMatch(/^ANY 1/);
  await windlass.succeed('db', 'delete', database, '--delete-data', '--yes');
});

it('restores the row that was written right before the deletion', async () => {
  const [database, copy] = [`orders.${namespace}`, `copy.${namespace}`];
  const windlass = await createWithRow(database);
  // The reconciler's next run would take up to five minutes.
  await expect
    .poll(() => windlass.succeed('get', 'databases', '-n', namespace), { timeout: 30_000 })
    .toMatch(/orders .* \d+ ?(?:s|min) ago/);
  await windlass.succeed('db', 'delete', database, '--delete-data', '--yes');
  await windlass.succeed('db', 'restore', database, copy);
  expect(await query(copy, 'SELECT n FROM numbers')).toBe('42');
  await windlass.succeed('db', 'delete', copy, '--delete-data', '--yes');
});

it('deletes a database whose bucket is down, and says what may be missing', async () => {
  const database = `posts.${namespace}`;
  const windlass = await createWithRow(database);
  await setReachable({ id: namespace, folder: namespace }, false);
  expect(await windlass.run('db', 'delete', database, '--delete-data', '--yes')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('could not be uploaded'),
  });
});
