/** Models a stream in memory: shards that split and merge, and records that are read in order. */
import { assert, fail, ok, required } from '@windlass/base';
import type { OpenShard, Position, ShardRead, ShardRecord } from '@windlass/kinesis';
import { compareSequenceNumbers, hashKeyMax, type Shard } from '@windlass/stream-model';
import type { ShardSource } from '../ports/index.ts';
import type { Link } from './link.ts';
import { beginningMs, type VirtualTime } from './virtual-time.ts';

/** Maximum number of records per call. */
const recordsPerCall = 500;
/** As in the polling reader. */
const readTimeoutMs = 15_000;

type StoredShard = {
  shard: Shard;
  /** null: the shard is open. */
  closedMs: number | null;
  /** The retention period is over, so Kinesis no longer knows the shard. */
  isGone: boolean;
  readonly start: bigint;
  readonly end: bigint;
  readonly records: ShardRecord[];
};

export class StreamModel {
  /** Bytes fetched by all readers. */
  bytesRead = 0;
  /** Time between two calls to an idle shard. */
  idleMs = 200;
  /** Buffer space for the first read of a shard. */
  firstReadBytes = 10 * 1024 * 1024;
  /** How much time without records one call covers at most. In Kinesis, it is minutes. */
  stretchMs = Number.POSITIVE_INFINITY;
  /** Number of calls that returned no records before the end of the shard. */
  emptyReads = 0;
  /** How old the lists of shards are. */
  listAgeMs = 0;
  /** How many of the newest shards the lists lack, as if a page were missing. */
  listLacks = 0;
  /** The retention period that workers are told. Only expire() and trim() remove anything. */
  retentionMs: number | null = null;
  /** The stream was deleted. */
  isMissing = false;
  /** How often the stream was created. */
  creations = 0;
  /** Reads of these shards time out. */
  readonly unreadable = new Set<string>();
  readonly #time: VirtualTime;
  readonly #shards = new Map<string, StoredShard>();
  #lists: { readonly sinceMs: number; readonly shards: readonly Shard[] }[] = [];
  #sequence = 1_000n;
  #shardNumber = 0;

  constructor(shardCount: number, time: VirtualTime) {
    this.#time = time;
    this.create(shardCount);
  }

  /** Replaces the stream by a new one with the same name. */
  create(shardCount: number): void {
    this.creations += 1;
    this.#shards.clear();
    this.#shardNumber = 0;
    const size = (hashKeyMax + 1n) / BigInt(shardCount);
    for (let at = 0; at < shardCount; at += 1) {
      const start = size * BigInt(at);
      const end = at === shardCount - 1 ? hashKeyMax : start + size - 1n;
      this.#add(start, end, null, null);
    }
    this.#note();
  }

