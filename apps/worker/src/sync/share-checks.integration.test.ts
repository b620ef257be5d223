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

type Check = (name: string) => Promise<boolean>;

/** Each call of the result is one poll, and waits for the checks that it has started. */
function startPolling(check: Check, ownIntervalMs = intervalMs, periodMs = driftMs) {
  let listed: readonly string[] = [];
  const store = bindAll(db.postgres, periodicChecks);
  const checks = { store, listNames: async () => listed, check, log: { warn: () => undefined } };
  const { run, drain } = shareChecks(checks, ownIntervalMs, periodMs);
  return async (names: readonly string[]) => {
    listed = names;
    const isSuccessful = await run(new AbortController().signal);
    await drain();
    return isSuccessful;
  };
}

/** Each call of the result is one poll, and returns the checks that it ran. */
function startWorker(check = async () => true, ownIntervalMs = intervalMs) {
  const ran: string[] = [];
  const poll = startPolling((name) => {
    ran.push(name);
    return check();
  }, ownIntervalMs);
  return async (names = ['shop']) => {
    await poll(names);
    return ran.splice(0);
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
  expect(await startWorker(() => Promise.reject(new Error('killed')))()).toEqual(['shop']);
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

it('reports a failed check in each later poll, although it runs the check only once', async () => {
  const poll = startPolling(async (name) => name !== 'closed');
  expect(await poll(['open'])).toBe(true);
  await poll(['open', 'closed']);
  expect(await poll(['open', 'closed'])).toBe(false);
  expect(await poll(['open', 'closed'])).toBe(false);
});

it('reports a check that has thrown in the next poll', async () => {
  const poll = startPolling(() => Promise.reject(new Error('bug')));
  await poll(['shop']);
  expect(await poll(['shop'])).toBe(false);
});

it('forgets a failure after a period, also if another worker has taken over', async () => {
  const poll = startPolling(async () => false, intervalMs, 1);
  await poll(['shop']);
  await pass(leaseMs);
  expect(await startWorker()()).toEqual(['shop']);
  await eventually(async () => expect(await poll(['shop'])).toBe(true));
});

it('applies a shorter interval at once', async () => {
  await startWorker()();
  expect(await startWorker(undefined, 30_000)()).toEqual(['shop']);
});
