/**
 * Clients of the library use real processes, which are killed, stopped, paused and restarted. What
 * the clients saw must be linearizable. To run more seeds: testing/check-faults.ts.
 */
import { describe, expect, it } from 'vitest';
import { runUnderFaults } from './testing/fault-run.ts';
import { processFaults } from './testing/process-faults.ts';
import { testCluster } from './testing/test-cluster.ts';

const { cluster } = testCluster();

describe('the history of clients', () => {
  it('is linearizable while nodes are killed, stopped, paused and restarted', async () => {
    const faults = processFaults(cluster());
    const { addresses } = cluster();
    const run = await runUnderFaults({ addresses, faults, seed: 1, durationMs: 15_000 });
    expect(run.problem).toBeNull();
    expect(run.faults).not.toEqual([]);
  });
});
