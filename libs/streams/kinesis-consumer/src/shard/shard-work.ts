/**
 * Reads one shard while its lease is held. Takes records from the buffer, unpacks KPL aggregates,
 * and passes the records to the processor in batches.
 *
 * Read next: shard-buffer.ts (fetching), processor-calls.ts (retries and checkpoints).
 */
import { backoffDelayMs, getErrorMessage } from '@windlass/base';
import { type Checkpoint, compareCheckpoints, type ReadUntil } from '@windlass/stream-model';
import { within } from '../concurrency.ts';
import type { ConsumedRecord, ConsumerPorts } from '../ports/index.ts';
import type { ConsumerSettings } from '../settings.ts';
import { type BytesBudget, estimateBytes } from './bytes-budget.ts';
import type { HeldLease } from './held-lease.ts';
import { computeReadUntil, computeStartPosition } from './positions.ts';
import { ProcessorCalls, type ProcessorCallsDeps } from './processor-calls.ts';
import { type BufferedRead, retryBackoff, ShardBuffer } from './shard-buffer.ts';
import { splitRecords } from './split-records.ts';

/** The most that a processor gets in one call: as much as JetStream can store in one batch. */
const chunkBytesMax = 4 * 1024 * 1024;

/** A processor that never waits would keep renewals and other shards from running. */
const turnMsMax = 100;

/** As in KCL's moving average: each renewal, every 3.3 s, has a weight of 20%. */
const throughputAverageMs = 15_000;
/** Values below this count as zero, because an average only approaches zero. */
const throughputKBpsMin = 0.01;

/** A reader whose lag is above this share of the retention period is at the trim horizon. */
const horizonShare = 0.95;

export type WorkEnd =
  /** Stopped normally: everything up to `processed` is stored. */
  | { readonly kind: 'drained' }
  | { readonly kind: 'ended'; readonly childShardIds: readonly string[] }
  | { readonly kind: 'lost' };

export type ShardWorkDeps = Omit<ProcessorCallsDeps, 'context' | 'ending'> &
  Pick<ConsumerPorts, 'retentionMs' | 'shards'> &
  Pick<ConsumerSettings, 'batchRecordsMax' | 'initialPosition'> & {
    readonly held: HeldLease;
    readonly budget: BytesBudget;
    /** Everything up to here is stored. */
    readonly from: Checkpoint;
    /** When the application first started, milliseconds since 1970. null if unknown. */
    readonly beganMs: number | null;
    /** Of the last rewind. 0 if there was none. */
    readonly generation: number;
  };

export class ShardWork {
  readonly #deps: ShardWorkDeps;
  /**
   * Aborts when no more records may be fetched. This isn't AbortSignal.any, which stays in memory
   * with its listeners until it aborts. In a simulation whose workers crash, that would keep the
   * whole fleet in memory.
   */
  readonly #stopping = new AbortController();
  /** Aborts when the processor may store nothing more. */
  readonly #storing = new AbortController();
  readonly #calls: ProcessorCalls;
  #buffer: ShardBuffer | null = null;
  #readUntil: ReadUntil | null = null;
  #lastArrivalMs = 0;
  /** The processor has got records that it hasn't accepted yet. */
  #hasOpenBatch = false;
  #throughput = { kbps: 0, bytes: 0, sinceMs: 0 };

  constructor(deps: ShardWorkDeps) {
    const { from, held, time } = deps;
    this.#deps = deps;
    held.signal.addEventListener('abort', () => this.abort(), { once: true });
    this.#throughput.sinceMs = time.monotonicMs();
    const context = {
      shardId: held.leaseKey,
      generation: deps.generation,
      signal: this.#storing.signal,
      ownedUntilMs: () => held.validUntilMs,
    };
    this.#calls = new ProcessorCalls({ ...deps, context, ending: this.#stopping.signal }, from);
  }

  /** Everything up to here is stored. */
  get processed(): Checkpoint {
    return this.#calls.processed;
  }

  /** The time up to which no records have arrived after `processed`. null if unknown. */
  get readUntil(): ReadUntil | null {
    const readUntil = this.#readUntil;
    if (readUntil === null) return null;
    return compareCheckpoints(readUntil.checkpoint, this.processed) === 0 ? readUntil : null;
  }

