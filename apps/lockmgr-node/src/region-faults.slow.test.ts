/** Three regions of three nodes, with latency. Whole regions are killed, frozen and wiped. */
import { expect, it } from 'vitest';
import { runFaultyRegions } from './testing/faulty-regions.ts';
import { testTimeoutMs } from './testing/test-cluster.ts';

it(
  "the history of global locks is linearizable, and regional locks aren't affected",
  async () => {
    const run = await runFaultyRegions({ seed: 3, durationMs: 15_000 });
    expect(run.problem).toBeNull();
    expect(run.faults).not.toEqual([]);
  },
  testTimeoutMs,
);
