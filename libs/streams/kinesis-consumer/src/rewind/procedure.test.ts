/** Rewinds the application of a fleet, in virtual time. */
import { required, seededRandom } from '@windlass/base';
import { hashKeyMax } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import type { StoredPosition } from '../ports/index.ts';
import { defaultSettings } from '../settings.ts';
import { decodeUtf8, FleetModel, type FleetOptions } from '../testing/fleet.ts';
import { Link } from '../testing/link.ts';
import { beginningMs } from '../testing/virtual-time.ts';
import { runRewind } from './procedure.ts';
import type { RewindRequest, RewindTarget } from './types.ts';

const toShardId = (number: number) => `shardId-${String(number).padStart(12, '0')}`;
const failure = (kind: string) => ({ ok: false, error: { kind } });
const done = { ok: true };

describe('a rewind across reshards', () => {
  it.each([
    { kind: 'trim-horizon' },
    { kind: 'latest' },
    { kind: 'at-timestamp', timestampMs: beginningMs },
  ] as const)('reads finished and later shards from its time, not from $kind', async (initial) => {
    const { beforeB, fleet } = await readHistory({ settings: { initialPosition: initial } });
    expect(await rewind(fleet, beforeB)).toMatchObject(done);
    fleet.stream.split(toShardId(3));
    put(fleet, 'e');
    await work(fleet);
    expectReplayed(fleet, 'bcde');
    expect([...fleet.tables.leases.keys()].toSorted()).toEqual([4, 5].map(toShardId));
  });

  it('deletes the leases of expired shards, and reads the rest', async () => {
    const { fleet } = await readHistory();
    fleet.stream.split(toShardId(3));
    put(fleet, 'e');
    fleet.stream.expire(0);
    const notices = [expect.stringContaining('has expired'), expect.stringContaining('retention')];
    const rewound = await rewind(fleet, new Date(0), { retentionMs: 86_400_000 });
    expect(rewound).toMatchObject({ value: { notices } });
    expect(fleet.tables.leases.has(toShardId(3))).toBe(false);
    await work(fleet);
    expectReplayed(fleet, 'e');
  });

  it('rejects a list of shards that is older than the leases', async () => {
    const { fleet } = await readHistory();
    fleet.stream.listAgeMs = 3_600_000;
    expect(await rewind(fleet, 'oldest')).toMatchObject(failure('unavailable'));
  });
});

describe('skipping unread records', () => {
  it('must be allowed, and keeps the records that arrive before the workers start', async () => {
    const { fleet } = await readHistory();
    put(fleet, 'e');
    expect(await rewind(fleet, 'newest')).toMatchObject(failure('would-skip'));
    expect(await rewind(fleet, 'newest', { allowSkipping: true })).toMatchObject(done);
    put(fleet, 'f');
    await fleet.time.pass(600_000);
    await work(fleet);
    expectReplayed(fleet, 'f');
  });

  it('is found in a single shard that has no lease yet, without a write', async () => {
    const { fleet } = await readHistory();
    fleet.stream.split(toShardId(3));
    fleet.stream.put(hashKeyMax, 'unread');
    const to = await passOneSecond(fleet);
    fleet.stream.put(0n, 'after the time');
    const leases = new Map(fleet.tables.leases);
    const kinds = ['none', 'none', 'none', 'none', 'none', 'some'];
    const shards = kinds.map((kind) => ({ skipped: { kind } }));
    expect(await rewind(fleet, to, { dryRun: true })).toMatchObject({ value: { shards } });
    expect(await rewind(fleet, to)).toMatchObject(failure('would-skip'));
    expect(fleet.tables.leases).toEqual(leases);
    expect(fleet.tables.rewind).toBeNull();
  });

  it('is assumed if the search for the next record times out', async () => {
    const { fleet } = await readHistory();
    fleet.stream.stretchMs = 1;
    expect(await rewind(fleet, 'newest')).toMatchObject(failure('would-skip'));
  });

  it('is assumed if the next record has no arrival time', async () => {
    const { fleet } = await readHistory();
    fleet.stream.put(0n, 'unread');
    const unread = required(fleet.stream.recordsOf(toShardId(3)).at(-1), 'a record');
    Object.assign(unread, { approximateArrivalMs: null });
    expect(await rewind(fleet, 'newest')).toMatchObject(failure('would-skip'));
  });

  it("can be allowed for records that can't be read", async () => {
    const { fleet } = await readHistory();
    fleet.stream.unreadable.add(toShardId(3));
    expect(await rewind(fleet, 'newest')).toMatchObject(failure('would-skip'));
    expect(await rewind(fleet, 'newest', { allowSkipping: true })).toMatchObject(done);
  });

  it("doesn't depend on the initial position in the caller's settings", async () => {
    const initialPosition = { kind: 'at-timestamp', timestampMs: beginningMs } as const;
    const fleet = new FleetModel(1, 1, { settings: { initialPosition } });
    await work(fleet);
    put(fleet, 'a');
    const timestampMs = (await passOneSecond(fleet)).getTime();
    const settings = { ...defaultSettings, initialPosition: { ...initialPosition, timestampMs } };
    expect(await rewind(fleet, new Date(timestampMs), settings)).toMatchObject(
      failure('would-skip'),
    );
  });

  it('is never allowed for a time in the future', async () => {
    const to = new Date(beginningMs + 60_000);
    const rewound = await rewind(new FleetModel(1, 1), to, { allowSkipping: true });
    expect(rewound).toMatchObject(failure('rejected'));
  });
});

