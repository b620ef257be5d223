import { expect, it } from 'vitest';
import { createBulkhead, slowAfterMs } from './bulkhead.ts';

/** Objects are called `namespace/name`. Their attempts hang until `finish`. */
function setUp() {
  let nowMs = 0;
  let hanging = Promise.withResolvers<void>();
  const runs: Promise<unknown>[] = [];
  const postponed = new Set<string>();
  const toNamespace = (name: string) => name.split('/')[0] ?? '';
  const bulkhead = createBulkhead({
    concurrency: 4,
    postpone: async (name) => void postponed.add(name),
    clock: { monotonicMs: () => nowMs },
  });
  const wake = (name: string) =>
    new Promise((resolve) => {
      const namespace = toNamespace(name);
      const run = bulkhead({ key: name, namespace, share: namespace }, async (attempting) => {
        attempting();
        resolve('started');
        await hanging.promise;
      });
      runs.push(run.then(() => resolve(postponed.delete(name) && 'postponed')));
    });
  return {
    wakeAll: (...names: string[]) => Promise.all(names.map((name) => wake(name))),
    pass: (ms: number) => {
      nowMs += ms;
    },
    finish: async () => {
      hanging.resolve();
      await Promise.all(runs);
      hanging = Promise.withResolvers();
    },
  };
}

it('limits a namespace only while its attempts are slow', async () => {
  const { finish, pass, wakeAll } = setUp();
  expect(await wakeAll('a/1', 'a/2', 'a/3')).toEqual(['started', 'started', 'started']);
  pass(slowAfterMs);
  expect(await wakeAll('a/4', 'b/1')).toEqual(['postponed', 'started']);
  await finish();
  expect(await wakeAll('a/4', 'a/5', 'a/6')).toEqual(['started', 'started', 'postponed']);
  await finish();
  expect(await wakeAll('a/6', 'a/7', 'a/8')).toEqual(['started', 'started', 'started']);
});

it('keeps the retries of slow objects from blocking their own namespace', async () => {
  const { finish, pass, wakeAll } = setUp();
  await wakeAll('a/1', 'a/2', 'a/3');
  pass(slowAfterMs);
  await finish();
  expect(await wakeAll('a/1', 'a/2', 'a/3')).toEqual(['started', 'started', 'postponed']);
  expect(await wakeAll('a/4')).toEqual(['started']);
});
