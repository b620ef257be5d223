/** Shards without records for a long time. As in Kinesis, reads then return nothing for minutes. */
import { describe, expect, it } from 'vitest';
import { FleetModel } from './testing/fleet.ts';

const stretchMs = 20_000;
/** Number of calls needed to read through the idle period. */
const idleMs = 60 * stretchMs;

describe('the next owner of a shard that was idle for a long time', () => {
  it.each([
    // The saved time is a minute early, to allow for late timestamps.
    { renewal: 'lease', emptyMax: 5 },
    { renewal: 'worker', emptyMax: 25 },
  ] as const)('skips the time without records (renewal: $renewal)', async (given) => {
    const fleet = new FleetModel(2, 1, { settings: { renewal: given.renewal } });
    fleet.stream.stretchMs = stretchMs;
    // One shard has a record, and the other one never had any.
    fleet.stream.put(1n, 'before');
    const former = fleet.start('worker-0');
    await fleet.time.pass(idleMs);
    expect(fleet.stored()).toEqual(['before']);
    former.kill();
    const { consumer } = fleet.start('worker-1');
    // The trial reads don't count.
    await fleet.time.until(() => consumer.isReady, 5_000);
    fleet.stream.emptyReads = 0;
    await fleet.time.pass(15_000);
    fleet.stream.put(1n, 'after');
    await fleet.time.pass(5_000);
    expect(fleet.stored()).toEqual(['before', 'after']);
    expect(fleet.stream.emptyReads).toBeLessThanOrEqual(2 * given.emptyMax);
  });
});
