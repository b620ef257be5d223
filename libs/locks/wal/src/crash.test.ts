/** Crashes at each disk operation. No confirmed data is lost, and no batch is incomplete. */
import { seededRandom } from '@windlass/base';
import { expect, it } from 'vitest';
import { crashEverywhere } from './testing/crash-everywhere.ts';
import { MemoryDisk } from './testing/memory-disk.ts';
import { expectOneOf } from './testing/model-log.ts';
import { identity } from './testing/sample-data.ts';
import { opened, Workload } from './testing/workload.ts';

it('has all confirmed data, and no incomplete batches, after a crash at any operation', async () => {
  const settings = { steps: 14, powerCuts: 1, writeAgainChance: 0.2 };
  const result = await crashEverywhere(seededRandom('short'), settings);
  expect(result.openings).toBeGreaterThan(300);
});

it('reopens with the same data after each of 50 random workloads', async () => {
  for (let seed = 1; seed <= 50; seed += 1) {
    const disk = new MemoryDisk();
    const options = { segmentBytes: 4_096, lockWaitMs: 0, files: disk.files() };
    const { wal } = await opened('/node', options);
    await wal.setIdentity(identity);
    const workload = new Workload(wal, disk, seededRandom(seed), 400);
    await workload.run(60);
    await wal.close();
    const again = await opened('/node', options);
    await expectOneOf(again, [workload.model], `seed ${seed}`);
    expect(again.warnings).toEqual([]);
    await again.wal.close();
  }
});
