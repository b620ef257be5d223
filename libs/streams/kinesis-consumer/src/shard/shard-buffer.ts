/**
 * The records of one shard that are fetched but not yet processed. The next read starts while the
 * current one is processed.
 *
 * All shards share one budget. A shard that keeps other shards waiting is evicted: it keeps only
 * its share, and drops the rest. It reads the dropped records again later, in smaller reads.
 */
import { type BackoffPolicy, backoffDelayMs, required } from '@windlass/base';
import type { Position, ShardRead, ShardReader, ShardRecord } from '@windlass/kinesis';
import type { ConsumerPorts } from '../ports/index.ts';
import { type BytesBudget, estimateBytes } from './bytes-budget.ts';

/** If the processor fails or the stream is unavailable, retry soon, but not too often. */
export const retryBackoff: BackoffPolicy = { initialMs: 100, maxMs: 5_000 };

/**
 * Limits of a GetRecords response. The size of the last response is a better estimate for the
 * next one, but not below 1 MiB while there is a backlog.
 */
const fetchBytesMax = 10 * 1024 * 1024;
const fetchRecordsMax = 10_000;
const backlogBytesMin = 1024 * 1024;
const fetchBytesMin = 16 * 1024;

/** After this many failed reads in a row, a shard requests one record, and reserves little. */
const failuresUntilProbe = 2;

/** A single empty read doesn't prove that a record has expired. */
const missesMax = 3;

type ShardBufferDeps = Pick<ConsumerPorts, 'observe' | 'random' | 'shards' | 'time'> & {
  readonly shardId: string;
  readonly budget: BytesBudget;
};

type ReadState = Omit<Extract<ShardRead, { kind: 'records' }>, 'records'>;

/** A successful read. Its records stay in the buffer, so that they can be dropped. */
export type BufferedRead = ReadState & {
  readonly isEmpty: boolean;
  readonly dataBytes: number;
  readonly lastArrivalMs: number | null;
};

/** A value, because nobody awaits a read ahead while it runs: its rejection would end the process. */
type Thrown = { readonly kind: 'thrown'; readonly error: unknown };

type Fetched = { readonly result: ShardRead | Thrown; readonly taken: number };

export class ShardBuffer {
  readonly #deps: ShardBufferDeps;
  #reader: Pick<ShardReader, 'next'>;
  /** Aborts when the reader is replaced or closed. */
  #reading = new AbortController();
  #isClosed = false;
  #ahead: Promise<Fetched> | null = null;
  /** The reader starts with this record, unless it has expired. */
  #first: { readonly sequenceNumber: string; readonly isRepeated: boolean } | null;
  /** Reads in a row that have reached the tip of the shard without it. */
  #misses = 0;
  /** The current read, from the batch in progress on. */
  #records: ShardRecord[] = [];
  /** How many of them records() has returned. */
  #returned = 0;
  #sinceMs = 0;
  /** Their space in the budget. */
  #taken = 0;
  #isEvicted = false;
  /** Lower after an eviction. It doubles with each read that isn't evicted. */
  #recordsMax = fetchRecordsMax;
  #expectedBytes: number;
  /** Failed reads in a row. */
  #failures = 0;

  constructor(deps: ShardBufferDeps, from: Position) {
    this.#deps = deps;
    this.#reader = deps.shards.open({ shardId: deps.shardId, from });
    this.#first = from.kind === 'at-sequence' ? { ...from, isRepeated: false } : null;
    this.#expectedBytes = deps.shards.firstReadBytes;
  }