describe('a running worker', () => {
  it.each(['lease', 'worker'] as const)('with renewal by %s must stop or die', async (renewal) => {
    const { fleet } = await readHistory();
    const worker = fleet.start('worker-0', { renewal });
    await fleet.time.pass(5_000);
    expect(await rewind(fleet, 'oldest')).toMatchObject(failure('running'));
    worker.kill();
    expect(await rewind(fleet, 'oldest')).toMatchObject(done);
    await work(fleet);
    expectReplayed(fleet, 'abcd');
  });

  it('is noticed although its failover time is longer than that of the rewind', async () => {
    const { fleet } = await readHistory();
    fleet.start('worker-0', { failoverMs: 120_000 });
    await fleet.time.pass(5_000);
    expect(await rewind(fleet, 'oldest')).toMatchObject(failure('running'));
  });

  it('of KCL 3.x is noticed by its metrics, whatever its failover time', async () => {
    const { fleet } = await readHistory();
    fleet.startKcl('java', '3.x');
    await fleet.time.pass(60_100);
    expect(await rewind(fleet, 'oldest', { failoverMs: 1_000 })).toMatchObject(failure('running'));
  });

  it.each(['2.x', '3.x'] as const)('of KCL %s is noticed', async (version) => {
    const { fleet } = await readHistory();
    fleet.startKcl('java', version);
    await fleet.time.pass(60_000);
    expect(await rewind(fleet, 'oldest')).toMatchObject(failure('running'));
  });

  it.each(['lease', 'worker'] as const)('that was paused writes nothing: %s', async (renewal) => {
    const { fleet } = await readHistory();
    const paused = fleet.start('worker-0', { renewal });
    await fleet.time.pass(5_000);
    put(fleet, 'e');
    await fleet.time.until(() => fleet.stored().includes('e0'), 5_000);
    paused.process.pause();
    expect(await rewind(fleet, 'oldest')).toMatchObject(done);
    const leases = new Map(fleet.tables.leases);
    paused.process.resume();
    await fleet.time.pass(15_000);
    expect(fleet.tables.leases).toEqual(leases);
    expect(String(fleet.failures)).toContain('the application was rewound');
  });

  it('of KCL that takes a rewound lease interrupts the rewind', async () => {
    const { fleet } = await readHistory();
    const take = () => ({ owner: 'java' });
    const beforeWrite = async () => {
      fleet.tables.change('java', toShardId(0), () => true, take);
    };
    expect(await rewind(fleet, 'oldest', { beforeWrite })).toMatchObject(failure('interrupted'));
  });

  it('that starts just before the first write interrupts the rewind', async () => {
    const { fleet } = await readHistory();
    const beforeWrite = async (count: number) => {
      if (count > 0) return;
      fleet.start('worker-0');
      await fleet.time.sleep(500);
    };
    expect(await rewind(fleet, 'oldest', { beforeWrite })).toMatchObject(failure('interrupted'));
    expect([...fleet.tables.leases.keys()]).toEqual([toShardId(3)]);
  });
});

