/**
 * Writes numbered records, plain or aggregated, at a given rate or as fast as possible.
 *
 * The keys are divided among lanes. Each lane has one PutRecords call in flight, with at most one
 * record per key. So the numbers of each key stay in order, even after retries. Read next:
 * payload.ts, put-batch.ts.
 */
import { hash } from 'node:crypto';
import type { PutRecordsRequestEntry } from '@aws-sdk/client-kinesis';
import { assert, fail, ok, type Result, required } from '@windlass/base';
import { type KinesisConnection, type KinesisFailure, systemTiming } from '@windlass/kinesis';
import { aggregate } from '@windlass/testkit/kpl';
import { encodePayload } from './payload.ts';
import { putBatch } from './put-batch.ts';

export type ProduceOptions = {
  readonly streamName: string;
  readonly runId: string;
  /** Number of partition keys, which are `<runId>-0` and so on. At least one per lane. */
  readonly keysCount: number;
  /** Records per second, including those in aggregated records. Null: as fast as possible. */
  readonly ratePerSecond: number | null;
  /** Records in one aggregated record. 1: plain records. */
  readonly aggregateCount: number;
  /** Minimum size of one record. */
  readonly payloadBytes: number;
  /** Stops after this many records. Null: when the signal aborts. */
  readonly recordsMax: number | null;
  /** Number of PutRecords calls in flight. */
  readonly lanesCount: number;
};

export type ProduceReport = {
  /** Stored records, including those in aggregated records. */
  readonly records: number;
  /** Stored Kinesis records. */
  readonly kinesisRecords: number;
  /** Kinesis records that were rejected and sent again. */
  readonly repeated: number;
  /** Number of stored records per key. Their numbers are 0 to count - 1. */
  readonly counts: ReadonlyMap<string, number>;
  readonly elapsedMs: number;
};

/** Limits of Kinesis for one PutRecords call and for one record. The sizes have a margin. */
const entriesMax = 500;
const batchBytesMax = 4 * 1024 * 1024;
const recordBytesMax = 1_000_000;
/** Overhead of each record in an aggregated one: key index, tags, lengths. */
const framingBytes = 32;
/** How often a lane checks whether it may write more. */
const gatePollMs = 20;

type Run = {
  readonly connection: KinesisConnection;
  readonly options: ProduceOptions;
  readonly signal: AbortSignal;
  readonly gate: RateGate;
  readonly counts: Map<string, number>;
  left: number;
  records: number;
  kinesisRecords: number;
  repeated: number;
};

/** If the signal aborts, it resolves normally when the records in flight are stored. */
export async function produce(
  connection: KinesisConnection,
  options: ProduceOptions,
  signal: AbortSignal,
  onProgress: (records: number) => void = () => undefined,
): Promise<Result<ProduceReport, KinesisFailure>> {
  const { aggregateCount, keysCount, lanesCount, payloadBytes, recordsMax } = options;
  assert(keysCount >= lanesCount, 'each lane has a key');
  assert(recordWeight(aggregateCount, payloadBytes) <= recordBytesMax, 'a record fits');
  const startMs = systemTiming.clock.monotonicMs();
  const run: Run = {
    connection,
    options,
    signal,
    gate: new RateGate(options.ratePerSecond, startMs),
    counts: new Map(),
    left: recordsMax ?? Number.POSITIVE_INFINITY,
    records: 0,
    kinesisRecords: 0,
    repeated: 0,
  };
  const lanes = Array.from({ length: lanesCount }, (_, lane) => runLane(run, lane, onProgress));
  const failure = (await Promise.all(lanes)).find((end) => end !== null);
  if (failure !== undefined) return fail(failure);
  const { counts, kinesisRecords, records, repeated } = run;
  const elapsedMs = systemTiming.clock.monotonicMs() - startMs;
  return ok({ records, kinesisRecords, repeated, counts, elapsedMs });
}

