/** What a rewind needs, and what it returns. */
import type { Checkpoint } from '@windlass/stream-model';
import type { ConsumerPorts, Unavailable } from '../ports/index.ts';
import type { ConsumerSettings } from '../settings.ts';

export type RewindPorts = Pick<ConsumerPorts, 'fleet' | 'leases' | 'shards' | 'time'>;

/** `newest` is the time at which the rewind runs, by the clock of Kinesis. */
export type RewindTarget = 'oldest' | 'newest' | Date;

export type RewindRequest = Pick<ConsumerSettings, 'failoverMs'> & {
  readonly to: RewindTarget;
  readonly dryRun: boolean;
  readonly allowSkipping: boolean;
  /** The retention period of the stream. null if unknown. */
  readonly retentionMs: number | null;
};

/** Whether records that the application hasn't processed are before the new position. */
export type SkippedRecords =
  | { readonly kind: 'none' }
  /** `sinceMs`: when the first of them arrived, in milliseconds since 1970. */
  | { readonly kind: 'some'; readonly sinceMs: number }
  /** The first unread record can't be found or read, or has no time. Counts as skipping. */
  | { readonly kind: 'unknown'; readonly reason: string };

export type RewoundShard = {
  readonly shardId: string;
  /** The checkpoint before the rewind. SHARD_END: finished. TRIM_HORIZON: not started. */
  readonly checkpoint: Checkpoint;
  readonly skipped: SkippedRecords;
};

export type RewindReport = {
  /** What processors get as `context.generation` after this rewind. */
  readonly generation: number;
  /** Where reading continues, in milliseconds since 1970. null: at the oldest record. */
  readonly timestampMs: number | null;
  /** All shards that are still in the stream, parents first. */
  readonly shards: readonly RewoundShard[];
  /** Sentences for the operator, for example that the time is before the retention period. */
  readonly notices: readonly string[];
};

/** `message` says what happened, and what to do. Only `interrupted` may have changed the tables. */
export type RewindFailure =
  | {
      /**
       * `rejected`: the application, the stream or the time is wrong. `running`: a worker is alive.
       * `unavailable`: the tables or the stream can't be read. `interrupted`: repeat the rewind,
       * because workers wait until one has completed.
       */
      readonly kind: 'rejected' | 'running' | 'unavailable' | 'interrupted';
      readonly message: string;
    }
  /** Unread records would be skipped, and `allowSkipping` isn't set. */
  | { readonly kind: 'would-skip'; readonly message: string; readonly report: RewindReport };

export function toReadFailure({ isMissing, reason }: Unavailable): RewindFailure {
  if (isMissing !== true) return { kind: 'unavailable', message: `A request failed: ${reason}.` };
  const advice = 'Check their names and the region. A worker must have started once.';
  const message = `The application or the stream doesn't exist (${reason}). ${advice}`;
  return { kind: 'rejected', message };
}
