/** Like crash.test.ts, with longer workloads and more power failures. */
import { seededRandom } from '@windlass/base';
import { expect, it } from 'vitest';
import { crashEverywhere } from './testing/crash-everywhere.ts';

it.each(['first', 'second', 'third'])(
  'has all confirmed data, and no incomplete batches, after a crash at any operation (%s)',
  async (seed) => {
    const settings = { steps: 40, powerCuts: 3, writeAgainChance: 0.3 };
    const result = await crashEverywhere(seededRandom(seed), settings);
    expect(result.kinds).toEqual(
      new Set(['create', 'write', 'sync', 'rename', 'sync-folder', 'remove', 'note']),
    );
  },
);
