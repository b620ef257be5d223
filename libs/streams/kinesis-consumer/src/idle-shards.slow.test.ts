/** Shards with hours between their records, and changing owners: no record is skipped. */
import { seededRandom } from '@windlass/base';
import { hashKeyMax } from '@windlass/stream-model';
import { expect, it } from 'vitest';
import { decodeUtf8, FleetModel } from './testing/fleet.ts';

const seeds = 3;
const steps = 20;

it.each(Array.from({ length: seeds }, (_, seed) => seed))(
  'keeps every record (seed %i)',
  async (seed) => {
    const random = seededRandom(`quiet ${seed}`);
    const renewal = random.pick(['lease', 'worker'] as const);
    const initialPosition = { kind: random.pick(['trim-horizon', 'latest'] as const) };
    const fleet = new FleetModel(2, 2, { random, settings: { initialPosition, renewal } });
    fleet.stream.stretchMs = 60_000;
    const names = ['worker-0', 'worker-1'];
    for (const name of names) fleet.start(name);
    await fleet.time.pass(10_000);
    const put = new Map<string, string[]>();
    for (let step = 0; step < steps; step += 1) {
      const isHigh = random.chance(0.5);
      // Its timestamp can be earlier than the time that the owner has saved.
      fleet.stream.put(isHigh ? hashKeyMax : 0n, String(step), 20_000 * random.next());
      const shardId = fleet.stream.open[isHigh ? 1 : 0]?.shardId ?? '';
      put.set(shardId, [...(put.get(shardId) ?? []), String(step)]);
      await fleet.time.pass(random.pick([500, 20_000, 90_000, 400_000]));
      if (random.chance(0.4)) continue;
      const worker = fleet.workers.get(random.pick(names));
      if (worker === undefined) continue;
      if (random.chance(0.5)) worker.kill();
      else {
        const stopped = worker.stop();
        await fleet.time.pass(3_000);
        await stopped;
        worker.kill();
      }
      await fleet.time.pass(random.pick([0, 15_000]));
      fleet.start(worker.name);
    }
    await fleet.time.pass(60_000);
    for (const [shardId, texts] of put) {
      const stored = fleet.output.entriesOf(shardId).map(({ record }) => decodeUtf8(record));
      expect(stored).toEqual(texts);
    }
    expect(fleet.failures).toEqual([]);
  },
);
