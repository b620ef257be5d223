/** PostgreSQL gives a database to one worker, and its operations to that worker one at a time. */

import { setTimeout as sleep } from 'node:timers/promises';
import { OperationType } from '@windlass/database-model';
import { alice, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readQueue } from './accept-operation.ts';
import type { DatabaseRecord } from './contract.ts';
import { updateByPut } from './put-database.ts';
import { createDatabaseStore, type DatabaseStore } from './store.ts';
import {
  accepting,
  checkAndClose,
  createStoreCalls,
  leaseMs,
  result,
  settled,
  spec,
  toKey,
} from './testing/test-store.ts';

let db: TestDatabase;
let databases: DatabaseStore;
beforeAll(async () => {
  db = await openTestDatabase();
  databases = createDatabaseStore(db.postgres);
});
afterAll(() => checkAndClose(db));

const { create, lease, requestOperation, required, settledDatabase } = createStoreCalls(
  () => databases,
);

describe('a lease', () => {
  it('is held by one worker, and a former holder cannot write', async () => {
    const database = await create('leased');
    const late = await lease(database, 1);
    await sleep(10);
    const next = await lease(database);
    expect(await databases.leaseDatabase(toKey(database), leaseMs)).toMatchObject({
      kind: 'busy',
    });
    expect(await databases.renewLease(late, leaseMs)).toBe(false);
    expect(await databases.recordAndRelease(late, result(settled))).toBeNull();
    expect(next.operation).toMatchObject({ type: 'create', status: 'running' });
    expect(await databases.recordAndRelease(next, result(settled))).not.toBeNull();
    expect(await required('leased')).toMatchObject({ health: 'healthy' });
  });

  it('is lost when its deleted database is created again', async () => {
    const deleted = await settledDatabase('revived');
    const status = 'deleted';
    await databases.recordAndRelease(await lease(deleted), { ...result(null), status });
    const late = await lease(deleted, 300);
    const plan = { spec, operations: [{ type: OperationType.Recreate, change: {} }] };
    await databases.transaction(async (tx) =>
      updateByPut(tx, { ...accepting, openOperationsMax: 5 }, await readQueue(tx, deleted), plan),
    );
    expect(await databases.recordAndRelease(late, { ...result(null), status })).toBeNull();
    expect(await required('revived')).toMatchObject({ id: deleted.id, status: 'present' });
    const next = await eventually(() => lease(deleted));
    expect([late.wasCreated, next.wasCreated]).toEqual([true, true]);
    expect((await lease(await create('new'))).wasCreated).toBe(false);
    expect(next.operation).toMatchObject({ type: 'recreate' });
  });

  it('returns the operations in order, one at a time', async () => {
    const database = await create('ordered');
    for (const type of [OperationType.Restart, OperationType.RotateCredentials]) {
      await requestOperation('ordered', type);
    }
    const seen: string[] = [];
    for (let more: boolean | null = true; more === true;) {
      const held = await lease(database);
      seen.push(held.operation?.type ?? '');
      more = (await databases.recordAndRelease(held, result(settled)))?.isDue ?? null;
    }
    expect(seen).toEqual(['create', 'restart', 'rotate-credentials']);
  });

  it('keeps the mark of a worker that dies right after its write', async () => {
    const database = await settledDatabase('marked');
    const held = await lease(database);
    const archiveMark = { archive: 'a', lsn: '0/3000000', at: '2030-01-01T00:00:00Z' };
    await databases.renewLease(held, -1_000, { archiveMark });
    expect((await lease(database)).database.archiveMark).toEqual(archiveMark);
  });
});