  /** Stops fetching. run() resolves when the records in progress are stored. */
  drain(): void {
    this.#stopping.abort();
    this.#buffer?.close();
  }

  /** Also aborts the signal of the processor. */
  abort(): void {
    this.drain();
    this.#storing.abort();
  }

  /** Call it regularly, so that a stuck processor is reported, and doesn't block other shards. */
  checkProgress(): void {
    this.#buffer?.evictIfBlocking();
    this.#calls.reportIfStalled();
  }

  /** Kilobytes per second since the last call, averaged with those before. */
  takeThroughputKBps(): number {
    const nowMs = this.#deps.time.monotonicMs();
    const { bytes, kbps, sinceMs } = this.#throughput;
    const passedMs = Math.max(1, nowMs - sinceMs);
    const current = (bytes / 1_024 / passedMs) * 1_000;
    const weight = kbps === 0 ? 1 : 1 - Math.exp(-passedMs / throughputAverageMs);
    const averaged = kbps + weight * (current - kbps);
    const throughputKBps = averaged < throughputKBpsMin ? 0 : averaged;
    this.#throughput = { kbps: throughputKBps, bytes: 0, sinceMs: nowMs };
    return throughputKBps;
  }

  /**
   * Reads until the end of the shard, the end of the lease, or drain(). Only rejects after a bug.
   * If the lease is lost, it waits for the processor only until the lease would have expired.
   */
  run(): Promise<WorkEnd> {
    const { held, time } = this.#deps;
    const working = this.#work();
    const expired = new Promise<WorkEnd>((resolve, reject) => {
      held.signal.addEventListener('abort', () => {
        const leftMs = Math.max(0, held.validUntilMs - time.monotonicMs());
        within(time, leftMs, working).then(() => resolve({ kind: 'lost' }), reject);
      });
    });
    return Promise.race([working, expired]);
  }

  async #work(): Promise<WorkEnd> {
    const { held, observe } = this.#deps;
    if (await this.#calls.start()) {
      const end = await this.#readWithRetries();
      if (end?.isExpired === true) {
        const reason = 'the shard expired before it was read to its end';
        observe({ kind: 'records-lost', shardId: held.leaseKey, reason });
      }
      if (end !== null && (await this.#calls.end())) {
        return { kind: 'ended', childShardIds: end.childShards.map(({ shardId }) => shardId) };
      }
      await this.#calls.flush();
    }
    this.#calls.stopped(held.lostReason);
    return held.signal.aborted ? { kind: 'lost' } : { kind: 'drained' };
  }

