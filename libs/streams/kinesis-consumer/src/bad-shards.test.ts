/** A shard whose processor fails, hangs or is slow blocks only itself, and keeps its progress. */
import { createHash } from 'node:crypto';
import { required } from '@windlass/base';
import { isShardEnd } from '@windlass/stream-model';
import { aggregate } from '@windlass/testkit/kpl';
import { describe, expect, it } from 'vitest';
import type { ConsumedRecord, ShardProcessor } from './ports/index.ts';
import type { ConsumerSettings } from './settings.ts';
import { decodeUtf8, FleetModel } from './testing/fleet.ts';

const never = () => new Promise<never>(() => undefined);
const firstShardId = 'shardId-000000000000';

describe('a bug in the background work on a lease', () => {
  it.each(['checkpoint', 'lease-handed-over', 'shard-finished'])(
    'reaches `failed`: %s',
    async (kind) => {
      const bug = new Error('a bug');
      const fleet = new FleetModel(1, 1, {
        observe: (_, event) => {
          if (event.kind === kind) throw bug;
        },
      });
      fleet.stream.put(0n, 'text');
      fleet.start('worker-0');
      await fleet.time.pass(30_000);
      fleet.stream.split(firstShardId);
      await fleet.time.pass(10_000);
      fleet.scale(2);
      fleet.start('worker-1');
      await fleet.time.pass(30_000);
      expect(fleet.failures).toContain(bug);
    },
  );
});

describe('the buffer', () => {
  it.each(['throws', 'hangs', 'is slow'])('is not held by a processor that %s', async (fault) => {
    const seen = new Map<string, string[]>();
    const repaired = Promise.withResolvers<void>();
    let isRepaired = false;
    const fleet: FleetModel = new FleetModel(9, 1, {
      settings: { bufferBytesMax: 200_000, batchRecordsMax: 5 },
      bend: () => ({
        process: async (records, { shardId }) => {
          if (shardId !== firstShardId && !isRepaired) {
            if (fault === 'throws') throw new Error('broken');
            await (fault === 'hangs' ? repaired.promise : sleep(fleet, 20_000));
          }
          const texts = records.map((record) => decodeUtf8(record).trim());
          seen.set(shardId, [...(seen.get(shardId) ?? []), ...texts]);
        },
      }),
    });
    fleet.stream.idleMs = 1_000;
    const bad = fleet.stream.open.slice(1);
    for (const { startingHashKey } of bad) {
      for (const text of numbers(200)) fleet.stream.put(BigInt(startingHashKey), text.padEnd(1e3));
    }
    const { events } = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    for (const text of numbers(20)) fleet.stream.put(0n, text);
    await fleet.time.pass(42_000);
    expect(seen.get(firstShardId)).toEqual(numbers(20));
    const reported = events.flatMap((each) =>
      each.kind === 'processing-failed' ? each.shardId : [],
    );
    expect(new Set(reported).size).toBe(fault === 'is slow' ? 0 : bad.length);

    isRepaired = true;
    repaired.resolve();
    await fleet.time.pass(30_000);
    for (const { shardId } of bad) expect(seen.get(shardId)).toEqual(numbers(200));
    // Each record is dropped at most once.
    expect(fleet.stream.bytesRead).toBeLessThan(2.1 * bad.length * 200_000);
  });

  it('is not held by shards whose reads time out', async () => {
    const fleet = new FleetModel(4, 1, { settings: { bufferBytesMax: 1_000_000 } });
    for (const { shardId } of fleet.stream.open.slice(1)) fleet.stream.unreadable.add(shardId);
    fleet.start('worker-0');
    await fleet.time.pass(100_000);
    for (const text of numbers(3)) {
      fleet.stream.put(0n, text);
      await fleet.time.pass(1_000);
      expect(fleet.stored().at(-1)).toBe(text);
    }
  });
});

describe.each(['lease', 'worker'] as const)('a slow batch (%s)', (renewal) => {
  /** 30 ms for each of 1,000 records. */
  function slowFleet(settings: Partial<ConsumerSettings>, checkpoints: boolean, shardCount = 1) {
    const seen: string[] = [];
    const fleet: FleetModel = new FleetModel(shardCount, 1, {
      settings: { renewal, ...settings },
      bend: () => ({
        process: async (records, context) => {
          for (const record of records) {
            await sleep(fleet, 30);
            // As if the process had exited.
            if (context.signal.aborted) await never();
            seen.push(`${record.shardId} ${decodeUtf8(record)}`);
            if (checkpoints) context.checkpoint(record);
          }
        },
      }),
    });
    for (const { startingHashKey } of fleet.stream.open) {
      fleet.stream.put(BigInt(startingHashKey), toAggregate(numbers(1_000), startingHashKey));
    }
    return { fleet, seen };
  }

  it.each([
    ['reports checkpoints', {}, true],
    ['is limited in size', { batchRecordsMax: 10 }, false],
  ])('is resumed after a stop if it %s', async (_name, settings, checkpoints) => {
    const { fleet, seen } = slowFleet(settings, checkpoints);
    const former = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    void former.stop();
    await fleet.time.pass(10_000);
    fleet.start('worker-0');
    await fleet.time.pass(35_000);
    expect(seen).toEqual(numbers(1_000).map((text) => `${firstShardId} ${text}`));
  });

  it('keeps its lease until it is finished and handed over', async () => {
    const { fleet, seen } = slowFleet({}, false, 2);
    const { events } = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    fleet.scale(2);
    fleet.start('worker-1');
    await fleet.time.pass(35_000);
    expect(events.filter(({ kind }) => kind === 'lease-lost')).toEqual([]);
    expect(fleet.counts()).toEqual({ 'worker-0': 1, 'worker-1': 1 });
    expect(seen).toHaveLength(2_000);
  });

  it('is resumed when the worker regains a lease that it lost in an outage', async () => {
    const { fleet, seen } = slowFleet({}, true);
    const { links } = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    links.tables.trouble.isCut = true;
    await fleet.time.pass(15_000);
    links.tables.heal();
    await fleet.time.pass(35_000);
    expect(seen).toEqual(numbers(1_000).map((text) => `${firstShardId} ${text}`));
  });
});

