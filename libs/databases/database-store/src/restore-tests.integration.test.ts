import { addStops, type RestoreSource } from '@windlass/database-model';
import type { OperationProgress } from '@windlass/database-model/planner';
import { everything, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { DatabaseRecord } from './contract.ts';
import { startTest, takeTestTurn } from './restore-tests.ts';
import { createDatabaseStore, type DatabaseStore } from './store.ts';
import {
  accepting,
  checkAndClose,
  createStoreCalls,
  result,
  settled,
  spec,
} from './testing/test-store.ts';

let db: TestDatabase;
let store: DatabaseStore;
let orders: DatabaseRecord;
let copies = 0;
const { lease, required, requestOperation, settledDatabase } = createStoreCalls(() => store);
const hourMs = 3_600_000;
const submitted = {
  kind: 'open',
  step: 'progressing',
  reason: '',
  recheckMs: 0,
  hasFailed: false,
} as const;
const failed = { ...settled, status: 'failed', reason: 'no' } as const;
const overdue = { kind: 'overdue', reason: '', recheckMs: 0 } as const;
const deletion = { type: 'delete', removesData: true, createdBy: 'windlass' };

beforeAll(async () => {
  db = await openTestDatabase();
  store = createDatabaseStore(db.postgres);
});
beforeEach(async () => {
  await db.rows('DELETE FROM database_operations');
  await db.rows('DELETE FROM databases');
  orders = await addDue('orders');
});
afterAll(() => checkAndClose(db));

const update = ({ id }: DatabaseRecord, columns: string) =>
  db.rows(`UPDATE databases SET ${columns} WHERE id = '${id}'`);
const check = async (database: DatabaseRecord, progress: OperationProgress | null) =>
  store.recordAndRelease(await lease(database), result(progress));
const readOpen = async (database: DatabaseRecord) => (await store.readQueue(database)).unsettled;
const claim = async () => (await store.claimDueTest(hourMs))?.name;

async function addDue(name: string, namespace = 'default'): Promise<DatabaseRecord> {
  const due = `verify_every_days = 7, verify_at = now() - interval '1 min'`;
  await update(await settledDatabase(name), `${due}, namespace = '${namespace}'`);
  return required(name);
}

function toCopy(original: DatabaseRecord, source: RestoreSource = {}) {
  copies += 1;
  const name = `copy-${copies}`;
  const { id, namespace, engine, operator } = original;
  const restored = { ...spec, backupsDeclined: true, restoredFrom: { ...source, databaseId: id } };
  const names = { name, namespace, resourceName: name };
  return { ...accepting, ...names, engine, operator, spec: restored, deletionProtection: false };
}

async function start(source: RestoreSource = {}) {
  const outcome = await store.transaction((tx) => startTest(tx, orders, toCopy(orders, source)));
  if (outcome.kind !== 'accepted') throw new Error(outcome.kind);
  return { copy: outcome.database, creationId: outcome.operation.id };
}

it.each([
  ['a restored dump', {}, [submitted, settled], 'proven'],
  ['a complete archive', { archive: 'a', provenUntil: 'then' }, [submitted, settled], 'proven'],
  ['an unchecked archive', { archive: 'a' }, [submitted, settled], 'skipped'],
  ['a failure', {}, [submitted, failed], 'failed'],
  ['a gap that is found after a crash', { isIncomplete: true }, [failed], 'failed'],
  ['a restore that hangs', {}, [submitted, overdue], 'failed'],
  ['a copy that is rejected', {}, [failed], 'skipped'],
] as const)('records %s, and deletes only the copy', async (_name, source, steps, status) => {
  const { copy, creationId } = await start(source);
  for (const step of steps) await check(copy, step);
  const isProven = status === 'proven';
  const { restoreTest, verifyAt, lastRestoredAt, restoreFailedAt } = await required('orders');
  expect(restoreTest?.status).toBe(status);
  expect([lastRestoredAt !== null, restoreFailedAt !== null]).toEqual([
    isProven,
    status === 'failed',
  ]);
  expect(Math.round((Number(verifyAt) - Date.now()) / hourMs)).toBe(isProven ? 7 * 24 : 6);
  expect((await store.getOperation(everything, creationId))?.status).toBe(
    isProven ? 'done' : 'failed',
  );
  expect(await readOpen(copy)).toMatchObject([deletion]);
  expect(await readOpen(orders)).toEqual([]);
});

it("never deletes a user's copy, whatever its name, and can't mark a database with backups", async () => {
  await store.createDatabase({ ...toCopy(orders), name: 'orders-verify-abc12' });
  const own = await required('orders-verify-abc12');
  await check(own, settled);
  await check(own, null);
  expect(await readOpen(own)).toEqual([]);
  await expect(update(orders, `test_of = '${own.id}'`)).rejects.toThrow('test_of_check');
});

it("counts a user's failed restore, although its copy has stopped the subscriptions", async () => {
  const copy = toCopy(orders);
  await store.createDatabase({ ...copy, spec: { ...copy.spec, config: addStops(spec.config) } });
  for (const step of [submitted, failed]) await check(await required(copy.name), step);
  expect((await required('orders')).restoreFailure).toBe(failed.reason);
});

it('repeats a failed deletion later, and keeps the result', async () => {
  const { copy } = await start();
  await check(copy, settled);
  expect(await check(copy, failed)).toEqual({ isDue: false });
  await check(copy, null);
  expect(await readOpen(copy)).toMatchObject([deletion]);
  expect((await required('orders')).restoreTest?.status).toBe('proven');
});

it('measures a deletion from its first attempt, until the copy is gone', async () => {
  const passDay = () =>
    db.rows("UPDATE database_operations SET created_at = created_at - interval '24 h'");
  const measureDays = async () => Math.round((await store.measureCopyDeletionMs()) / hourMs / 24);
  const { copy } = await start();
  await requestOperation(orders.id, 'delete');
  await passDay();
  expect(await store.measureCopyDeletionMs()).toBe(0);
  await check(copy, settled);
  await passDay();
  await check(copy, failed);
  await check(copy, null);
  expect(await measureDays()).toBe(1);
  await store.recordAndRelease(await lease(copy), { ...result(settled), status: 'gone' });
  expect(await store.measureCopyDeletionMs()).toBe(0);
});

it('skips a test whose copy was deleted, but not the next one', async () => {
  const { copy } = await start();
  await requestOperation(copy.id, 'delete');
  await store.recordAndRelease(await lease(copy), { ...result(settled), status: 'gone' });
  expect((await required('orders')).restoreTest?.status).toBe('skipped');
  await start();
  await store.recordAndRelease(await lease(copy), { ...result(null), status: 'gone' });
  await store.skipTest(orders.id, {
    code: 'conflict',
    reason: 'A slow replica has found no backup.',
    next: [],
  });
  expect((await required('orders')).restoreTest?.status).toBe('running');
});

it('audits each cause of a skipped test once, however it is worded', async () => {
  const { id } = await addDue('skipping');
  const backUp = { action: 'backup', label: 'Back up now' } as const;
  await store.skipTest(id, { code: 'conflict', reason: 'first', next: [] });
  await store.skipTest(id, { code: 'conflict', reason: 'reworded', next: [] });
  expect((await required('skipping')).restoreTest?.reason).toBe('reworded');
  await store.skipTest(id, { code: 'conflict', reason: 'no backup', next: [backUp] });
  await store.skipTest(id, { code: 'quota-exceeded', reason: 'no quota', next: [backUp] });
  const entries = await db.rows(
    "SELECT detail FROM audit_log WHERE target = 'skipping' AND outcome = 'skipped' ORDER BY id",
  );
  expect(entries).toEqual([{ detail: 'first' }, { detail: 'no backup' }, { detail: 'no quota' }]);
});

it('deletes a copy whose original is gone, and reports no problem if that hangs', async () => {
  const { copy } = await start();
  await update(orders, `status = 'gone'`);
  await check(copy, settled);
  await check(copy, overdue);
  expect(await readOpen(copy)).toMatchObject([deletion]);
  expect([await store.countOverdue(), await store.countDatabases(everything)]).toEqual([0, 0]);
  expect((await store.listCandidates(everything, hourMs, 10)).candidates).toEqual([]);
});

it('gives a due test to one replica, and runs one per namespace', async () => {
  expect((await Promise.all([claim(), claim(), claim()])).filter(Boolean)).toEqual(['orders']);
  const startInTurn = (original: DatabaseRecord) =>
    store.transaction(async (tx) =>
      (await takeTestTurn(tx, original, hourMs)) ? startTest(tx, original, toCopy(original)) : null,
    );
  const started = await Promise.all([orders, await addDue('carts')].map(startInTurn));
  expect(started.filter(Boolean)).toHaveLength(1);
});

it('lets a hanging test delay only its namespace, and only until its deadline', async () => {
  await claim();
  const { copy } = await start();
  await addDue('carts');
  await addDue('posts', 'blog');
  expect([await claim(), await claim()]).toEqual(['posts', undefined]);
  await update(copy, `created_at = now() - interval '2 hours'`);
  // A large restore has a later deadline.
  expect(await claim()).toBeUndefined();
  await db.rows(`UPDATE database_operations SET deadline = now() - interval '1 s'`);
  expect(await claim()).toBe('carts');
});

it('gives the test of a large database more time', async () => {
  const copy = toCopy(orders);
  const large = { ...copy, deadlineMs: hourMs, spec: { ...copy.spec, storage: '100Gi' } };
  await store.transaction((tx) => startTest(tx, orders, large));
  const [creation] = await readOpen(await required(copy.name));
  expect(Math.round(Number(creation?.timeLeftMs) / hourMs)).toBe(4);
});

it.each([
  `status = 'deleted'`,
  `spec = spec || '{"halted": true}'`,
  `spec = spec || '{"backupsDeclined": true}'`,
  'verify_every_days = NULL',
])('starts no test with %s', async (columns) => {
  await update(orders, columns);
  expect(await claim()).toBeUndefined();
});