// The writes: the rewind row, four leases, and the rewind row again.
describe.each([1, 2, 3, 4, 5])('a rewind that stops after %i writes', (writes) => {
  it.each(['the same', 'another'])('is repeated with %s target', async (target) => {
    const { beforeB, fleet } = await readHistory();
    const resumed = Promise.withResolvers<void>();
    const beforeWrite = async (count: number) => (count === writes ? resumed.promise : undefined);
    const stopped = startRewind(fleet, beforeB, { beforeWrite });
    await fleet.time.pass(5_000);
    const worker = fleet.start('worker-0');
    await fleet.time.pass(15_000);
    expect(worker.consumer.isReady).toBe(false);

    const isSame = target === 'the same';
    expect(await rewind(fleet, isSame ? beforeB : 'oldest')).toMatchObject(done);
    // Worse than a crash: the first rewind was only paused.
    resumed.resolve();
    await fleet.time.pass(15_000);
    expect(await stopped).toMatchObject(failure('interrupted'));
    expectReplayed(fleet, isSame ? 'bcd' : 'abcd');
  });
});

describe.each([1, 2, 4, 5])('after rewinds that were killed after %i writes', (writes) => {
  async function killRewinds(fleet: FleetModel, targets: readonly RewindTarget[]): Promise<void> {
    const never = new Promise<void>(() => undefined);
    const beforeWrite = async (count: number) => (count === writes ? never : undefined);
    for (const to of targets) {
      void startRewind(fleet, to, { allowSkipping: true, beforeWrite });
      await fleet.time.pass(10_000);
      expect(fleet.tables.rewind?.isComplete).toBe(false);
    }
  }

  const series = [[['newest']], [['oldest']], [['oldest', 'newest', 'newest']]] as const;
  describe.each(series)('to %j', (targets) => {
    it('unread records are still not skipped without permission', async () => {
      const { fleet } = await readHistory();
      put(fleet, 'e');
      const afterE = await passOneSecond(fleet);
      const before = await rewind(fleet, afterE, { dryRun: true });
      await killRewinds(fleet, targets);
      const shards = before.ok ? before.value.shards : [];
      const error = { kind: 'would-skip', report: { shards } };
      expect(await rewind(fleet, afterE)).toMatchObject({ error });
    });

    it('records that were read still need no permission', async () => {
      const { fleet } = await readHistory();
      await killRewinds(fleet, targets);
      expect(await rewind(fleet, 'newest')).toMatchObject(done);
    });

    it('the time of the last complete rewind still counts', async () => {
      const { beforeB, fleet } = await readHistory();
      expect(await rewind(fleet, beforeB)).toMatchObject(done);
      await killRewinds(fleet, targets);
      const later = new Date(beforeB.getTime() + 5_000);
      expect(await rewind(fleet, later)).toMatchObject(failure('would-skip'));
      expect(await rewind(fleet, beforeB)).toMatchObject(done);
    });
  });
});

describe('records that are read again', () => {
  it('are stored once per rewind, although workers crash and hand over', async () => {
    const { fleet } = await readHistory({ settings: { batchRecordsMax: 1 } });
    for (const end of ['kill', 'stop'] as const) {
      expect(await rewind(fleet, 'oldest')).toMatchObject(done);
      const worker = fleet.start('worker-0');
      fleet.output.stored = () => void worker[end]();
      await fleet.time.pass(5_000);
      fleet.output.stored = () => undefined;
      await work(fleet);
      expectReplayed(fleet, 'abcd');
    }
    expect(fleet.stored()).toHaveLength(3 * 8);
  });

  it('reach a processor whose stored position has no generation', async () => {
    const received: string[] = [];
    let last: StoredPosition | null = null;
    const fleet = new FleetModel(1, 1, {
      bend: () => ({
        start: async () => last,
        process: async (records) => {
          received.push(...records.map(decodeUtf8));
          last = records.at(-1) ?? null;
        },
      }),
    });
    put(fleet, 'a');
    await work(fleet);
    await rewind(fleet, 'oldest');
    await work(fleet);
    expect(received).toEqual(['a0', 'a1', 'a0', 'a1']);
  });

  it('keep their generation if the rewind row is lost, until the next rewind', async () => {
    const { fleet } = await readHistory();
    await rewind(fleet, 'oldest');
    await work(fleet);
    const generation = fleet.tables.rewind?.generation;
    fleet.tables.rewind = null;
    put(fleet, 'e');
    await work(fleet);
    expectReplayed(fleet, 'abcde', generation);
    await rewind(fleet, 'oldest');
    await work(fleet);
    expect(fleet.stored()).toHaveLength(8 + 10 + 10);
  });
});