  /** All shards that have ever existed. */
  get shards(): readonly Shard[] {
    return [...this.#shards.values()].map(({ shard }) => shard);
  }

  get open(): readonly Shard[] {
    return this.shards.filter(({ endingSequenceNumber }) => endingSequenceNumber === null);
  }

  recordsOf(shardId: string): readonly ShardRecord[] {
    return this.#shards.get(shardId)?.records ?? [];
  }

  shard(shardId: string): Shard {
    return required(this.#shards.get(shardId), shardId).shard;
  }

  isGone(shardId: string): boolean {
    return this.#shards.get(shardId)?.isGone === true;
  }

  childrenOf(shardId: string): readonly Shard[] {
    return this.shards.filter(
      ({ adjacentParentShardId, parentShardId }) =>
        parentShardId === shardId || adjacentParentShardId === shardId,
    );
  }

  /** @param lateMs how long after its timestamp the record appears */
  put(hashKey: bigint, content: string | Uint8Array, lateMs = 0): void {
    const stored = [...this.#shards.values()].find(
      ({ end, shard, start }) =>
        shard.endingSequenceNumber === null && start <= hashKey && hashKey <= end,
    );
    required(stored, 'an open shard for the hash key').records.push({
      sequenceNumber: this.#next(),
      approximateArrivalMs: beginningMs + this.#time.nowMs - lateMs,
      partitionKey: String(hashKey),
      data: typeof content === 'string' ? new TextEncoder().encode(content) : content,
    });
  }

  split(shardId: string): void {
    const { end, start } = this.#close(shardId);
    const middle = start + (end - start) / 2n;
    this.#add(start, middle, shardId, null);
    this.#add(middle + 1n, end, shardId, null);
    this.#note();
  }

  merge(shardId: string, otherId: string): void {
    const [one, other] = [this.#close(shardId), this.#close(otherId)];
    const start = one.start < other.start ? one.start : other.start;
    const end = one.end > other.end ? one.end : other.end;
    this.#add(start, end, shardId, otherId);
    this.#note();
  }

  /** Removes the shards that were closed this long ago, read or not. Returns their IDs. */
  expire(retentionMs: number): readonly string[] {
    const old = [...this.#shards.values()].filter(
      ({ closedMs, isGone }) =>
        !isGone && closedMs !== null && this.#time.nowMs - closedMs >= retentionMs,
    );
    for (const stored of old) stored.isGone = true;
    if (old.length > 0) this.#note();
    return old.map(({ shard }) => shard.shardId);
  }

  /** Removes the oldest records of an open shard. */
  trim(shardId: string, count: number): void {
    required(this.#shards.get(shardId), shardId).records.splice(0, count);
  }

  source(link: Link): ShardSource {
    return {
      list: async () => {
        const called = await link.call(() => this.#list());
        if (!called.ok) return fail({ kind: 'unavailable', reason: called.error });
        if (!this.isMissing) return ok(called.value);
        return fail({ kind: 'unavailable', reason: 'missing', isMissing: true });
      },
      serviceMs: () => beginningMs + this.#time.nowMs,
      firstReadBytes: this.firstReadBytes,
      open: (shard) => this.#open(link, shard, () => this.idleMs),
      // A trial ends at the tip of the shard, so it never pauses there.
      openTrial: (shard) => this.#open(link, shard, () => 0),
    };
  }

  #open(
    link: Link,
    { from, shardId }: OpenShard,
    getIdleMs: () => number,
  ): ReturnType<ShardSource['open']> {
    let cursor: Cursor | null = null;
    return {
      next: async (signal, recordsMax = recordsPerCall) => {
        if (this.unreadable.has(shardId)) return timeOut(link, signal);
        const called = await link.call(() =>
          this.#shards.has(shardId) ? this.#read(shardId, from, cursor, recordsMax) : null,
        );
        if (!called.ok) return failedRead(called.error);
        if (called.value === null) return failedRead('the stream was deleted');
        const { next, result } = called.value;
        const fault = link.trouble.readFault?.(shardId, result.records) ?? null;
        if (fault !== null) return fault === 'timeout' ? timeOut(link, signal) : fault;
        cursor = next;
        if (result.records.length === 0 && !result.isEnd) {
          await link.process.time.sleep(getIdleMs(), signal);
        }
        return result;
      },
    };
  }

  #read(
    shardId: string,
    from: Position,
    cursor: Cursor | null,
    recordsMax: number,
  ): { readonly result: Records; readonly next: Cursor } {
    const { isGone, records, shard } = required(this.#shards.get(shardId), shardId);
    const all = isGone ? [] : records;
    const { at, ms } = cursor ?? toCursor(all, from);
    const nowMs = beginningMs + this.#time.nowMs;
    const untilMs = Math.min(nowMs, ms + this.stretchMs);
    if (untilMs < nowMs && (all[at]?.approximateArrivalMs ?? nowMs) > untilMs) {
      this.emptyReads += 1;
      const result = { ...nothing, millisBehindLatest: nowMs - untilMs };
      return { result, next: { at, ms: untilMs } };
    }
    const brought = all.slice(at, at + Math.min(recordsMax, recordsPerCall));
    const next = { at: at + brought.length, ms: brought.at(-1)?.approximateArrivalMs ?? nowMs };
    this.bytesRead += brought.reduce((sum, { data }) => sum + data.length, 0);
    if (brought.length > 0 || shard.endingSequenceNumber === null) {
      const isAtEnd = next.at === all.length;
      const millisBehindLatest = isAtEnd ? 0 : Math.max(1_000, nowMs - next.ms);
      const readUntilMs = isAtEnd ? nowMs : null;
      return { result: { ...nothing, records: brought, millisBehindLatest, readUntilMs }, next };
    }
    const children = this.childrenOf(shardId).filter((child) => !this.isGone(child.shardId));
    const childShards = children.map((child) => ({ ...child, parentShardIds: [shardId] }));
    return { result: { ...nothing, isEnd: true, childShards, isExpired: isGone }, next };
  }

  #next(): string {
    this.#sequence += 1n;
    return String(this.#sequence);
  }

  #close(shardId: string): { readonly start: bigint; readonly end: bigint } {
    const stored = this.#shards.get(shardId);
    assert(stored !== undefined && stored.shard.endingSequenceNumber === null, 'the shard is open');
    stored.shard = { ...stored.shard, endingSequenceNumber: this.#next() };
    stored.closedMs = this.#time.nowMs;
    return stored;
  }

  #add(start: bigint, end: bigint, parent: string | null, adjacent: string | null): void {
    const shardId = `shardId-${String(this.#shardNumber).padStart(12, '0')}`;
    this.#shardNumber += 1;
    const shard = {
      shardId,
      parentShardId: parent,
      adjacentParentShardId: adjacent,
      startingHashKey: String(start),
      endingHashKey: String(end),
      startingSequenceNumber: this.#next(),
      endingSequenceNumber: null,
    };
    this.#shards.set(shardId, { shard, start, end, records: [], closedMs: null, isGone: false });
  }

  #note(): void {
    const shards = this.shards.filter(({ shardId }) => !this.isGone(shardId));
    this.#lists.push({ sinceMs: this.#time.nowMs, shards });
  }

  /** Returns a list that is stale and incomplete according to `listAgeMs` and `listLacks`. */
  #list(): readonly Shard[] {
    const atMs = this.#time.nowMs - this.listAgeMs;
    const list = this.#lists.findLast(({ sinceMs }) => sinceMs <= atMs) ?? this.#lists[0];
    const { shards } = required(list, 'the first list');
    return shards.slice(0, shards.length - this.listLacks);
  }
}

type Records = Extract<ShardRead, { kind: 'records' }>;

const nothing: Records = {
  kind: 'records',
  records: [],
  millisBehindLatest: 0,
  readUntilMs: null,
  isEnd: false,
  childShards: [],
  isExpired: false,
};

async function timeOut(link: Link, signal: AbortSignal): Promise<ShardRead> {
  await link.process.time.sleep(readTimeoutMs, signal);
  return failedRead('timed out');
}

function failedRead(message: string): ShardRead {
  return { kind: 'failed', failure: { kind: 'unavailable', message } };
}

/** The index of the next record, and the time up to which the shard was read. */
type Cursor = { readonly at: number; readonly ms: number };

function toCursor(records: readonly ShardRecord[], from: Position): Cursor {
  const at = findStartIndex(records, from);
  const ms =
    from.kind === 'at-timestamp'
      ? from.timestampMs
      : (records[at]?.approximateArrivalMs ?? Infinity);
  return { at, ms };
}

function findStartIndex(records: readonly ShardRecord[], from: Position): number {
  switch (from.kind) {
    case 'trim-horizon':
      return 0;
    case 'latest':
      return records.length;
    case 'at-timestamp':
      return firstFrom(
        records,
        ({ approximateArrivalMs }) => (approximateArrivalMs ?? Infinity) >= from.timestampMs,
      );
    case 'at-sequence':
      return firstFrom(
        records,
        (each) => compareSequenceNumbers(each.sequenceNumber, from.sequenceNumber) >= 0,
      );
    case 'after-sequence':
      return firstFrom(
        records,
        (each) => compareSequenceNumbers(each.sequenceNumber, from.sequenceNumber) > 0,
      );
    default:
      return from satisfies never;
  }
}

function firstFrom(
  records: readonly ShardRecord[],
  matches: (record: ShardRecord) => boolean,
): number {
  const at = records.findIndex(matches);
  return at === -1 ? records.length : at;
}
