import { expect, it } from 'vitest';
import { createRefresher } from './refresher.ts';

it('retries a read until it gets a response, because a change is reported only once', async () => {
  const outcomes = [false, false, true];
  let reads = 0;
  const reader = createRefresher(() => {
    reads += 1;
    return Promise.resolve(outcomes.shift() ?? false);
  }, new AbortController().signal);
  reader.wake();
  await reader.idle();
  expect(reads).toBe(3);
});

it('reads again after a change during a read, so that results stay in order', async () => {
  let value = 1;
  const seen: number[] = [];
  const first = Promise.withResolvers<void>();
  const reader = createRefresher(async () => {
    const read = value;
    if (seen.length === 0) await first.promise;
    seen.push(read);
    return true;
  }, new AbortController().signal);
  reader.wake();
  for (value = 2; value < 5; value += 1) reader.wake();
  first.resolve();
  await reader.idle();
  expect(seen).toEqual([1, 5]);
});

it('stops retrying when the signal aborts', async () => {
  const over = new AbortController();
  let reads = 0;
  const reader = createRefresher(() => {
    reads += 1;
    over.abort();
    return Promise.resolve(false);
  }, over.signal);
  reader.wake();
  await reader.idle();
  expect(reads).toBe(1);
});