/**
 * Shard 0 (records a and b) was split into 1 and 2 (c), which were merged into 3 (d). A worker has
 * read everything, deleted the finished leases, and stopped.
 */
async function readHistory(options: Partial<FleetOptions> = {}) {
  const fleet = new FleetModel(1, 1, options);
  const worker = fleet.start('worker-0');
  await passOneSecond(fleet);
  put(fleet, 'a');
  const beforeB = await passOneSecond(fleet);
  put(fleet, 'b');
  fleet.stream.split(toShardId(0));
  put(fleet, 'c');
  fleet.stream.merge(toShardId(1), toShardId(2));
  put(fleet, 'd');
  await fleet.time.pass(20_000);
  await Promise.all([worker.stop(), fleet.time.pass(10_000)]);
  expect([...fleet.tables.leases.keys()]).toEqual([toShardId(3)]);
  return { beforeB, fleet };
}

/** Writes one record at each end of the hash range. */
function put({ stream }: FleetModel, letter: string): void {
  stream.put(0n, `${letter}0`);
  stream.put(hashKeyMax, `${letter}1`);
}

async function passOneSecond({ time }: FleetModel): Promise<Date> {
  await time.pass(1_000);
  return new Date(beginningMs + time.nowMs);
}

/** Runs a worker until it has read everything, and deleted the finished leases. */
async function work(fleet: FleetModel): Promise<void> {
  const worker = fleet.start('worker-0');
  await fleet.time.pass(20_000);
  await Promise.all([worker.stop(), fleet.time.pass(10_000)]);
}

type Changes = Partial<RewindRequest> & {
  /** Gets the number of writes so far. */
  readonly beforeWrite?: (count: number) => Promise<void>;
};

async function rewind(fleet: FleetModel, to: RewindTarget, changes: Changes = {}) {
  let isOver = false;
  const rewinding = startRewind(fleet, to, changes).finally(() => {
    isOver = true;
  });
  await fleet.time.until(() => isOver, 60_000);
  return rewinding;
}

function startRewind({ stream, tables, time }: FleetModel, to: RewindTarget, changes: Changes) {
  const process = time.process();
  const link = new Link({ world: time, process, random: seededRandom('rewind'), latencyMsMax: 5 });
  const leases = tables.leaseTable(link, 'rewind');
  const fleet = tables.fleetTable(link);
  let writes = 0;
  function intercept<Row, Written>(write: (before: Row | null, after: Row) => Promise<Written>) {
    return async (before: Row | null, after: Row) => {
      await changes.beforeWrite?.(writes);
      writes += 1;
      return write(before, after);
    };
  }
  const ports = {
    time: process.time,
    shards: stream.source(link),
    leases: { ...leases, reset: intercept(leases.reset) },
    fleet: { ...fleet, saveRewind: intercept(fleet.saveRewind) },
  };
  const defaults = { ...defaultSettings, dryRun: false, allowSkipping: false, retentionMs: null };
  return runRewind(ports, { ...defaults, ...changes, to });
}

/** Checks that the generation has these records once, and in order for each hash key. */
function expectReplayed(
  { output, stream, tables }: FleetModel,
  letters: string,
  generation = required(tables.rewind, 'a rewind').generation,
): void {
  const stored = stream.shards
    .flatMap(({ shardId }) => output.entriesOf(shardId))
    .filter((entry) => entry.generation === generation)
    .toSorted((left, right) => left.sequence - right.sequence)
    .map(({ record }) => decodeUtf8(record));
  for (const key of ['0', '1']) {
    const ofKey = stored.filter((name) => name.endsWith(key));
    expect(ofKey.join('').replaceAll(key, '')).toBe(letters);
  }
}
