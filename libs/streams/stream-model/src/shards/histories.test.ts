/**
 * Shards are split, merged and trimmed at random while workers read them. Each record that the application
 * wants must be read exactly once. The records of a hash key must be read in the order in which they were
 * written, so parents before children.
 */
import { assert, required, seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { hashKeyMax } from './hash-range.ts';
import { findChildren } from './lineage.ts';
import { type StreamRecord, shardName, testStream, testTable } from './stream.test-support.ts';
import type { InitialPosition } from './types.ts';

const historiesPerPosition = 350;
const actionsPerHistory = 60;
/** Only a few, so that the same key occurs in many shards. */
const hashKeys = Array.from({ length: 16 }, (_, index) => (hashKeyMax / 15n) * BigInt(index));

const positions: readonly InitialPosition['kind'][] = ['trim-horizon', 'latest', 'at-timestamp'];

describe.each(positions)('from %s', (kind) => {
  it('reads each record exactly once, parents before children', () => {
    let read = 0;
    for (let seed = 0; seed < historiesPerPosition; seed += 1) {
      const { expected, seen } = history(kind, seed);
      assert(isEachOnce(expected, seen), `${kind}, seed ${seed}: not each exactly once`);
      assert(isOrderKept(seen), `${kind}, seed ${seed}: out of order`);
      read += seen.length;
    }
    expect(read).toBeGreaterThan(historiesPerPosition * 5);
  });
});

function history(kind: InitialPosition['kind'], seed: number) {
  const random = seededRandom(`${kind}/${seed}`);
  const stream = testStream(random.integer(1, 4));
  const records: StreamRecord[] = [];
  const seen: StreamRecord[] = [];
  const put = () => records.push(stream.put(random.pick(hashKeys)));
  const reshard = () => {
    const open = stream.open();
    const index = random.integer(0, open.length - 1);
    const [left, right] = [required(open[index], 'shard'), open[index + 1]];
    if (right !== undefined && random.chance(0.5)) stream.merge(left.shardId, right.shardId);
    else if (open.length < 8) stream.split(left.shardId);
  };
  const early = random.integer(0, 20);
  for (let index = 0; index < early; index += 1) (random.chance(0.6) ? put : reshard)();
  const firstExpected = findFirstSequence(kind, records, random.integer(0, records.length));
  const table = testTable(stream, toInitialPosition(kind, firstExpected));
  table.sync();
  const readSome = () => {
    const leases = table.runnableNow();
    if (leases.length > 0) seen.push(...table.read(random.pick(leases).leaseKey, 2));
  };
  const trimSome = () => {
    // Like retention, delete the oldest shards: closed, without parents in the list, and read to the end.
    const isRead = (id: string) => table.leases.get(id)?.checkpoint.sequenceNumber === 'SHARD_END';
    const listed = new Set(stream.list().map((shard) => shard.shardId));
    for (const shard of stream.list()) {
      const parents = [shard.parentShardId, shard.adjacentParentShardId];
      const isOldest = parents.every((id) => id === null || !listed.has(id));
      const isClosed = shard.endingSequenceNumber !== null;
      if (isClosed && isOldest && isRead(shard.shardId)) stream.trim(shard.shardId);
    }
  };
  const actions = [put, put, put, readSome, readSome, reshard, table.sync, table.clean, trimSome];
  for (let index = 0; index < actionsPerHistory; index += 1) random.pick(actions)();
  drain();
  const expected = records.filter(({ sequence }) => sequence >= firstExpected);
  return { expected, seen };

  function drain(): void {
    for (let turn = 0; turn < 1_000; turn += 1) {
      table.clean();
      const behind = table.runnableNow().filter(({ leaseKey }) => isBehind(leaseKey));
      if (behind.length === 0) return;
      seen.push(...table.read(random.pick(behind).leaseKey, 3));
    }
    throw new Error(`${kind}, seed ${seed}: not drained`);
  }

  function isBehind(leaseKey: string): boolean {
    return !table.isAtEnd(leaseKey) || stream.isClosed(leaseKey);
  }
}

function isEachOnce(expected: readonly StreamRecord[], seen: readonly StreamRecord[]): boolean {
  const sequences = new Set(seen.map(getSequence));
  return (
    seen.length === expected.length &&
    sequences.size === expected.length &&
    expected.every(({ sequence }) => sequences.has(sequence))
  );
}

function isOrderKept(seen: readonly StreamRecord[]): boolean {
  const last = new Map<bigint, number>();
  return seen.every(({ hashKey, sequence }) => {
    const before = last.get(hashKey) ?? 0;
    last.set(hashKey, sequence);
    return before < sequence;
  });
}

function getSequence(record: StreamRecord): number {
  return record.sequence;
}

function findFirstSequence(
  kind: InitialPosition['kind'],
  records: readonly StreamRecord[],
  index: number,
): number {
  if (kind === 'trim-horizon') return 0;
  const last = records.at(-1)?.sequence ?? 0;
  return kind === 'latest' ? last + 1 : (records[index]?.sequence ?? last + 1);
}

function toInitialPosition(kind: InitialPosition['kind'], timestampMs: number): InitialPosition {
  return kind === 'at-timestamp' ? { kind, timestampMs } : { kind };
}

describe('a damaged table', () => {
  it('is repaired: if the row of a finished shard’s child was lost, the child starts at TRIM_HORIZON', () => {
    const stream = testStream(1);
    stream.split(shardName(0));
    const table = testTable(stream, { kind: 'latest' });
    table.sync();
    table.leases.delete(shardName(1));
    const parent = { leaseKey: shardName(0), parentShardIds: [], childShardIds: [] };
    const checkpoint = { sequenceNumber: 'SHARD_END', subSequenceNumber: 0 };
    const range = { startingHashKey: null, endingHashKey: null };
    table.leases.set(parent.leaseKey, { ...parent, ...range, checkpoint });
    expect(findChildren(parent, stream.list()).map((child) => child.shardId)).toHaveLength(2);
    expect(table.sync().map(({ leaseKey, checkpoint: start }) => [leaseKey, start])).toEqual([
      [shardName(1), { sequenceNumber: 'TRIM_HORIZON', subSequenceNumber: 0 }],
    ]);
  });
});
