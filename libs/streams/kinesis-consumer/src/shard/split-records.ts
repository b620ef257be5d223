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
  // Records are in order, so all that follow a new one are new too. Comparing each one is slow.
  let isPastDone = false;
  const isNew = (sequenceNumber: string, subSequenceNumber: number) => {
    isPastDone ||= isAfter({ sequenceNumber, subSequenceNumber }, done);
    return isPastDone;
  };
  for (const record of records) {
    const { data, partitionKey, sequenceNumber } = record;
    for (const part of disaggregate(data, md5)) {
      switch (part.kind) {
        case 'plain':
          if (!isNew(sequenceNumber, 0)) break;
          if (part.reason !== 'no-magic') {
            observe({ kind: 'aggregate-invalid', shardId, sequenceNumber, reason: part.reason });
          }
          yield toConsumed(shardId, record, {
            subSequenceNumber: 0,
            partitionKey,
            explicitHashKey: null,
            data,
          });
          break;
        case 'record':
          if (!isNew(sequenceNumber, part.record.subSequenceNumber)) break;
          yield toConsumed(shardId, record, part.record);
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

/** Lists the fields, because V8 is slow at adding fields after a spread. */
function toConsumed(
  shardId: string,
  record: ShardRecord,
  content: Omit<ConsumedRecord, 'arrivalMs' | 'sequenceNumber' | 'shardId'>,
): ConsumedRecord {
  return {
    shardId,
    sequenceNumber: record.sequenceNumber,
    arrivalMs: record.approximateArrivalMs,
    subSequenceNumber: content.subSequenceNumber,
    partitionKey: content.partitionKey,
    explicitHashKey: content.explicitHashKey,
    data: content.data,
  };
}

function md5(bytes: Uint8Array): Uint8Array {
  return hash('md5', bytes, 'buffer');
}
