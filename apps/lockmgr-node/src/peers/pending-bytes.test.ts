import { seededRandom } from '@windlass/base';
import { expect, it } from 'vitest';
import { PendingBytes } from './pending-bytes.ts';

it('counts the bytes that were written to the stream but not yet sent', () => {
  const random = seededRandom('pending bytes');
  const pending = new PendingBytes();
  let waiting: number[] = [];
  for (let step = 0; step < 2_000; step += 1) {
    // Fills up, and empties again.
    if (waiting.length === 0 || random.chance(step < 1_000 ? 0.7 : 0.3)) {
      const bytes = random.integer(0, 1_000);
      waiting.push(bytes);
      pending.add(bytes);
    } else {
      waiting = waiting.slice(1);
      pending.sent();
    }
    expect(pending.total).toBe(waiting.reduce((sum, bytes) => sum + bytes, 0));
  }
});
