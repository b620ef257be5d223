/** Converts checkpoints to positions in a shard, and skips records that are already processed. */
import type { Position } from '@windlass/kinesis';
import {
  type Checkpoint,
  type Coordination,
  compareCheckpoints,
  type InitialPosition,
  isSentinel,
  type Lease,
  type ReadUntil,
  Sentinel,
} from '@windlass/stream-model';
import type { ConsumedRecord } from '../ports/index.ts';

/**
 * Tolerance for timestamps. Records appear and get their timestamps within about a second, but the
 * clocks of the Kinesis servers may differ.
 */
const timestampToleranceMs = 60_000;

/** All in milliseconds since 1970. */
export type StartContext = {
  /** Has the time for AT_TIMESTAMP. */
  readonly initial: InitialPosition;
  /** When the application first started. null if unknown. */
  readonly beganMs: number | null;
  /** The clock of Kinesis. null if unknown. */
  readonly serviceMs: number | null;
};

/** When the application first started, in milliseconds since 1970. null if unknown. */
export function parseBeganMs(coordination: Coordination | null): number | null {
  const beganMs = Date.parse(coordination?.createdAt ?? '');
  return Number.isNaN(beganMs) ? null : beganMs;
}

/**
 * Where to continue reading. Starts at the record of the checkpoint, not after it: if it is an
 * aggregate, maybe only its first records were processed.
 *
 * LATEST means the end of the stream when the application first started, not the current end.
 * Otherwise, if a shard had no records yet, its next owner would skip those that arrived between
 * the two owners.
 *
 * If a shard was idle for a long time, the checkpointed record may have expired, and Kinesis
 * returns empty results for all the time since. So reading continues at `readUntil`, the time up to
 * which the last owner found no records. Times in the future are ignored: Kinesis rejects them, and
 * records that arrive before that time would be skipped.
 */
export function computeStartPosition(
  { checkpoint, readUntil }: Pick<Lease, 'checkpoint' | 'readUntil'>,
  { beganMs, initial, serviceMs }: StartContext,
): Position {
  const { sequenceNumber } = checkpoint;
  const isForCheckpoint =
    readUntil !== null && compareCheckpoints(readUntil.checkpoint, checkpoint) === 0;
  if (isForCheckpoint && readUntil.ms <= (serviceMs ?? 0)) {
    const sinceMs = sequenceNumber === Sentinel.Latest ? (beganMs ?? 0) : 0;
    return {
      kind: 'at-timestamp',
      timestampMs: Math.max(sinceMs, readUntil.ms - timestampToleranceMs),
    };
  }
  if (!isSentinel(sequenceNumber)) return { kind: 'at-sequence', sequenceNumber };
  switch (sequenceNumber) {
    case Sentinel.AtTimestamp:
      return initial.kind === 'at-timestamp' ? initial : { kind: 'trim-horizon' };
    case Sentinel.Latest:
      if (beganMs === null) return { kind: 'latest' };
      return { kind: 'at-timestamp', timestampMs: Math.min(beganMs, serviceMs ?? beganMs) };
    case Sentinel.TrimHorizon:
    case Sentinel.ShardEnd:
      return { kind: 'trim-horizon' };
    default:
      return sequenceNumber satisfies never;
  }
}

/**
 * The time up to which the owner has found no new records in a shard. null if a record arrived
 * recently: then its sequence number is the better position, because an earlier time would return
 * records again.
 *
 * @param lastArrivalMs arrival time of the last record that this owner read; 0 if none
 */
export function computeReadUntil(
  checkpoint: Checkpoint,
  ms: number | null,
  lastArrivalMs: number,
): ReadUntil | null {
  // AT_TIMESTAMP refers to a time in the settings, which can change.
  const isSetting = checkpoint.sequenceNumber === Sentinel.AtTimestamp;
  if (ms === null || isSetting || ms - timestampToleranceMs <= lastArrivalMs) return null;
  return { checkpoint, ms };
}

/** Whether a record comes after all processed ones. */
export function isAfter(
  record: Pick<ConsumedRecord, 'sequenceNumber' | 'subSequenceNumber'>,
  done: Checkpoint,
): boolean {
  return isSentinel(done.sequenceNumber) || compareCheckpoints(record, done) > 0;
}
