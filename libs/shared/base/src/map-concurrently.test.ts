import { expect, it } from 'vitest';
import { mapConcurrently } from './map-concurrently.ts';
import { pause } from './pause.ts';

it('keeps the order of the items, and runs a limited number at a time', async () => {
  let running = 0;
  const counts = await mapConcurrently([3, 1, 2, 0], 2, async (delayMs, position) => {
    running += 1;
    const seen = running;
    await pause(delayMs);
    running -= 1;
    return [position, seen];
  });
  expect(counts.map(([position]) => position)).toEqual([0, 1, 2, 3]);
  expect(Math.max(...counts.map(([, seen = 0]) => seen))).toBe(2);
});

it('starts no further call after an error', async () => {
  const started: number[] = [];
  const slow = Promise.withResolvers<void>();
  const mapping = mapConcurrently([0, 1, 2, 3], 2, async (item) => {
    started.push(item);
    if (item === 1) throw new Error('failed');
    await slow.promise;
  });
  await expect(mapping).rejects.toThrow('failed');
  slow.resolve();
  await pause(0);
  expect(started).toEqual([0, 1]);
});
