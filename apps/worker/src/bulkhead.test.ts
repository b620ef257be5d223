import { expect, it } from 'vitest';
import { createBulkhead, slowAfterMs } from './bulkhead.ts';

/** Objects are called `namespace/name`. Their attempts hang until `finish`. */
function setUp() {
  let nowMs = 0;
  let hanging = Promise.withResolvers<void>();
  const verdicts: Promise<unknown>[] = [];
  const toNamespace = (name: string) => name.split('/')[0] ?? '';
  const bulkhead = createBulkhead({
    concurrency: 4,
    findNamespace: async (name) => toNamespace(name),
    clock: { monotonicMs: () => nowMs },
  });
  const wake = (name: string, deliveries = 1) =>
    new Promise((resolve) => {
      const verdict = bulkhead(name, deliveries, async (attempting) => {
        attempting(toNamespace(name));
        resolve('started');
        await hanging.promise;
        return { kind: 'ack' };
      });
      verdicts.push(verdict.then(({ kind }) => resolve(kind)));
    });
  return {
    wake,
    wakeAll: (...names: string[]) => Promise.all(names.map((name) => wake(name))),
    pass: (ms: number) => {
      nowMs += ms;
    },
    finish: async () => {
      hanging.resolve();
      await Promise.all(verdicts);
      hanging = Promise.withResolvers();
    },
  };
}

it('limits a namespace only while its attempts are slow', async () => {
  const { finish, pass, wake, wakeAll } = setUp();
  expect(await wakeAll('a/1', 'a/2', 'a/3')).toEqual(['started', 'started', 'started']);
  pass(slowAfterMs);
  expect(await wakeAll('a/4', 'b/1')).toEqual(['retry', 'started']);
  // The message is acked so that it doesn't become a dead letter. A sweep finds the object.
  expect(await wake('a/4', 49)).toBe('ack');
  await finish();
  expect(await wakeAll('a/4', 'a/5', 'a/6')).toEqual(['started', 'started', 'retry']);
  await finish();
  expect(await wakeAll('a/6', 'a/7', 'a/8')).toEqual(['started', 'started', 'started']);
});

it('keeps the retries of slow objects from blocking their own namespace', async () => {
  const { finish, pass, wakeAll } = setUp();
  await wakeAll('a/1', 'a/2', 'a/3');
  pass(slowAfterMs);
  await finish();
  expect(await wakeAll('a/1', 'a/2', 'a/3')).toEqual(['started', 'started', 'retry']);
  expect(await wakeAll('a/4')).toEqual(['started']);
});