/** Returns the failure that stopped the lane, or null if all records are stored. */
async function runLane(
  run: Run,
  lane: number,
  onProgress: (records: number) => void,
): Promise<KinesisFailure | null> {
  const { connection, options, signal } = run;
  const { aggregateCount, keysCount, lanesCount, runId, streamName } = options;
  const keys = Array.from({ length: keysCount }, (_, index) => `${runId}-${index}`).filter(
    (_, index) => index % lanesCount === lane,
  );
  const batchMax = entriesPerBatch(options, keys.length) * aggregateCount;
  for (let turn = 0; run.left > 0 && !signal.aborted;) {
    const requested = Math.min(batchMax, run.left);
    const granted = run.gate.take(requested, systemTiming.clock.monotonicMs(), aggregateCount);
    if (granted === 0) {
      await systemTiming.sleep(gatePollMs, signal);
      continue;
    }
    run.left -= granted;
    const { counts, entries } = makeBatch(run, keys, turn, granted);
    turn += entries.length;
    const put = await putBatch(connection, streamName, entries);
    if (!put.ok) {
      run.left = 0;
      return put.error;
    }
    for (const [key, count] of counts) run.counts.set(key, count);
    run.records += granted;
    run.kinesisRecords += entries.length;
    run.repeated += put.value;
    onProgress(run.records);
  }
  return null;
}

type Batch = {
  readonly entries: readonly PutRecordsRequestEntry[];
  /** New counts of the keys in the batch, for when it is stored. */
  readonly counts: ReadonlyMap<string, number>;
};

function makeBatch(run: Run, keys: readonly string[], turn: number, granted: number): Batch {
  const { aggregateCount, payloadBytes, runId } = run.options;
  const madeMs = systemTiming.clock.nowMs();
  const counts = new Map<string, number>();
  const entries: PutRecordsRequestEntry[] = [];
  for (let left = granted; left > 0;) {
    const key = keys[(turn + entries.length) % keys.length];
    assert(key !== undefined && !counts.has(key), 'a batch holds each key once');
    const size = Math.min(aggregateCount, left);
    const first = run.counts.get(key) ?? 0;
    const payloads = Array.from({ length: size }, (_, index) =>
      encodePayload({ runId, key, number: first + index, madeMs }, payloadBytes),
    );
    entries.push({ PartitionKey: key, Data: encodeData(key, payloads, aggregateCount > 1) });
    counts.set(key, first + size);
    left -= size;
  }
  return { entries, counts };
}

function encodeData(
  key: string,
  payloads: readonly Uint8Array[],
  isAggregated: boolean,
): Uint8Array {
  const [first] = payloads;
  assert(first !== undefined, 'there is at least one payload');
  if (!isAggregated) return first;
  const records = payloads.map((data) => ({ partitionKey: key, explicitHashKey: null, data }));
  const aggregates = aggregate(records, (bytes) => hash('md5', bytes, 'buffer'));
  assert(aggregates.ok && aggregates.value.length === 1, 'all records fit into one aggregate');
  return required(aggregates.value[0], 'the aggregate').data;
}

function entriesPerBatch(options: ProduceOptions, keysOfLane: number): number {
  const weight = recordWeight(options.aggregateCount, options.payloadBytes);
  return Math.max(1, Math.min(entriesMax, keysOfLane, Math.floor(batchBytesMax / weight)));
}

/** Size of one Kinesis record. A payload without padding has at most 200 bytes. */
function recordWeight(aggregateCount: number, payloadBytes: number): number {
  return aggregateCount * (Math.max(200, payloadBytes) + framingBytes);
}

/** Limits the records per second, for all lanes together. Pure: the time is a parameter. */
export class RateGate {
  readonly #ratePerSecond: number | null;
  #level = 0;
  #atMs: number;

  /** Null: as fast as possible. */
  constructor(ratePerSecond: number | null, nowMs: number) {
    this.#ratePerSecond = ratePerSecond;
    this.#atMs = nowMs;
  }

  /**
   * Returns how many records may be made now, from 0 to `requested`, and counts them as made. It waits
   * for a whole `unit`, so that aggregated records are full.
   */
  take(requested: number, nowMs: number, unit = 1): number {
    if (this.#ratePerSecond === null) return requested;
    const earned = (Math.max(0, nowMs - this.#atMs) * this.#ratePerSecond) / 1_000;
    // After a stall of more than a second, don't catch up, to avoid a burst.
    this.#level = Math.min(Math.max(unit, this.#ratePerSecond), this.#level + earned);
    this.#atMs = nowMs;
    const whole = Math.min(unit, requested);
    const taken = Math.min(requested, Math.floor(this.#level / whole) * whole);
    this.#level -= taken;
    return taken;
  }
}
