/** Unpacks KPL aggregates. Other records are passed on as they are. */
import { hash } from 'node:crypto';
import type { ShardRecord } from '@windlass/kinesis';
import {
  type Checkpoint,
  disaggregate,
  hashKeyMax,
  type Lease,
  type ShardHashRange,
} from '@windlass/stream-model';
import type { ConsumedRecord } from '../ports/index.ts';
import { isAfter } from './positions.ts';

/**
 * Unpacks one record after the other, and leaves out those that don't come after `done`. If there
 * is much to unpack, it yields `working` from time to time, so that other shards and the renewals
 * get a turn.
 * @param dropped skipped records of an aggregate: they belong to another shard and come again
 */
export function* splitRecords(
  lease: Lease,
  records: Iterable<ShardRecord>,
  done: Checkpoint,
  dropped: (records: number) => void,
): Generator<ConsumedRecord | 'working', undefined> {
  const { leaseKey: shardId } = lease;
  const range = getHashRange(lease);
  for (const { approximateArrivalMs: arrivalMs, data, partitionKey, sequenceNumber } of records) {
    const origin = { shardId, sequenceNumber, arrivalMs };
    const isNew = (subSequenceNumber: number) =>
      isAfter({ sequenceNumber, subSequenceNumber }, done);
    let outside = 0;
    for (const part of disaggregate(data, range, md5)) {
      switch (part.kind) {
        case 'plain':
          if (isNew(0)) {
            yield { ...origin, subSequenceNumber: 0, partitionKey, explicitHashKey: null, data };
          }
          break;
        case 'record':
          if (isNew(part.record.subSequenceNumber)) yield { ...origin, ...part.record };
          break;
        case 'outside':
          if (isNew(part.subSequenceNumber)) outside += 1;
          break;
        case 'working':
          yield part.kind;
          break;
        default:
          part satisfies never;
      }
    }
    if (outside > 0) dropped(outside);
  }
}

/** Old rows have no hash range, so no record counts as outside it. */
function getHashRange({ endingHashKey, startingHashKey }: Lease): ShardHashRange {
  return { start: BigInt(startingHashKey ?? 0), end: BigInt(endingHashKey ?? hashKeyMax) };
}

function md5(bytes: Uint8Array): Uint8Array {
  return hash('md5', bytes, 'buffer');
}
