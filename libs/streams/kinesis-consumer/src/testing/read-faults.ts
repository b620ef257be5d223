/** Faults that affect the reads of one worker, while it can still list the shards. */
import type { KinesisFailure, ShardRead, ShardRecord } from '@windlass/kinesis';

/** Gets the records that a read would return. Returns what happens instead, or null. */
export type ReadFault = (
  shardId: string,
  records: readonly ShardRecord[],
) => ShardRead | 'timeout' | null;

export const readFaults = {
  /** Kinesis only uses the key if there is a record to decrypt. */
  key: (_shardId, records) =>
    records.length > 0 ? failWith('denied', 'KMSAccessDeniedException') : null,
  permission: () => failWith('denied', 'AccessDeniedException'),
  serverError: () => failWith('unavailable', 'InternalFailureException'),
  timeout: () => 'timeout',
} as const satisfies Record<string, ReadFault>;

function failWith(kind: KinesisFailure['kind'], message: string): ShardRead {
  return { kind: 'failed', failure: { kind, message } };
}