describe('the audit trail', () => {
  const readFailures = (name: string) =>
    db.rows(`SELECT user_id, role, action, namespace, outcome, detail FROM audit_log
              WHERE target = '${name}' AND outcome <> 'accepted' ORDER BY id`);
  const failed = {
    kind: 'settled',
    status: 'failed',
    code: 'quota-exceeded',
    reason: 'It would exceed the quota.',
  } as const;

  it('has one entry for each failed operation, with the user who asked', async () => {
    const database = await create('denied');
    await requestOperation('denied', OperationType.Restart);
    const [crashed, current] = [await lease(database, -1_000), await lease(database)];
    for (const held of [crashed, current]) await databases.recordAndRelease(held, result(failed));
    const entry = { user_id: 'alice', role: 'user', namespace: 'default', outcome: 'failed' };
    const detail = `Operation ${current.operation?.id}: ${failed.reason}`;
    expect(await readFailures('denied')).toMatchObject([
      { ...entry, action: 'database.create', detail },
      { ...entry, action: 'database.restart' },
    ]);
  });

  it("omits the message of Kubernetes' rejection, which may quote the object", async () => {
    const rejected = { ...failed, code: 'write-rejected', reason: 'denied: hunter2' } as const;
    await databases.recordAndRelease(await lease(await create('quoted')), result(rejected));
    expect(await readFailures('quoted')).toMatchObject([
      { outcome: 'failed', detail: expect.stringMatching(/^Operation [\w-]+$/) },
    ]);
  });

  it('has a missed deadline once, and omits a reason that may quote the log', async () => {
    const database = await create('late');
    const recheck = { reason: 'FATAL: hunter2', recheckMs: 0 };
    const open = { ...recheck, kind: 'open', step: 'progressing', hasFailed: false } as const;
    const overdue = { ...recheck, kind: 'overdue' } as const;
    for (const progress of [open, overdue, overdue, failed])
      await databases.recordAndRelease(await lease(database), result(progress));
    expect(await readFailures('late')).toMatchObject([
      { outcome: 'deadline', detail: expect.stringMatching(/^Operation [\w-]+$/) },
    ]);
  });
});

describe('a check', () => {
  const isDue = async (database: DatabaseRecord) =>
    (await databases.findDue()).some(({ key }) => key === toKey(database));
  const waiting = {
    kind: 'open',
    step: 'pending',
    reason: '',
    recheckMs: 60_000,
    hasFailed: false,
  } as const;

  it('is due for a new or cancelled operation, even behind one that waits', async () => {
    const database = await create('behind');
    const check = async () => {
      expect(await isDue(database)).toBe(true);
      const held = await lease(database);
      expect(await isDue(database)).toBe(false);
      expect(await databases.recordAndRelease(held, result(waiting))).toEqual({ isDue: false });
      expect(await isDue(database)).toBe(false);
    };
    await check();
    const { id } = await requestOperation('behind', OperationType.Restart);
    await check();
    await databases.cancelOperation({ userId: null }, id, alice);
    await check();
  });

  it('is only newly due for a while', async () => {
    const key = toKey(await settledDatabase('newly'));
    const findKeys = async (withinMs?: number) =>
      (await databases.findDue(withinMs)).map((each) => each.key);
    await databases.postpone(key, -3_600_000);
    expect(await findKeys()).toContain(key);
    expect(await findKeys(600_000)).not.toContain(key);
    await databases.postpone(key, -1_000);
    expect(await findKeys(600_000)).toContain(key);
  });

  it('is due again if it was requested during a lease, also if its holder has crashed', async () => {
    const database = await settledDatabase('twice');
    const held = await lease(database);
    expect(await databases.leaseDatabase(toKey(database), leaseMs)).toEqual({ kind: 'busy' });
    expect(await isDue(database)).toBe(false);
    await databases.renewLease(held, 0);
    expect(await isDue(database)).toBe(true);
    expect(await databases.recordAndRelease(held, result(null))).toEqual({ isDue: true });
  });

  it('is not due while it is postponed, whatever else requests one', async () => {
    const database = await create('postponed');
    await databases.postpone(toKey(database), 60_000);
    await databases.requestChecks([database.id]);
    expect(await isDue(database)).toBe(false);
  });
});

