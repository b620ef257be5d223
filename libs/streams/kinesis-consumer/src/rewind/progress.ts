/**
 * How far the application has read each shard. An interrupted rewind has overwritten some leases,
 * so the positions that it saved in the rewind row count, until a rewind completes.
 */
import type { Position } from '@windlass/kinesis';
import {
  isSentinel,
  type RewindPlan,
  type ShardProgress,
  trimHorizon,
} from '@windlass/stream-model';
import { computeStartPosition, parseBeganMs } from '../shard/positions.ts';
import type { Tables } from './activity.ts';

/**
 * Returns one entry for each reset of the plan, in the same order.
 * @param serviceMs the clock of Kinesis. null if unknown.
 */
export function listProgress(
  { coordinator, rewind }: Tables,
  { resets }: RewindPlan,
  serviceMs: number | null,
): readonly ShardProgress[] {
  if (rewind?.isComplete === false) {
    const saved = new Map(rewind.progress.map((progress) => [progress.shardId, progress]));
    return resets.map(
      ({ after: { leaseKey: shardId } }) =>
        saved.get(shardId) ?? { shardId, checkpoint: trimHorizon, timestampMs: null },
    );
  }
  // Only the workers know their initial position, so assume the earliest one.
  const initial = rewind?.position ?? { kind: 'trim-horizon' };
  const context = { initial, beganMs: parseBeganMs(coordinator), serviceMs };
  return resets.map(({ after, before, progress: checkpoint }) => {
    const from = computeStartPosition(
      { checkpoint, readUntil: before?.readUntil ?? null },
      context,
    );
    const timestampMs = from.kind === 'at-timestamp' ? from.timestampMs : null;
    return { shardId: after.leaseKey, checkpoint, timestampMs };
  });
}

export function toStartPosition({ checkpoint, timestampMs }: ShardProgress): Position {
  if (timestampMs !== null) return { kind: 'at-timestamp', timestampMs };
  const { sequenceNumber } = checkpoint;
  if (isSentinel(sequenceNumber)) return { kind: 'trim-horizon' };
  return { kind: 'at-sequence', sequenceNumber };
}
