import { describe, expect, it } from 'vitest';
import { reshardSteps } from './reshard-steps.ts';

describe('reshardSteps', () => {
  it.each([
    [30, 300, [60, 120, 240, 300]],
    [300, 30, [150, 75, 38, 30]],
    [30, 60, [60]],
    [30, 30, []],
    [1, 5, [2, 4, 5]],
    [5, 1, [3, 2, 1]],
  ])('returns the steps from %i to %i shards', (from, to, steps) => {
    expect(reshardSteps(from, to)).toEqual(steps);
  });

  it('at most doubles or halves the number in each step', () => {
    for (let from = 1; from <= 40; from += 1) {
      for (let to = 1; to <= 200; to += 1) {
        let count = from;
        for (const step of reshardSteps(from, to)) {
          expect(step <= count * 2 && step * 2 >= count && step !== count).toBe(true);
          count = step;
        }
        expect(count).toBe(to);
      }
    }
  });
});