describe('a retry', () => {
  it('gets the original records, except those already checkpointed', async () => {
    const calls: string[][] = [];
    const fleet = fleetWith({
      process: (records, context) => {
        calls.push(records.map(decodeUtf8));
        if (calls.length > 1) return Promise.resolve();
        context.checkpoint(required(records[6], 'a record'));
        for (const record of (records as ConsumedRecord[]).splice(0)) {
          record.data.fill(0);
          Object.assign(record, { sequenceNumber: '0' });
        }
        throw new Error('broken');
      },
    });
    await fleet.time.pass(3_000);
    expect(calls).toEqual([numbers(10), ['7', '8', '9']]);
  });
});

describe('a record that always fails', () => {
  const rejecting = (stored: string[]) => (records: readonly ConsumedRecord[]) => {
    const texts = records.map(decodeUtf8);
    if (texts.includes('3') || texts.includes('9')) return Promise.reject(new Error('poison'));
    stored.push(...texts);
    return Promise.resolve();
  };

  it('stops its shard by default', async () => {
    const stored: string[] = [];
    const fleet = fleetWith({ process: rejecting(stored) });
    await fleet.time.pass(30_000);
    expect(stored).toEqual([]);
  });

  it('is not parked while the output is down', async () => {
    let parked = 0;
    const fleet = fleetWith({ process: rejecting([]), park: async () => void (parked += 1) });
    required(fleet.workers.get('worker-0'), 'the worker').links.output.trouble.isCut = true;
    await fleet.time.pass(10_000);
    expect(parked).toBe(0);
  });

  it.each([false, true])('is parked, and the shard can end (flush: %s)', async (keeps) => {
    const stored: string[] = [];
    const parked: unknown[] = [];
    let last: ConsumedRecord | undefined;
    let isParkingBroken = true;
    const flush: ShardProcessor['flush'] = (context) =>
      Promise.resolve(last && context.checkpoint(last));
    const fleet = fleetWith({
      process: async (records) => {
        await rejecting(stored)(records);
        last = records.at(-1);
      },
      park: (record, error) => {
        if (isParkingBroken) throw new Error('no place to park');
        parked.push([decodeUtf8(record), error]);
        return Promise.resolve();
      },
      ...(keeps ? { flush } : {}),
    });
    await fleet.time.pass(10_000);
    expect(stored).toEqual(numbers(3));
    isParkingBroken = false;
    fleet.stream.split(firstShardId);
    const lease = () => required(fleet.tables.leases.get(firstShardId), 'the lease');
    await fleet.time.until(() => isShardEnd(lease().checkpoint), 20_000);
    expect(stored).toEqual(['0', '1', '2', '4', '5', '6', '7', '8']);
    expect(parked).toEqual(['3', '9'].map((text) => [text, new Error('poison')]));
  });
});

it('a callback that throws does not stop the worker', async () => {
  let created = 0;
  const fleet = new FleetModel(1, 1, {
    bend: (processor) => {
      created += 1;
      if (created === 1) throw new Error('not now');
      const stopped = () => {
        throw new Error('not cleaned up');
      };
      return { ...processor, stopped };
    },
  });
  fleet.stream.put(0n, 'a');
  const worker = fleet.start('worker-0');
  await fleet.time.pass(3_000);
  void worker.stop();
  await fleet.time.pass(3_000);
  expect(fleet.failures).toEqual([]);
  expect(fleet.stored()).toEqual(['a']);
  expect(worker.events.map(({ kind }) => kind)).toContain('lease-handed-over');
});

/** One shard with ten records in an aggregate. */
function fleetWith(processor: ShardProcessor): FleetModel {
  const fleet = new FleetModel(1, 1, { settings: { attemptsMax: 3 }, bend: () => processor });
  fleet.stream.put(0n, toAggregate(numbers(10), '0'));
  fleet.start('worker-0');
  return fleet;
}

function toAggregate(texts: readonly string[], explicitHashKey: string): Uint8Array {
  const made = aggregate(
    texts.map((text) => ({ partitionKey: 'key', explicitHashKey, data: Buffer.from(text) })),
    (bytes) => createHash('md5').update(bytes).digest(),
  );
  return required(made.ok ? made.value[0] : undefined, 'one aggregate').data;
}

function sleep(fleet: FleetModel, ms: number): Promise<void> {
  return new Promise((resolve) => fleet.time.after(ms, resolve));
}

function numbers(count: number): readonly string[] {
  return Array.from({ length: count }, (_, at) => String(at));
}
