/** The codes of operations, and the migrations that add them. */
import type { OperationProgress } from '@windlass/database-model/planner';
import {
  everything,
  openTestDatabase,
  readMigration,
  type TestDatabase,
} from '@windlass/postgres/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createDatabaseStore, type DatabaseStore } from './store.ts';
import { checkAndClose, createStoreCalls, result, settled } from './testing/test-store.ts';

let db: TestDatabase;
let store: DatabaseStore;
beforeAll(async () => {
  db = await openTestDatabase();
  store = createDatabaseStore(db.postgres);
});
afterAll(() => checkAndClose(db));

const { lease, requestOperation, settledDatabase } = createStoreCalls(() => store);
const read = (id: string) => store.getOperation(everything, id);
const open = { kind: 'open', step: 'pending', reason: '', recheckMs: 0, hasFailed: false } as const;

/** Runs a restart of a new database, with one check for each progress. Returns its ID. */
async function restart(name: string, ...checks: readonly OperationProgress[]): Promise<string> {
  const database = await settledDatabase(name);
  const { id } = await requestOperation(name, 'restart');
  for (const each of checks) await store.recordAndRelease(await lease(database), result(each));
  return id;
}

/** Like an earlier version, which doesn't know the new columns. */
async function failWithoutCode(id: string, reason: string): Promise<void> {
  await db.rows(
    `UPDATE database_operations
        SET status = 'failed', step = 'ended', reason = $2, settled = true, ended_at = now()
      WHERE id = $1`,
    [id, reason],
  );
}

it('records why an operation has failed, and which one has stopped another', async () => {
  const database = await settledDatabase('stopped');
  const backup = await requestOperation('stopped', 'backup');
  const update = await requestOperation('stopped', 'update');
  const failure = { ...settled, status: 'failed', code: 'operator-failed' } as const;
  await store.recordAndRelease(await lease(database), result(failure));
  expect([await read(backup.id), await read(update.id)]).toMatchObject([
    { code: 'operator-failed' },
    { code: 'dependency-failed', parameters: { dependency: 'backup' } },
  ]);
});

it('keeps the code of an overdue operation, like its status', async () => {
  const id = await restart('late', { kind: 'overdue', reason: '', recheckMs: 0 }, settled);
  expect(await read(id)).toMatchObject({ status: 'deadline', code: 'deadline', isSettled: true });
});

it('shows the code of a later version as unknown', async () => {
  const id = await restart('later', settled);
  await db.rows(`UPDATE database_operations SET code = 'not-invented-yet' WHERE id = $1`, [id]);
  expect(await read(id)).toMatchObject({ code: 'unknown' });
});

it('is filled in for what an earlier version has ended, or was about to end', async () => {
  const [failed, done] = [await restart('ended', open), await restart('succeeded', settled)];
  const ending = await restart('ending', open);
  await failWithoutCode(failed, 'no');
  await db.rows('UPDATE database_operations SET code = NULL WHERE id = $1', [done]);
  const lastStep = { kind: 'end', status: 'failed', reason: 'no' };
  await db.rows('UPDATE database_operations SET last_step = $2 WHERE id = $1', [ending, lastStep]);

  await db.rows(await readMigration('20270110010000_all_operation_codes'));
  expect(await Promise.all([failed, done, ending].map(read))).toMatchObject([
    { code: 'unknown' },
    { code: 'done' },
    { code: null, lastStep: { ...lastStep, code: 'unknown' } },
  ]);
});

it('is given to existing rows by the migration, which leaves open operations alone', async () => {
  const codesByReason = {
    'It was not started, because it depends on the schedule-backups operation before it, which did not succeed.':
      'dependency-failed',
    'Kubernetes rejected the attempt to stop it: forbidden': 'stop-rejected',
    "Backups need the ObjectStore windlass in the database's namespace.": 'backups-unavailable',
    'Backups require KubeStash, which is not installed in the cluster.': 'backups-unavailable',
    'Backups are not configured. Set BACKUP_ENCRYPTION_SECRET on the worker.':
      'backups-unavailable',
    "The cluster doesn't serve ScheduledBackups.": 'backups-unavailable',
    'The operator failed: Backups require more space': 'failed',
  };
  const ids = [await restart('running', open), await restart('finished', settled)];
  for (const [index, reason] of Object.keys(codesByReason).entries()) {
    const id = await restart(`old-${index}`);
    await failWithoutCode(id, reason);
    ids.push(id);
  }
  await db.rows('ALTER TABLE database_operations DROP COLUMN code, DROP COLUMN parameters');
  await db.rows(await readMigration('20270105040000_operation_codes'));

  const operations = await Promise.all(ids.map(read));
  expect(operations.map((each) => each?.code)).toEqual([
    null,
    'done',
    ...Object.values(codesByReason),
  ]);
  expect(operations[0]).toMatchObject({ status: 'running', isSettled: false });
  expect(operations.slice(1, 3).map((each) => each?.parameters)).toEqual([
    {},
    { dependency: 'schedule-backups' },
  ]);
});
