/** Reads one shard: slow unpacking, timeouts, and buffer space. */
import { createHash } from 'node:crypto';
import { required } from '@windlass/base';
import type { ShardRead, ShardReader, ShardRecord } from '@windlass/kinesis';
import { trimHorizon, type UserRecord, unownedLease } from '@windlass/stream-model';
import { aggregate } from '@windlass/testkit/kpl';
import { describe, expect, it, vi } from 'vitest';
import type { ConsumedRecord, ConsumerEvent, ShardProcessor, ShardSource } from '../ports/index.ts';
import { defaultSettings } from '../settings.ts';
import { FleetModel } from '../testing/fleet.ts';
import { BytesBudget } from './bytes-budget.ts';
import { HeldLease } from './held-lease.ts';
import { ShardWork, type ShardWorkDeps } from './shard-work.ts';

const shardId = 'shardId-000000000000';

describe('records that take long to unpack', () => {
  it('yield to other work, and are all delivered', async () => {
    const { handed, time, turns } = workOn();
    await time.pass(1_000);
    expect(handed).toEqual(Array.from({ length: partsCount }, (_, index) => index));
    expect(turns()).toBeGreaterThan(2);
  });

  it('are not unpacked further after the lease is lost', async () => {
    const { handed, held, time, turns } = workOn({}, () => held.lose('taken'));
    await time.pass(1_000);
    expect(turns()).toBe(1);
    expect(handed).toEqual([]);
  });
});

describe('an aggregate', () => {
  it('is delivered completely, even if its keys belong to other shards', async () => {
    const fleet = new FleetModel(4, 1);
    const texts = Array.from({ length: 50 }, (_, index) => `key-${index}`);
    const parts = texts.map((text) => {
      return { partitionKey: text, explicitHashKey: null, data: Buffer.from(text) };
    });
    fleet.stream.put(0n, toAggregate(parts));
    fleet.start('worker-0');
    await fleet.time.pass(5_000);
    expect(fleet.stored()).toEqual(texts);
  });
});

describe('an exception while a shard is read', () => {
  const toRecord = (sequenceNumber: string): ShardRecord => {
    return { sequenceNumber, approximateArrivalMs: null, partitionKey: null, data: Buffer.of(1) };
  };
  const throwError = () => {
    throw new Error('unexpected');
  };
  /** Returns the first record, and then continues with `later`. */
  const failLater = (later: ShardReader['next']) => () => {
    const { next } = createReader([toRecord('1')]);
    return { next: vi.fn<ShardReader['next']>(later).mockImplementationOnce(next) };
  };

  it.each([
    ['opening', throwError],
    ['the first read', () => ({ next: throwError })],
    ['reading ahead', failLater(throwError)],
    ['unpacking', failLater(createReader([toRecord('no number')]).next)],
  ])('is reported and retried, without loss or duplicates: %s', async (_, openBroken) => {
    const open = vi
      .fn<ShardSource['open']>(() => createReader(['1', '2'].map(toRecord)))
      .mockImplementationOnce(openBroken);
    const events: ConsumerEvent[] = [];
    const processed: ConsumedRecord[] = [];
    const { time } = workOn({
      shards: { list: notCalled, serviceMs, firstReadBytes, open },
      observe: (event) => events.push(event),
      processorOf: () => ({ process: async (records) => void processed.push(...records) }),
    });
    await time.pass(1_000);
    expect(events.filter(({ kind }) => kind !== 'processed')).toMatchObject([{ what: shardId }]);
    expect(processed).toMatchObject([
      { sequenceNumber: '1', partitionKey: null, arrivalMs: null },
      { sequenceNumber: '2' },
    ]);
  });
});

describe('a CPU-bound processor', () => {
  it('lets other work run between its batches', async () => {
    let [nowMs, turns] = [0, 0];
    const sleep = async () => void (turns += 1);
    const records = ['1', '2', '3'].map((sequenceNumber) => {
      return { sequenceNumber, approximateArrivalMs: 0, partitionKey: '', data: new Uint8Array(1) };
    });
    const { time } = workOn({
      time: { monotonicMs: () => nowMs, nowMs: () => nowMs, sleep },
      batchRecordsMax: 1,
      shards: { list: notCalled, serviceMs, firstReadBytes, open: () => createReader(records) },
      processorOf: () => ({ process: async () => void (nowMs += 1_000) }),
    });
    await time.pass(1);
    expect(turns).toBe(2);
  });
});

describe('a stuck shard that keeps another one waiting', () => {
  it('keeps only its share of the buffer', async () => {
    let nowMs = 0;
    const budget = new BytesBudget(1_000_000, { monotonicMs: () => nowMs }, () => 10);
    const record = { approximateArrivalMs: 0, partitionKey: 'key', data: new Uint8Array(9_600) };
    const records = Array.from({ length: 90 }, (_, index) => {
      return { ...record, sequenceNumber: String(index + 1) };
    });
    let kept = 0;
    const { time, work } = workOn({
      budget,
      shards: { list: notCalled, serviceMs, firstReadBytes, open: () => createReader(records) },
      processorOf: () => ({ process: ({ length }) => new Promise(() => (kept = length)) }),
    });
    await time.pass(1);
    const other = budget.take(500_000, new AbortController().signal);
    nowMs = 1_000;
    work.checkProgress();
    budget.give(await other);
    await time.pass(1);
    // Its batch, and the record that didn't fit.
    expect([kept, budget.bytesHeld]).toEqual([5, 60_000]);
  });
});

