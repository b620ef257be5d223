/** The code that gets the records. Users of this library implement it. */
import type { Checkpoint } from '@windlass/stream-model';

/** One record, as a processor gets it. */
export type ConsumedRecord = {
  readonly shardId: string;
  readonly sequenceNumber: string;
  /** Position within a KPL aggregate. 0 if the record isn't aggregated. */
  readonly subSequenceNumber: number;
  /** Null if the producer gave none, which streams with the distribution strategy AUTO allow. */
  readonly partitionKey: string | null;
  readonly explicitHashKey: string | null;
  /** When Kinesis received the record, in ms since 1970. Null if Kinesis doesn't report it. */
  readonly arrivalMs: number | null;
  readonly data: Uint8Array;
};

/** The last record in a processor's own storage. */
export type StoredPosition = Checkpoint & {
  /** `context.generation` when the record was stored. Default: 0. */
  readonly generation?: number;
};

/** What a processor can use while it works. */
export type ShardContext = {
  readonly shardId: string;
  /**
   * 0 until the application is rewound, and a greater integer after each rewind. If you detect
   * duplicates by their position, include this number, or you drop records that are read again.
   */
  readonly generation: number;
  /** Aborts when the lease is lost, or may be lost soon. Nothing may be written after that. */
  readonly signal: AbortSignal;
  /** When the lease expires for this worker, in monotonic milliseconds. Renewals extend it. */
  readonly ownedUntilMs: () => number;
  /**
   * Everything up to this record is safely stored. The next renewal or handover writes it as the
   * checkpoint. A record before the last reported one changes nothing.
   *
   * @throws for a record that hasn't been passed to the processor yet
   */
  readonly checkpoint: (position: Checkpoint) => void;
};

/** Processes the records of one shard, in order, one call at a time. */
export type ShardProcessor = {
  /**
   * Called before the first record. If the processor knows that records after the lease's
   * checkpoint are already stored, it returns that position. Reading then continues after it.
   *
   * A position of an earlier generation is ignored, because it would undo a rewind.
   */
  readonly start?: (
    context: ShardContext,
    checkpoint: Checkpoint,
  ) => Promise<StoredPosition | null>;
  /**
   * Resolves when all records are safely stored and can be checkpointed. If it rejects, it gets the
   * records after the last checkpoint again. Each call gets its own copy of the records.
   */
  readonly process: (records: readonly ConsumedRecord[], context: ShardContext) => Promise<void>;
  /**
   * Gets a record for which process() has rejected `attemptsMax` times, and the last error. When it
   * resolves, the shard continues after the record. Without it, the record is retried forever.
   *
   * To find the record, a rejected batch is halved until only one is left.
   */
  readonly park?: (record: ConsumedRecord, error: unknown, context: ShardContext) => Promise<void>;
  /**
   * Only for a processor that buffers records after process() has resolved. Its checkpoints are
   * only those that it reports with `context.checkpoint`.
   *
   * Stores the buffered records, and reports them. It is called once before the lease is
   * handed over, and the next owner gets the records that aren't stored. At the end of the shard,
   * it is retried until all records are stored.
   */
  readonly flush?: (context: ShardContext) => Promise<void>;
  /** All records of the shard are stored. Its children come next. */
  readonly ended?: (context: ShardContext) => Promise<void>;
  /** The worker no longer holds the lease. `reason` is '' after a graceful handover. */
  readonly stopped?: (reason: string) => void;
};
