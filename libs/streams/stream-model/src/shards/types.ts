/**
 * Shards and leases, with the fields that are needed here. Large numbers are strings, as in Kinesis and
 * DynamoDB, because up to 129 digits don't fit into a `number`.
 */
import type { Checkpoint } from './checkpoint.ts';

/** A shard as ListShards returns it. */
export type Shard = {
  readonly shardId: string;
  /** The shard that was split, or the first one of a merge. It may no longer be in the list. */
  readonly parentShardId: string | null;
  /** The second parent of a merge. */
  readonly adjacentParentShardId: string | null;
  /** Decimal, 128 bits, both ends included. */
  readonly startingHashKey: string;
  readonly endingHashKey: string;
  readonly startingSequenceNumber: string;
  /** null: the shard is open. */
  readonly endingSequenceNumber: string | null;
};

/** Where an application without leases starts to read. */
export type InitialPosition =
  | { readonly kind: 'trim-horizon' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'at-timestamp'; readonly timestampMs: number };

/** The fields of a lease that are needed here. A `Lease` of ../leases has them. */
export type ShardLease = {
  /** The shard's id. */
  readonly leaseKey: string;
  readonly checkpoint: Checkpoint;
  /** Sorted. */
  readonly parentShardIds: readonly string[];
  /** Sorted. */
  readonly childShardIds: readonly string[];
  /** Decimal; old rows have none. */
  readonly startingHashKey: string | null;
  readonly endingHashKey: string | null;
};

/** A new row. Only write it if the row doesn't exist yet. */
export type NewLease = {
  readonly leaseKey: string;
  readonly checkpoint: Checkpoint;
  /** Sorted. These shards may no longer be in the stream. */
  readonly parentShardIds: readonly string[];
  readonly startingHashKey: string;
  readonly endingHashKey: string;
};
