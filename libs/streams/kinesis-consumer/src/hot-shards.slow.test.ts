/** Uneven load is balanced and stays balanced. Noise doesn't move any shards. */
import { type Random, required, seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import type { ConsumerSettings } from './settings.ts';
import { FleetModel } from './testing/fleet.ts';

const minuteMs = 60_000;
/** Time between two records of a shard. At 100 KB/s, each record has 400 KB. */
const putMs = 4_000;
/** Shared by all records: creating new data for each one would take too long. */
const content = new Uint8Array(4 * 1_024 * 1_024);

/** Kilobytes per second, by the position of the shard in the stream. */
type Load = (shard: number, random: Random) => number;

describe('an uneven load', () => {
  it.each(['lease', 'worker'] as const)(
    'is balanced with few swaps, and then nothing moves (renewal by %s)',
    async (renewal) => {
      const fleet = await balanced({ renewal });
      const hot = new Set(listHeldShards(fleet, 'worker-0').slice(0, 3));
      const load: Load = (shard) => (hot.has(shard) ? 600 : 20);
      await feed(fleet, load, 3 * minuteMs);
      // Three hot shards for three workers.
      expect(computeLoads(fleet, load)).toEqual([660, 660, 660]);
      expect(handOvers(fleet)).toHaveLength(4);
      expect(new Set(handOvers(fleet))).toEqual(new Set(['hot']));
      await feed(fleet, load, 2 * minuteMs);
      expect(handOvers(fleet)).toHaveLength(4);
      expect(Object.values(fleet.counts())).toEqual([4, 4, 4]);
      expect(new Set(fleet.handed.values())).toEqual(new Set([1]));
    },
  );

  it('is rebalanced when the hot shards change, with at most one swap per minute', async () => {
    const fleet = await balanced({});
    const load =
      (hot: readonly number[]): Load =>
      (shard) =>
        hot.includes(shard) ? 600 : 20;
    const first = listHeldShards(fleet, 'worker-0').slice(0, 2);
    await feed(fleet, load(first), 3 * minuteMs);
    const others = listHeldShards(fleet, 'worker-2').slice(0, 2);
    const before = handOvers(fleet).length;
    await feed(fleet, load(others), 3 * minuteMs);
    expect(computeLoads(fleet, load(others))).not.toContain(1_240);
    expect(handOvers(fleet).length - before).toBeLessThanOrEqual(6);
  });

  it('is not balanced if load balancing is turned off', async () => {
    const fleet = await balanced({ swapHotShards: false });
    const hot = new Set(listHeldShards(fleet, 'worker-0').slice(0, 3));
    await feed(fleet, (shard) => (hot.has(shard) ? 600 : 20), 2 * minuteMs);
    expect(handOvers(fleet)).toEqual([]);
  });
});

describe('an even load', () => {
  it('causes no moves, even if it is very noisy', async () => {
    const fleet = await balanced({});
    await feed(fleet, (_shard, random) => random.integer(100, 300), 4 * minuteMs);
    expect(handOvers(fleet)).toEqual([]);
  });

  it('moves each shard at most once in ten minutes under shifting bursts', async () => {
    const fleet = await balanced({});
    for (let burst = 0; burst < 4; burst += 1) {
      const hot = listHeldShards(fleet, `worker-${burst % 2}`).slice(0, 2);
      await feed(fleet, (shard) => (hot.includes(shard) ? 900 : 100), 1.5 * minuteMs);
    }
    const moved = new Map<string, number>();
    for (const { events } of fleet.workers.values()) {
      for (const event of events) {
        if (event.kind !== 'lease-handed-over') continue;
        moved.set(event.shardId, (moved.get(event.shardId) ?? 0) + 1);
      }
    }
    for (const times of moved.values()) expect(times).toBe(1);
    expect(moved.size).toBeGreaterThan(0);
  });
});

describe('a worker that does not complete its half of a swap', () => {
  it('gives back another lease, so that the number of leases and the load are even again', async () => {
    const fleet = await balanced({}, { 'worker-2': { swapHotShards: false } });
    const hot = new Set(listHeldShards(fleet, 'worker-0').slice(0, 2));
    const load: Load = (shard) => (hot.has(shard) ? 600 : shard);
    await feed(fleet, load, 2 * minuteMs);
    expect(Object.values(fleet.counts())).toEqual([4, 4, 4]);
    expect(new Set(handOvers(fleet))).toEqual(new Set(['hot']));
    expect(handOvers(fleet)).toHaveLength(2);
    expect(Math.max(...computeLoads(fleet, load))).toBeLessThan(700);
  });
});

describe('renewal by heartbeat', () => {
  it('does not leave stale load figures in the rows', async () => {
    const fleet = await balanced({ renewal: 'worker' });
    await feed(fleet, () => 100, minuteMs);
    const readThroughputs = () =>
      [...fleet.tables.leases.values()].map((lease) => lease.throughputKBps);
    for (const throughputKBps of readThroughputs()) expect(throughputKBps).toBeGreaterThan(50);
    await fleet.time.pass(5 * minuteMs);
    expect(new Set(readThroughputs())).toEqual(new Set([0]));
    fleet.tables.leaseWrites.clear();
    await fleet.time.pass(5 * minuteMs);
    // One write per lease, to save `readUntil`.
    expect(new Set(fleet.tables.leaseWrites.values())).toEqual(new Set([1]));
  });
});

async function balanced(
  settings: Partial<ConsumerSettings>,
  own: Readonly<Record<string, Partial<ConsumerSettings>>> = {},
): Promise<FleetModel> {
  const fleet = new FleetModel(12, 3, { settings });
  fleet.stream.idleMs = 3_000;
  for (const name of ['worker-0', 'worker-1', 'worker-2']) fleet.start(name, own[name]);
  await fleet.time.until(() => Object.values(fleet.counts()).every((count) => count === 4), 10_000);
  for (const { events } of fleet.workers.values()) events.length = 0;
  return fleet;
}

async function feed(fleet: FleetModel, load: Load, forMs: number): Promise<void> {
  const random = seededRandom('load');
  for (let passedMs = 0; passedMs < forMs; passedMs += putMs) {
    for (const [at, { startingHashKey }] of fleet.stream.open.entries()) {
      const bytes = (load(at, random) * 1_024 * putMs) / 1_000;
      fleet.stream.put(BigInt(startingHashKey), content.subarray(0, bytes));
    }
    await fleet.time.pass(putMs);
  }
}

/** Positions of the shards that a worker reads. */
function listHeldShards(fleet: FleetModel, name: string): readonly number[] {
  const held = required(fleet.workers.get(name), name).consumer.holdings;
  const keys = held.map(({ held: { leaseKey } }) => leaseKey);
  return fleet.stream.open.flatMap(({ shardId }, at) => (keys.includes(shardId) ? [at] : []));
}

function computeLoads(fleet: FleetModel, load: Load): readonly number[] {
  const random = seededRandom('load');
  return [...fleet.workers.keys()].map((name) =>
    listHeldShards(fleet, name).reduce((sum, shard) => sum + load(shard, random), 0),
  );
}

function handOvers(fleet: FleetModel): readonly string[] {
  return [...fleet.workers.values()].flatMap(({ events }) =>
    events.flatMap((event) => (event.kind === 'lease-handed-over' ? [event.reason] : [])),
  );
}
