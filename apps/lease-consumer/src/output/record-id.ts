/**
 * The ID of a stored record: `stream:shard:sequence:subsequence`. It prevents duplicates, and the
 * newest one on a subject tells a new owner where to continue.
 */

import type { ConsumedRecord } from '@windlass/kinesis-consumer';
import { type Checkpoint, isSequenceNumber } from '@windlass/stream-model';

type RecordPosition = Pick<ConsumedRecord, 'sequenceNumber' | 'shardId' | 'subSequenceNumber'>;

export function recordId(stream: string, record: RecordPosition): string {
  return `${stream}:${record.shardId}:${record.sequenceNumber}:${record.subSequenceNumber}`;
}

/** Null if the ID isn't of this shard. Names of streams and IDs of shards contain no colon. */
export function parseRecordId(id: string, stream: string, shardId: string): Checkpoint | null {
  const [idStream, idShard, sequenceNumber = '', sub = '', ...rest] = id.split(':');
  const isOurs = idStream === stream && idShard === shardId && rest.length === 0;
  if (!isOurs || !isSequenceNumber(sequenceNumber) || !/^\d{1,9}$/.test(sub)) return null;
  return { sequenceNumber, subSequenceNumber: Number(sub) };
}
