import { describe, expect, it } from 'vitest';
import { coversHashRange, hashKeyMax } from './hash-range.ts';
import { listLeasesToCreate } from './missing-leases.ts';
import { shardName, testStream } from './stream.test-support.ts';
import type { Shard } from './types.ts';

const four = testStream(4).list();

function change(index: number, fields: Partial<Shard>): readonly Shard[] {
  return four.map((shard, at) => (at === index ? { ...shard, ...fields } : shard));
}

describe('coversHashRange', () => {
  it('accepts open shards that cover each key once in any order, ignoring closed ones', () => {
    expect(coversHashRange(four)).toEqual({ ok: true, value: null });
    expect(coversHashRange(four.toReversed()).ok).toBe(true);
    const stream = testStream(3);
    stream.split(shardName(1));
    stream.merge(shardName(0), shardName(3));
    expect(coversHashRange(stream.list()).ok).toBe(true);
  });

  it('describes the first gap', () => {
    const quarter = (hashKeyMax + 1n) / 4n;
    const missing = coversHashRange(four.filter((_, index) => index !== 1));
    expect(missing).toEqual({
      ok: false,
      error: {
        kind: 'hole',
        hashKey: String(quarter),
        message:
          `no shard has the hash keys ${quarter} to ${2n * quarter - 1n} ` +
          '(after shardId-000000000000, before shardId-000000000002)',
      },
    });
    const beginning = coversHashRange(four.slice(1));
    expect(beginning).toMatchObject({ ok: false, error: { kind: 'hole', hashKey: '0' } });
    const end = coversHashRange(four.slice(0, 3));
    expect(end).toMatchObject({ error: { kind: 'hole', hashKey: String(3n * quarter) } });
    expect(coversHashRange([])).toMatchObject({ error: { kind: 'hole', hashKey: '0' } });
  });

  it('finds a missing key, an extra key, a closed shard and invalid ranges', () => {
    const [first] = four;
    const end = BigInt(first?.endingHashKey ?? 0);
    const short = change(0, { endingHashKey: String(end - 1n) });
    expect(coversHashRange(short)).toMatchObject({ error: { kind: 'hole', hashKey: `${end}` } });
    const long = change(0, { endingHashKey: String(end + 1n) });
    expect(coversHashRange(long)).toMatchObject({ error: { kind: 'overlap' } });
    const closed = change(2, { endingSequenceNumber: '99' });
    expect(coversHashRange(closed)).toMatchObject({ error: { kind: 'hole' } });
    const turned = change(1, { endingHashKey: '5' });
    expect(coversHashRange(turned)).toMatchObject({ error: { kind: 'bad-range' } });
    const beyond = change(3, { endingHashKey: String(hashKeyMax + 1n) });
    expect(coversHashRange(beyond)).toMatchObject({ error: { kind: 'bad-range' } });
  });

  it('rejects a list that was read during a change', () => {
    const stream = testStream(2);
    stream.split(shardName(0));
    const shards = stream.list().filter(({ shardId }) => shardId !== shardName(3));
    const plan = listLeasesToCreate({ shards, leases: [], initialPosition: { kind: 'latest' } });
    expect(plan).toMatchObject({ ok: false, error: { kind: 'hole' } });
  });
});

describe('a closed shard that no shard names as its parent', () => {
  const shard = (id: number, parentId: number | null, isClosed: boolean) => ({
    shardId: `shardId-${id}`,
    parentShardId: parentId === null ? null : `shardId-${parentId}`,
    adjacentParentShardId: null,
    startingHashKey: '0',
    endingHashKey: `${hashKeyMax}`,
    startingSequenceNumber: '1',
    endingSequenceNumber: isClosed ? '2' : null,
  });

  it('makes the list unusable, because its records would be skipped', () => {
    const listed = [shard(0, null, true), shard(1, null, false)];
    expect(coversHashRange(listed)).toMatchObject({ error: { kind: 'missing-parent' } });
  });

  it('is accepted if its child may have expired first', () => {
    const listed = [shard(0, null, true), shard(2, 1, true), shard(3, 2, false)];
    expect(coversHashRange(listed).ok).toBe(true);
  });
});
