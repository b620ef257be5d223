/**
 * A stream that can be split, merged and trimmed, and a lease table that follows the rules of this package.
 * Both are in memory. The sequence numbers increase over the whole stream and get longer, so that comparing
 * them as strings would fail.
 */
import { assert, required } from '@windlass/base';
import { type Checkpoint, compareCheckpoints, Sentinel, shardEnd } from './checkpoint.ts';
import { listLeasesToDelete } from './finished-leases.ts';
import { hashKeyMax } from './hash-range.ts';
import { filterRunnable } from './lineage.ts';
import { listLeasesToCreate, planLeasesAtShardEnd } from './missing-leases.ts';
import type { InitialPosition, NewLease, Shard, ShardLease } from './types.ts';

export type StreamRecord = { readonly sequence: number; readonly hashKey: bigint };

type OpenShard = { shard: Shard; readonly records: StreamRecord[] };

export function testStream(shardCount: number) {
  const shards = new Map<string, OpenShard>();
  let sequence = 1;
  let created = 0;
  /** The open shards, sorted by hash key. Null after a change of shards. */
  let openNow: readonly { readonly shard: Shard; readonly end: bigint }[] | null = null;
  const width = (hashKeyMax + 1n) / BigInt(shardCount);
  for (let index = 0n; index < shardCount; index += 1n) {
    const isLast = index === BigInt(shardCount) - 1n;
    add(index * width, isLast ? hashKeyMax : (index + 1n) * width - 1n, []);
  }
  return { list, open, isClosed, records, put, split, merge, reshard, trim };

  function list(): readonly Shard[] {
    return [...shards.values()].map(({ shard }) => shard);
  }

  function open(): readonly Shard[] {
    return sorted().map(({ shard }) => shard);
  }

  function sorted() {
    openNow ??= list()
      .filter((shard) => shard.endingSequenceNumber === null)
      .map((shard) => ({ shard, end: BigInt(shard.endingHashKey) }))
      .toSorted((left, right) => (left.end < right.end ? -1 : 1));
    return openNow;
  }

  function isClosed(shardId: string): boolean {
    return (shards.get(shardId)?.shard.endingSequenceNumber ?? null) !== null;
  }

  function records(shardId: string): readonly StreamRecord[] {
    return shards.get(shardId)?.records ?? [];
  }

  function put(hashKey: bigint): StreamRecord {
    const record = { sequence: next(), hashKey };
    const target = required(
      sorted().find(({ end }) => end >= hashKey),
      'an open shard',
    );
    required(shards.get(target.shard.shardId), 'shard').records.push(record);
    return record;
  }

  function split(shardId: string): readonly string[] {
    const parent = close(shardId);
    const [start, end] = [BigInt(parent.startingHashKey), BigInt(parent.endingHashKey)];
    const middle = (start + end) / 2n;
    return [add(start, middle, [shardId]), add(middle + 1n, end, [shardId])];
  }

  function merge(first: string, second: string): string {
    const [left, right] = [close(first), close(second)];
    assert(BigInt(left.endingHashKey) + 1n === BigInt(right.startingHashKey), 'not neighbours');
    return add(BigInt(left.startingHashKey), BigInt(right.endingHashKey), [first, second]);
  }

  /** Splits the widest shards or merges the narrowest neighbours, one at a time. */
  function reshard(count: number): void {
    while (open().length < count) split(widest(open()).shardId);
    while (open().length > count) {
      const shardsOpen = open();
      const pairs = shardsOpen.slice(1).map((right, index) => ({
        left: required(shardsOpen[index], 'neighbour'),
        right,
      }));
      const [narrowest] = pairs.toSorted((one, other) =>
        getRangeSize(one.left) + getRangeSize(one.right) <
        getRangeSize(other.left) + getRangeSize(other.right)
          ? -1
          : 1,
      );
      const { left, right } = required(narrowest, 'a pair');
      merge(left.shardId, right.shardId);
    }
  }

  /** Deletes a closed shard, as retention does. */
  function trim(shardId: string): void {
    const { shard } = required(shards.get(shardId), shardId);
    assert(shard.endingSequenceNumber !== null, `${shardId} is open`);
    shards.delete(shardId);
  }

  function close(shardId: string): Shard {
    const entry = required(shards.get(shardId), shardId);
    assert(entry.shard.endingSequenceNumber === null, `${shardId} is closed`);
    entry.shard = { ...entry.shard, endingSequenceNumber: String(next()) };
    openNow = null;
    return entry.shard;
  }

  function add(start: bigint, end: bigint, parents: readonly string[]): string {
    const shardId = shardName(created);
    created += 1;
    const shard: Shard = {
      shardId,
      parentShardId: parents[0] ?? null,
      adjacentParentShardId: parents[1] ?? null,
      startingHashKey: String(start),
      endingHashKey: String(end),
      startingSequenceNumber: String(next()),
      endingSequenceNumber: null,
    };
    shards.set(shardId, { shard, records: [] });
    openNow = null;
    return shardId;
  }

  function next(): number {
    sequence += 1;
    return sequence;
  }
}