describe('a shard whose reads fail', () => {
  it('does not keep buffer space while it waits for a retry', async () => {
    const budget = newBudget();
    const throttled = { kind: 'throttled', refusals: 1, message: 'too many reads' } as const;
    const next = () => Promise.resolve(throttled);
    const { time } = workOn({
      budget,
      random: { next: () => 0.9 },
      shards: { list: notCalled, serviceMs, firstReadBytes, open: () => ({ next }) },
    });
    await time.pass(60_000);
    expect(budget.bytesHeld).toBe(0);
  });
});

describe('small records', () => {
  it('take more buffer space than their data, because each one is an object', async () => {
    const budget = newBudget();
    const record = { approximateArrivalMs: 0, partitionKey: 'key', data: new Uint8Array(1) };
    const records = Array.from({ length: 1_000 }, (_, index) => {
      return { ...record, sequenceNumber: String(index + 1) };
    });
    const { time } = workOn({
      budget,
      shards: { list: notCalled, serviceMs, firstReadBytes, open: () => createReader(records) },
      processorOf: () => ({ ...idle, process: () => new Promise(() => undefined) }),
    });
    await time.pass(1_000);
    expect(budget.bytesHeld).toBeGreaterThan(300_000);
  });
});

const newBudget = () => new BytesBudget(1_000_000, { monotonicMs: () => 0 }, () => 1);
const firstReadBytes = 1_000;
const serviceMs = () => null;
const notCalled = () => Promise.reject(new Error('unexpected call'));

const idle: ShardProcessor = {
  start: () => Promise.resolve(null),
  process: () => Promise.resolve(),
  ended: () => Promise.resolve(),
  stopped: () => undefined,
};

/** Enough for several turns. */
const partsCount = 20_000;

/** @param turned called when other work gets a turn */
function workOn(changes: Partial<ShardWorkDeps> = {}, turned = () => undefined as void) {
  const fleet = new FleetModel(1, 1);
  const process = fleet.time.process();
  let turns = 0;
  const time = {
    ...process.time,
    sleep: (ms: number, signal?: AbortSignal) => {
      if (ms === 0) {
        turns += 1;
        turned();
      }
      return process.time.sleep(ms, signal);
    },
  };
  const range = { startingHashKey: '0', endingHashKey: '1' };
  const lease = unownedLease({
    leaseKey: shardId,
    checkpoint: trimHorizon,
    parentShardIds: [],
    ...range,
  });
  const { links } = fleet.start('another');
  const table = fleet.tables.leaseTable(links.tables, 'worker');
  const random = { next: () => 0 };
  const held = new HeldLease({ worker: 'worker', time, random, table, validMs: 9_000 }, lease, 0);
  const handed: number[] = [];
  const work = new ShardWork({
    time,
    random,
    held,
    shards: {
      list: notCalled,
      serviceMs,
      firstReadBytes,
      open: () => createReader([largeAggregate()]),
    },
    observe: () => undefined,
    budget: newBudget(),
    beganMs: null,
    generation: 0,
    retentionMs: () => null,
    ...defaultSettings,
    from: trimHorizon,
    reachesOutput: notCalled,
    processorOf: () => ({
      ...idle,
      process: (records) => {
        handed.push(...records.map(({ subSequenceNumber }) => subSequenceNumber));
        return Promise.resolve();
      },
    }),
    ...changes,
  });
  void work.run();
  return { work, handed, held, time: fleet.time, turns: () => turns };
}

/** Returns the records immediately, and then nothing more. */
function createReader(given: readonly ShardRecord[]) {
  let records = given;
  return {
    next: (signal: AbortSignal) => {
      if (records.length === 0) return untilAborted(signal);
      const end = { isEnd: false, childShards: [], isExpired: false };
      const position = { millisBehindLatest: 0, readUntilMs: null };
      const result = { kind: 'records', records, ...position, ...end } as const;
      records = [];
      return Promise.resolve(result);
    },
  };
}

function untilAborted(signal: AbortSignal): Promise<ShardRead> {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve({ kind: 'aborted' }), { once: true });
  });
}

function largeAggregate(): ShardRecord {
  const part = { partitionKey: 'key', explicitHashKey: '0', data: new Uint8Array(1) };
  const data = toAggregate(Array.from({ length: partsCount }, () => part));
  return { sequenceNumber: '1', approximateArrivalMs: 0, partitionKey: null, data };
}

function toAggregate(parts: readonly UserRecord[]): Uint8Array {
  const made = aggregate(parts, (bytes) => createHash('md5').update(bytes).digest());
  return required(made.ok ? made.value[0] : undefined, 'one aggregate').data;
}
