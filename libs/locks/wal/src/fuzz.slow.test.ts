/**
 * Like damage.test.ts, with thousands of changed bits. To test more seeds:
 * `WAL_FUZZ_SEEDS=2000 vitest run libs/locks/wal/src/fuzz`
 */
import { seededRandom } from '@windlass/base';
import { expect, it } from 'vitest';
import { fuzz } from './testing/fuzz.ts';

const seedsCount = Number(process.env['WAL_FUZZ_SEEDS'] ?? 20);

it.each(['first', 'second', 'third'])(
  'opens with exactly the right content or reports damage, whichever bit flips (%s)',
  async (seed) => {
    const { flips, cuts } = await fuzz(seededRandom(seed), { flips: 800, cuts: 120 });
    expect(flips.damaged).toBeGreaterThan(80);
    expect(cuts.damaged).toBeGreaterThan(40);
  },
);

it('survives fuzzing with many seeds', { timeout: 3_600_000 }, async () => {
  let damaged = 0;
  for (let seed = 1; seed <= seedsCount; seed += 1) {
    const fuzzing = fuzz(seededRandom(seed), { flips: 60, cuts: 20 });
    const { cuts, flips } = await fuzzing.catch((error: unknown) => {
      throw new Error(`seed ${seed}`, { cause: error });
    });
    damaged += cuts.damaged + flips.damaged;
  }
  expect(damaged).toBeGreaterThan(10 * seedsCount);
});