export type TestStream = ReturnType<typeof testStream>;

/** `position.timestampMs` is a sequence number here: the application wants the records from there on. */
export function testTable(stream: TestStream, position: InitialPosition) {
  const leases = new Map<string, ShardLease>();
  /** The position that LATEST means. It is fixed when the lease is created, like a shard iterator. */
  const latestFrom = new Map<string, number>();
  return { leases, sync, read, clean, runnableNow, isAtEnd };

  function runnableNow(): readonly ShardLease[] {
    return filterRunnable([...leases.values()]);
  }

  function sync(): readonly NewLease[] {
    const shards = stream.list();
    const plan = listLeasesToCreate({
      shards,
      leases: [...leases.values()],
      initialPosition: position,
    });
    assert(plan.ok, 'the list covers all');
    create(plan.value);
    return plan.value;
  }

  /** Reads up to `count` records after the checkpoint. At the end of a closed shard, sets the lease to SHARD_END. */
  function read(leaseKey: string, count: number): readonly StreamRecord[] {
    const lease = required(leases.get(leaseKey), leaseKey);
    const waiting = stream.records(leaseKey).filter((record) => isAfter(record, lease));
    const taken = waiting.slice(0, count);
    const last = taken.at(-1);
    if (last !== undefined) write(lease, checkpointAt(last.sequence));
    if (taken.length === waiting.length && isClosed(leaseKey)) finish(leaseKey);
    return taken;
  }

  function clean(): readonly string[] {
    const deletions = listLeasesToDelete([...leases.values()], stream.list());
    for (const { leaseKey } of deletions) leases.delete(leaseKey);
    return deletions.map(({ leaseKey, reason }) => `${leaseKey} ${reason}`);
  }

  function isAtEnd(leaseKey: string): boolean {
    const lease = required(leases.get(leaseKey), leaseKey);
    return !stream.records(leaseKey).some((record) => isAfter(record, lease));
  }

  function finish(leaseKey: string): void {
    const lease = required(leases.get(leaseKey), leaseKey);
    const input = { shards: stream.list(), leases: [...leases.values()] };
    const plan = planLeasesAtShardEnd({ ...input, lease, initialPosition: position });
    assert(plan.ok, 'the list has the children');
    create(plan.value.leases);
    write({ ...lease, childShardIds: plan.value.childShardIds }, shardEnd);
  }

  function create(planned: readonly NewLease[]): void {
    for (const lease of planned) {
      assert(!leases.has(lease.leaseKey), `${lease.leaseKey} has a lease already`);
      leases.set(lease.leaseKey, { ...lease, childShardIds: [] });
      const last = stream.records(lease.leaseKey).at(-1)?.sequence ?? 0;
      latestFrom.set(lease.leaseKey, isClosed(lease.leaseKey) ? Number.MAX_SAFE_INTEGER : last);
    }
  }

  function write(lease: ShardLease, checkpoint: Checkpoint): void {
    assert(compareCheckpoints(checkpoint, lease.checkpoint) > 0, 'a checkpoint goes forward');
    leases.set(lease.leaseKey, { ...lease, checkpoint });
  }

  function isClosed(leaseKey: string): boolean {
    return stream.isClosed(leaseKey);
  }

  function isAfter(record: StreamRecord, { leaseKey, checkpoint }: ShardLease): boolean {
    switch (checkpoint.sequenceNumber) {
      case Sentinel.TrimHorizon:
        return true;
      case Sentinel.Latest:
        return record.sequence > (latestFrom.get(leaseKey) ?? 0);
      case Sentinel.AtTimestamp:
        return position.kind !== 'at-timestamp' || record.sequence >= position.timestampMs;
      case Sentinel.ShardEnd:
        return false;
      default:
        return compareCheckpoints(checkpointAt(record.sequence), checkpoint) > 0;
    }
  }
}

export function checkpointAt(sequence: number): Checkpoint {
  return { sequenceNumber: String(sequence), subSequenceNumber: 0 };
}

export function shardName(number: number): string {
  return `shardId-${String(number).padStart(12, '0')}`;
}

function widest(shards: readonly Shard[]): Shard {
  const [first] = shards.toSorted((left, right) =>
    getRangeSize(left) > getRangeSize(right) ? -1 : 1,
  );
  return required(first, 'a shard');
}

function getRangeSize(shard: Shard): bigint {
  return BigInt(shard.endingHashKey) - BigInt(shard.startingHashKey);
}
