import { describe, expect, it } from 'vitest';
import { checkStored, type PlacedRecord } from './check-stored.ts';

const record = (
  shardId: string,
  sequence: number,
  number: number,
  subSequenceNumber = 0,
): PlacedRecord => ({
  shardId,
  sequenceNumber: String(sequence),
  subSequenceNumber,
  name: `k ${number}`,
});

const shard = (shardId: string, ...parents: string[]) => ({
  shardId,
  parentShardId: parents[0] ?? null,
  adjacentParentShardId: parents[1] ?? null,
});

const shards = [shard('a'), shard('b'), shard('c', 'a', 'b')];
/** Contains the sequence numbers 9 and 10, which would have another order as text. */
const valid = [record('a', 9, 0), record('b', 5, 1), record('a', 10, 2), record('c', 11, 3)];
const written = ['k 0', 'k 1', 'k 2', 'k 3'];
const none = { missing: 0, doubled: 0, outOfOrder: 0, early: [] };

describe('the stored records', () => {
  it('pass if each is stored once, in order, and children follow both parents', () => {
    expect(checkStored(valid, written, shards)).toEqual(none);
  });

  it('pass if the producer itself has put a record twice', () => {
    const repeated = [...valid, record('c', 12, 3)];
    expect(checkStored(repeated, written, shards)).toEqual(none);
  });

  it('fail if one is missing', () => {
    expect(checkStored(valid.slice(0, 3), written, shards)).toMatchObject({ missing: 1 });
    expect(checkStored([], ['x 0', 'x 1'], [])).toMatchObject({ missing: 2 });
  });

  it('fail if one is duplicated, or out of order in its shard', () => {
    const again = [...valid, record('c', 11, 3)];
    expect(checkStored(again, written, shards)).toMatchObject({ doubled: 1, outOfOrder: 0 });
    const parts = [record('a', 1, 1, 1), record('a', 1, 0, 0)];
    expect(checkStored(parts, [], shards)).toMatchObject({ doubled: 0, outOfOrder: 1 });
    const swapped = [record('a', 10, 2), record('a', 9, 0), record('b', 5, 1), record('c', 11, 3)];
    expect(checkStored(swapped, written, shards)).toMatchObject({ outOfOrder: 1 });
  });

  it('fail if a child starts before the end of either parent', () => {
    const [first, second, third, child] = valid;
    if (!first || !second || !third || !child) throw new Error('four records');
    expect(checkStored([first, second, child, third], written, shards).early).toEqual([
      'c before a',
    ]);
    expect(checkStored([first, third, child, second], written, shards).early).toEqual([
      'c before b',
    ]);
  });
});