  /**
   * Any exception between Kinesis and the processor fails only this shard. The reader's position is
   * unknown then, so a new one starts after the last record that the processor got.
   */
  async #readWithRetries(): Promise<BufferedRead | null> {
    const { held, observe, random, time } = this.#deps;
    for (let attempts = 1; ; attempts += 1) {
      try {
        return await this.#read();
      } catch (error) {
        // A bug: the processor's own errors are retried earlier. A new reader would skip the batch.
        if (this.#hasOpenBatch) throw error;
        observe({ kind: 'unavailable', what: held.leaseKey, reason: getErrorMessage(error) });
        await time.sleep(backoffDelayMs(attempts, retryBackoff, random), this.#stopping.signal);
      }
    }
  }

  /** Returns the last read of the shard, or null if the work stops before that. */
  async #read(): Promise<BufferedRead | null> {
    const { beganMs, held, initialPosition, retentionMs, shards } = this.#deps;
    if (this.#stopping.signal.aborted) return null;
    const from = computeStartPosition(
      { checkpoint: this.#calls.handed, readUntil: held.row.readUntil },
      { initial: initialPosition, beganMs, serviceMs: shards.serviceMs() },
    );
    const buffer = new ShardBuffer({ ...this.#deps, shardId: held.leaseKey }, from);
    this.#buffer = buffer;
    // A new application starts with the oldest records. And a loss is only reported when it begins.
    let isAtHorizon = true;
    let positionMs = from.kind === 'at-timestamp' ? (held.row.readUntil?.ms ?? null) : null;
    try {
      for (;;) {
        const read = await buffer.next();
        if (read === null) return null;
        if (this.#reportGap(positionMs)) isAtHorizon = true;
        // If the lag is unknown, only the time between two reads can show a loss.
        const behindMsMin = read.millisBehindLatest ?? 0;
        isAtHorizon &&= behindMsMin > horizonShare * (retentionMs() ?? 0);
        const behindMs = isAtHorizon || read.isEmpty ? 0 : behindMsMin;
        positionMs = (shards.serviceMs() ?? Infinity) - behindMs;
        if (read.isEnd && read.isEmpty) return read;
        this.#throughput.bytes += read.dataBytes;
        if (!(await this.#process(buffer, read))) return null;
      }
    } finally {
      buffer.close();
    }
  }

  /**
   * If a position has expired, Kinesis continues with its oldest record, without an error.
   * @param positionMs up to when the shard was read, by the clock of Kinesis; null if unknown
   */
  #reportGap(positionMs: number | null): boolean {
    const { held, observe, retentionMs, shards } = this.#deps;
    const unreadMs = (shards.serviceMs() ?? 0) - (positionMs ?? Infinity);
    if (unreadMs <= (retentionMs() ?? Infinity)) return false;
    const reason = 'the position in the shard is older than the retention period';
    observe({ kind: 'records-lost', shardId: held.leaseKey, reason });
    return true;
  }

  /** Returns false if it stopped before all records were stored. */
  async #process(buffer: ShardBuffer, read: BufferedRead): Promise<boolean> {
    const { held, observe, time } = this.#deps;
    const { leaseKey: shardId } = held;
    const { millisBehindLatest: behindMs } = read;
    const records = splitRecords(shardId, buffer.records(), this.#calls.handed, observe);
    let turnMs = time.monotonicMs();
    for (const chunk of toChunks(records, this.#deps)) {
      if (this.#stopping.signal.aborted) return false;
      if (chunk === 'working' || time.monotonicMs() - turnMs >= turnMsMax) {
        await time.sleep(0);
        turnMs = time.monotonicMs();
      }
      if (chunk === 'working') continue;
      this.#hasOpenBatch = true;
      if (!(await this.#calls.process(chunk.records))) return false;
      this.#hasOpenBatch = false;
      buffer.dropProcessed();
      const { length } = chunk.records;
      observe({ kind: 'processed', shardId, records: length, bytes: chunk.bytes, behindMs });
    }
    // A record without a time has arrived by now at the latest.
    const latestMs = read.isEmpty ? null : this.#deps.shards.serviceMs();
    this.#lastArrivalMs = read.lastArrivalMs ?? latestMs ?? this.#lastArrivalMs;
    if (read.isEmpty) {
      this.#readUntil = computeReadUntil(this.#calls.handed, read.readUntilMs, this.#lastArrivalMs);
      observe({ kind: 'processed', shardId, records: 0, bytes: 0, behindMs });
    }
    return true;
  }
}

type Chunk = { readonly records: readonly ConsumedRecord[]; readonly bytes: number };

/** A chunk fits the share of its shard, because a processor that hangs never frees it. */
function* toChunks(
  records: Iterable<ConsumedRecord | 'working'>,
  { batchRecordsMax, budget }: ShardWorkDeps,
): Generator<Chunk | 'working', undefined> {
  let chunk: ConsumedRecord[] = [];
  let bytes = 0;
  let weight = 0;
  for (const record of records) {
    if (record === 'working') {
      yield record;
      continue;
    }
    const isFull =
      chunk.length >= batchRecordsMax ||
      bytes + record.data.length > chunkBytesMax ||
      weight + estimateBytes(record) > budget.shareBytes;
    if (isFull && chunk.length > 0) {
      yield { records: chunk, bytes };
      chunk = [];
      bytes = 0;
      weight = 0;
    }
    chunk.push(record);
    bytes += record.data.length;
    weight += estimateBytes(record);
  }
  if (chunk.length > 0) yield { records: chunk, bytes };
}
