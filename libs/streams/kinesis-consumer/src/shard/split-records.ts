/** Unpacks KPL aggregates. Other records are passed on as they are. */
import { hash } from 'node:crypto';
import type { ShardRecord } from '@windlass/kinesis';
import { type Checkpoint, disaggregate } from '@windlass/stream-model';
import type { ConsumedRecord, ConsumerPorts } from '../ports/index.ts';
import { isAfter } from './positions.ts';

/**
 * Unpacks one record after the other, and leaves out those that don't come after `done`. If there
 * is much to unpack, it yields `working` from time to time, so that other shards and the renewals
 * get a turn.
 */
export function* splitRecords(
  shardId: string,
  records: Iterable<ShardRecord>,
  done: Checkpoint,
  observe: ConsumerPorts['observe'],
): Generator<ConsumedRecord | 'working', undefined> {
  for (const { approximateArrivalMs: arrivalMs, data, partitionKey, sequenceNumber } of records) {
    const origin = { shardId, sequenceNumber, arrivalMs };
    const isNew = (subSequenceNumber: number) =>
      isAfter({ sequenceNumber, subSequenceNumber }, done);
    for (const part of disaggregate(data, md5)) {
      switch (part.kind) {
        case 'plain':
          if (!isNew(0)) break;
          if (part.reason !== 'no-magic') {
            observe({ kind: 'aggregate-invalid', shardId, sequenceNumber, reason: part.reason });
          }
          yield { ...origin, subSequenceNumber: 0, partitionKey, explicitHashKey: null, data };
          break;
        case 'record':
          if (isNew(part.record.subSequenceNumber)) yield { ...origin, ...part.record };
          break;
        case 'working':
          yield part.kind;
          break;
        default:
          part satisfies never;
      }
    }
  }
}

function md5(bytes: Uint8Array): Uint8Array {
  return hash('md5', bytes, 'buffer');
}
