import { expect, it } from 'vitest';
import { trimHorizon } from './checkpoint.ts';
import { hashKeyMax } from './hash-range.ts';
import { listLeasesToCreate } from './missing-leases.ts';
import type { Shard } from './types.ts';

it('uses the order of parents and children, even if a child has a lower sequence number', () => {
  // Two quick reshards, with the sequence numbers of kinesis-local.
  const shard = (
    id: number,
    parent: number | null,
    starts: string,
    ends: string | null,
  ): Shard => ({
    shardId: `shardId-${id}`,
    parentShardId: parent === null ? null : `shardId-${parent}`,
    adjacentParentShardId: null,
    startingHashKey: '0',
    endingHashKey: `${hashKeyMax}`,
    startingSequenceNumber: starts,
    endingSequenceNumber: ends,
  });
  const shards = [
    shard(0, null, '100', '900'),
    shard(1, 0, '350', '900'),
    shard(2, 1, '320', null),
  ];
  const lease = {
    leaseKey: 'shardId-0',
    checkpoint: trimHorizon,
    childShardIds: [],
    parentShardIds: [],
    startingHashKey: '0',
    endingHashKey: `${hashKeyMax}`,
  };
  const initialPosition = { kind: 'trim-horizon' } as const;
  // The grandparent's lease covers shard 2. With its own lease, it would be read too early.
  expect(listLeasesToCreate({ shards, leases: [lease], initialPosition })).toEqual({
    ok: true,
    value: [],
  });
  const all = listLeasesToCreate({ shards, leases: [], initialPosition });
  expect(all.ok && all.value.map(({ leaseKey }) => leaseKey)).toEqual(['shardId-0']);
});