  /** Replaces the current read with the next one. Returns null after close(). Rejects if the reader does. */
  async next(): Promise<BufferedRead | null> {
    if (!this.#isEvicted) this.#recordsMax = Math.min(fetchRecordsMax, 2 * this.#recordsMax);
    this.#release();
    while (!this.#isClosed) {
      const fetching = this.#ahead ?? this.#fetch();
      this.#ahead = null;
      const { result, taken } = await fetching;
      if (this.#isClosed || result.kind !== 'records') {
        this.#deps.budget.give(taken);
        if (result.kind === 'thrown') throw result.error;
        continue;
      }
      const { records, ...read } = result;
      this.#records = records.slice(this.#checkFirst(records[0], read) ? 1 : 0);
      this.#returned = 0;
      this.#taken = taken;
      this.#sinceMs = this.#deps.time.monotonicMs();
      if (!read.isEnd && this.#recordsMax === fetchRecordsMax) this.#ahead = this.#fetch();
      return {
        ...read,
        isEmpty: this.#records.length === 0,
        dataBytes: records.reduce((sum, { data }) => sum + data.length, 0),
        lastArrivalMs: records.at(-1)?.approximateArrivalMs ?? null,
      };
    }
    return null;
  }

  /** The records of the current read. An eviction can end them early. */
  *records(): Generator<ShardRecord, undefined> {
    while (this.#returned < this.#records.length) {
      this.#returned += 1;
      yield required(this.#records[this.#returned - 1], 'a record');
    }
  }

  /** Call it after each batch. The last returned record may belong to the next batch. */
  dropProcessed(): void {
    this.#returned -= this.#records.splice(0, this.#returned - 1).length;
  }

  /** Call it regularly. */
  evictIfBlocking(): void {
    const { budget, shardId, shards } = this.#deps;
    if (this.#isEvicted || this.#records.length === 0 || !budget.isBlockedBy(this.#sinceMs)) return;
    let count = 0;
    let bytes = 0;
    for (const record of this.#records) {
      if (count >= Math.max(1, this.#returned) && bytes + estimateBytes(record) > budget.shareBytes)
        break;
      count += 1;
      bytes += estimateBytes(record);
    }
    if (this.#records.splice(count).length > 0 || this.#ahead !== null) {
      this.#stopReading();
      // Not after the record: only reading it again shows whether records have expired meanwhile.
      const { sequenceNumber } = required(this.#records.at(-1), 'a buffered record');
      this.#first = { sequenceNumber, isRepeated: true };
      this.#reading = new AbortController();
      this.#reader = shards.open({ shardId, from: { kind: 'at-sequence', sequenceNumber } });
    }
    const fitting = Math.floor((count * budget.shareBytes) / bytes);
    this.#recordsMax = Math.max(1, Math.min(fetchRecordsMax - 1, fitting));
    this.#expectedBytes = Math.min(this.#expectedBytes, budget.shareBytes);
    budget.evict(this.#taken, bytes);
    this.#taken = bytes;
    this.#isEvicted = true;
  }

  /** Stops reading, and frees all space. */
  close(): void {
    this.#isClosed = true;
    this.#stopReading();
    this.#release();
  }

  #stopReading(): void {
    this.#reading.abort();
    void this.#ahead?.then(({ taken }) => this.#deps.budget.give(taken));
    this.#ahead = null;
  }

  #release(): void {
    const { budget } = this.#deps;
    if (this.#isEvicted) budget.giveEvicted(this.#taken);
    else budget.give(this.#taken);
    this.#records = [];
    this.#taken = 0;
    this.#isEvicted = false;
  }

  /** Reports expired records. Returns true if the first record was already returned. */
  #checkFirst(record: ShardRecord | undefined, read: ReadState): boolean {
    const { observe, shardId } = this.#deps;
    const first = this.#first;
    if (first === null || read.isExpired) return false;
    this.#misses = record === undefined && read.millisBehindLatest === 0 ? this.#misses + 1 : 0;
    if (record === undefined && !read.isEnd && this.#misses < missesMax) return false;
    this.#first = null;
    if (record?.sequenceNumber === first.sequenceNumber) return first.isRepeated;
    const reason = `Kinesis returned ${record?.sequenceNumber ?? 'nothing'} instead of the last record that was read, ${first.sequenceNumber}`;
    observe({ kind: 'records-lost', shardId, reason });
    return false;
  }

  async #fetch(): Promise<Fetched> {
    const { budget, observe, random, shardId, time } = this.#deps;
    const { signal } = this.#reading;
    const isProbe = this.#failures >= failuresUntilProbe;
    const taken = await budget.take(isProbe ? fetchBytesMin : this.#expectedBytes, signal);
    if (signal.aborted) return { result: { kind: 'aborted' }, taken };
    const result = await this.#read(signal, isProbe ? 1 : this.#recordsMax);
    if (signal.aborted) return { result: { kind: 'aborted' }, taken };
    if (result.kind === 'records') {
      const bytes = result.records.reduce((sum, record) => sum + estimateBytes(record), 0);
      const bytesMin = result.millisBehindLatest === 0 ? fetchBytesMin : backlogBytesMin;
      if (!isProbe) this.#expectedBytes = Math.max(bytesMin, Math.min(fetchBytesMax, 2 * bytes));
      this.#failures = 0;
      return { result, taken: budget.adjust(taken, bytes) };
    }
    budget.give(taken);
    if (result.kind === 'failed' || result.kind === 'throttled') {
      this.#failures += 1;
      const reason = result.kind === 'throttled' ? result.message : result.failure.message;
      observe({ kind: 'unavailable', what: shardId, reason });
      await time.sleep(backoffDelayMs(this.#failures, retryBackoff, random), signal);
    }
    return { result, taken: 0 };
  }

  async #read(signal: AbortSignal, recordsMax: number): Promise<ShardRead | Thrown> {
    try {
      return await this.#reader.next(signal, recordsMax);
    } catch (error) {
      return { kind: 'thrown', error };
    }
  }
}