describe('a deletion', () => {
  it("doesn't wait for a database that is still being created", async () => {
    const database = await create('hasty');
    await databases.recordAndRelease(
      await lease(database),
      result({ kind: 'open', step: 'progressing', reason: '', recheckMs: 0, hasFailed: false }),
    );
    await requestOperation('hasty', OperationType.Delete);
    expect((await lease(database)).operation).toMatchObject({ type: 'delete' });
    const page = { limit: 5, after: null };
    const { items } = await databases.listOperations({ userId: null }, database.id, {}, page);
    expect(items.map(({ status }) => status)).toEqual(['running', 'cancelled']);
    const announced = await db.rows(`
      SELECT data->>'operation' AS operation FROM activity
       WHERE identifier = 'hasty' AND data->>'status' = 'cancelled'`);
    expect(announced).toEqual([{ operation: 'create' }]);
  });

  it('continues after its deadline, until another deletion takes over', async () => {
    const database = await settledDatabase('clinging');
    await requestOperation('clinging', OperationType.Delete);
    const overdue = { kind: 'overdue', reason: 'late', recheckMs: 0 } as const;
    await databases.recordAndRelease(await lease(database), result(overdue));
    const held = await lease(database);
    expect(held.operation).toMatchObject({ type: 'delete', status: 'deadline', isSettled: false });
    await databases.recordAndRelease(held, result(overdue));
    await requestOperation('clinging', OperationType.Delete);
    const { operation } = await lease(database);
    expect(operation).toMatchObject({ type: 'delete', status: 'running' });
  });

  it("can't be cancelled once it has begun", async () => {
    const database = await settledDatabase('resolute');
    const requested = await requestOperation('resolute', OperationType.Delete);
    await lease(database);
    const cancelled = await databases.cancelOperation({ userId: null }, requested.id, alice);
    expect(cancelled.kind).toBe('too-late');
  });
});

describe('the deadline of an operation', () => {
  const dayMs = 24 * 3_600_000;
  const age = (id: string) =>
    db.postgres.pool.query(
      `UPDATE database_operations SET created_at = created_at - interval '25 hours' WHERE id = $1`,
      [id],
    );

  it("doesn't pass while it waits behind another one, for up to a day", async () => {
    const database = await settledDatabase('patient');
    const hanging = await requestOperation('patient', OperationType.Restart, 1);
    const next = await requestOperation('patient', OperationType.Backup, 1);
    const late = await requestOperation('patient', OperationType.RotateCredentials, 1);
    await sleep(10);
    const overdueBefore = await databases.countOverdue();
    await age(late.id);
    // It counts as overdue even before a worker has noticed.
    expect(await databases.countOverdue()).toBe(overdueBefore + 1);
    const overdue = { kind: 'overdue', reason: 'late', recheckMs: 0 } as const;
    await databases.recordAndRelease(await lease(database), result(overdue));
    const held = await lease(database);
    expect(held.operation).toMatchObject({ id: hanging.id, status: 'deadline' });
    const overdueNow = await databases.countOverdue();
    await databases.recordAndRelease(held, result(settled));
    expect(await databases.countOverdue()).toBe(overdueNow - 1);
    expect((await lease(database)).operation).toMatchObject({ id: next.id, status: 'running' });
    const finished = await databases.getOperation({ userId: null }, late.id);
    expect(finished).toMatchObject({
      status: 'deadline',
      reason: expect.stringContaining('24 hours'),
    });
  });

  it('only counts down while the cluster is reachable, or after a day', async () => {
    const database = await settledDatabase('unreachable');
    const { id, createdAt } = await requestOperation('unreachable', OperationType.Restart, 60_000);
    const held = await lease(database);
    const waits = { startedAt: null, deadline: new Date(createdAt.getTime() + dayMs) };
    expect(held.operation).toMatchObject(waits);
    const leftMs = async () => {
      const { deadline, startedAt } = (await databases.setDeadlineClock(held, true)) ?? {};
      return Number(deadline) - Number(startedAt);
    };
    expect(await leftMs()).toBe(60_000);
    await sleep(10);
    expect(await databases.setDeadlineClock(held, false)).toMatchObject(waits);
    const laterMs = await leftMs();
    expect(laterMs).toBeLessThan(60_000);
    await sleep(10);
    expect(await leftMs()).toBe(laterMs);
    await age(id);
    expect(await databases.setDeadlineClock(held, false)).toBeNull();
  });
});
