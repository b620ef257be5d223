import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createDueWork } from './due-work.ts';

const patienceMs = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A task runs until the test finishes it. */
function createWork(concurrency = 10) {
  const leased: string[] = [];
  const errors: string[] = [];
  const tasks = new Map<string, PromiseWithResolvers<boolean>>();
  const stopping = new AbortController();
  let due: readonly string[] = [];
  const work = createDueWork({
    concurrency,
    patienceMs,
    async *lease() {
      for (const key of due) {
        const task = Promise.withResolvers<boolean>();
        leased.push(key);
        tasks.set(key, task);
        yield { key, run: () => task.promise };
      }
    },
    onError: (key) => errors.push(key),
  });
  return {
    leased,
    errors,
    stopping,
    runRound: (...keys: readonly string[]) => {
      due = keys;
      return work.run(stopping.signal);
    },
    finish: async (key: string, outcome: boolean | Error) => {
      await vi.advanceTimersByTimeAsync(0);
      if (outcome instanceof Error) tasks.get(key)?.reject(outcome);
      else tasks.get(key)?.resolve(outcome);
      await vi.advanceTimersByTimeAsync(0);
    },
  };
}

it('only leases a task when a slot is free, and continues after one that rejects', async () => {
  const { runRound, finish, leased, errors } = createWork(2);
  void runRound('a', 'b', 'c', 'd');
  await finish('b', new Error('bug'));
  expect(leased).toEqual(['a', 'b', 'c']);
  await finish('c', true);
  expect(leased).toEqual(['a', 'b', 'c', 'd']);
  expect(errors).toEqual(['b']);
});

it('reports a task that hangs, and keeps starting the others', async () => {
  const { runRound, finish, leased } = createWork();
  expect(await runRound('hangs')).toBe(true);
  await vi.advanceTimersByTimeAsync(patienceMs);
  expect(await runRound('other')).toBe(false);
  expect(leased).toEqual(['hangs', 'other']);
  await finish('hangs', true);
  expect(await runRound()).toBe(true);
});

it('reports a failed task in idle rounds and during its next attempt, until it succeeds', async () => {
  const { runRound, finish } = createWork();
  await runRound('shop');
  await finish('shop', false);
  expect(await runRound()).toBe(false);
  await vi.advanceTimersByTimeAsync(patienceMs);
  expect(await runRound('shop')).toBe(false);
  await finish('shop', true);
  expect(await runRound()).toBe(true);
});

it('forgets a failed task that is not due here again', async () => {
  const { runRound, finish } = createWork();
  await runRound('shop');
  await finish('shop', false);
  await vi.advanceTimersByTimeAsync(patienceMs);
  expect(await runRound()).toBe(true);
});

it('leases nothing more during the shutdown, and logs no task that it interrupts', async () => {
  const { runRound, finish, leased, errors, stopping } = createWork(1);
  const round = runRound('a', 'b');
  stopping.abort();
  await finish('a', new Error('aborted'));
  await round;
  expect({ leased, errors }).toEqual({ leased: ['a'], errors: [] });
});
