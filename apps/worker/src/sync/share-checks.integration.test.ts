import { bindAll, periodicChecks } from '@windlass/postgres/sql';
import { openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { getCheckTimes, shareChecks } from './share-checks.ts';

/** So long that only `pass` makes a check due. */
const intervalMs = 3_600_000;
const { driftMs, leaseMs } = getCheckTimes(intervalMs);

let db: TestDatabase;
beforeAll(async () => {
  db = await openTestDatabase();
});
beforeEach(() => db.rows('DELETE FROM periodic_checks'));
afterAll(() => db.close());

const pass = (timeMs: number) =>
  db.rows("UPDATE periodic_checks SET due_at = due_at - $1 * interval '1 ms'", [timeMs + 1]);

/** Each call of the result is one poll, and returns the checks that it ran. */
function startWorker(check = async () => true, ownIntervalMs = intervalMs) {
  const runDue = shareChecks(bindAll(db.postgres, periodicChecks), ownIntervalMs, driftMs);
  return async (names = ['shop']) => {
    const ran: string[] = [];
    await runDue(names, (name) => {
      ran.push(name);
      return check();
    });
    return ran;
  };
}

it('runs each check once per period, however many workers there are', async () => {
  const names = Array.from({ length: 20 }, (_, index) => `team-${index + 10}`);
  const poll = async () => (await Promise.all([1, 2, 3].map(() => startWorker()(names)))).flat();
  expect((await poll()).toSorted()).toEqual(names);
  await pass(driftMs / 2);
  expect(await poll()).toEqual([]);
  await pass(driftMs / 2);
  expect((await poll()).toSorted()).toEqual(names);
});

it('takes over the check of a dead worker, by default within a minute of the last one', async () => {
  await expect(startWorker(() => Promise.reject(new Error('killed')))()).rejects.toThrow('killed');
  expect(await startWorker()()).toEqual([]);
  await pass(leaseMs);
  expect(await startWorker()()).toEqual(['shop']);
  const usual = getCheckTimes(30_000);
  expect(usual.driftMs + usual.leaseMs + 2 * usual.pollMs).toBeLessThan(60_000);
});

it('leaves a failed check to another worker', async () => {
  const cutOff = startWorker(async () => false);
  expect(await cutOff()).toEqual(['shop']);
  await pass(leaseMs);
  expect(await cutOff()).toEqual([]);
  expect(await startWorker()()).toEqual(['shop']);
});

it('reports a failed check in each poll, although it runs the check only once', async () => {
  const runDue = shareChecks(bindAll(db.postgres, periodicChecks), intervalMs, driftMs);
  const check = async (name: string) => name !== 'closed';
  expect(await runDue(['open'], check)).toBe(true);
  expect(await runDue(['open', 'closed'], check)).toBe(false);
  expect(await runDue(['open', 'closed'], async () => true)).toBe(false);
});

it('reports a check that has thrown in the next poll too', async () => {
  const runDue = shareChecks(bindAll(db.postgres, periodicChecks), intervalMs, driftMs);
  await expect(runDue(['shop'], () => Promise.reject(new Error('bug')))).rejects.toThrow('bug');
  expect(await runDue(['shop'], async () => true)).toBe(false);
});

it('forgets a failure after a period, also if another worker has taken over', async () => {
  const runDue = shareChecks(bindAll(db.postgres, periodicChecks), intervalMs, 1);
  expect(await runDue(['shop'], async () => false)).toBe(false);
  await pass(leaseMs);
  expect(await startWorker()()).toEqual(['shop']);
  await eventually(async () => expect(await runDue(['shop'], async () => false)).toBe(true));
});

it('applies a shorter interval at once', async () => {
  await startWorker()();
  expect(await startWorker(undefined, 30_000)()).toEqual(['shop']);
});
