/**
 * The position of a reader in its shard. Iterators and subscriptions expire after 5 minutes. The
 * next one must start at this position, so that no record is skipped.
 */

import type { GetShardIteratorCommandInput } from '@aws-sdk/client-kinesis';
import { assert, unreachable } from '@windlass/base';
import type { Position, ShardRecord } from './types.ts';

/**
 * The timestamps of records may differ this much from the clock of Kinesis. If a reader at LATEST
 * loses its iterator before the first record, it starts again this much earlier. It may then return
 * some older records, but misses none.
 */
const clockSkewMs = 10_000;

/**
 * Tolerance for records that appear late, or with an earlier timestamp. Larger than clockSkewMs,
 * because it costs nothing: the shard was idle for all that time.
 */
const lateMsMax = 60_000;

/**
 * Kinesis may accept a sequence number that has expired. Then it returns nothing, and the reader
 * stays as far behind as the retention period, which is at least a day. An hour is for tolerance.
 */
const expiredBehindMs = 23 * 3_600_000;
/** 10 s at 3 calls per second. */
const stuckReadsMax = 30;
/** If the shard just has a gap without records, each read gets minutes closer to the end. */
const progressMsMin = 1_000;

/** The parts of a read's result that affect the position. */
export type Progress = {
  /** The last record. Null if there were none. */
  readonly last: ShardRecord | null;
  readonly nextIterator: string | null;
  readonly millisBehindLatest: number | null;
  readonly readUntilMs: number | null;
};

export class ShardCursor {
  #position: Position;
  #iterator: string | null = null;
  /** A timestamp position must be later than this. Otherwise, records would be repeated. */
  #sinceMs = 0;
  #behindMs = 0;
  /** Reads in a row that returned nothing, and got no closer to the end. */
  #stuckReads = 0;

  constructor(from: Position) {
    this.#position = from;
  }

  get iterator(): string | null {
    return this.#iterator;
  }

  /** The position for the next iterator. */
  get position(): Position {
    return this.#position;
  }

  /** There is an iterator for the position. From now on, LATEST means the time of that call. */
  onIterator(iterator: string, requestedAtMs: number): void {
    assert(this.#iterator === null, 'one iterator at a time');
    this.#iterator = iterator;
    this.#position = positionAfterRequest(this.#position, requestedAtMs);
    this.#sinceMs = Math.max(this.#sinceMs, requestedAtMs);
  }

  /**
   * The next iterator continues after the last record. If there were none for a while, it continues
   * at that time: the last record may have expired, or be followed by hours without records.
   */
  onRead({ last, millisBehindLatest, nextIterator, readUntilMs }: Progress): void {
    this.#iterator = nextIterator;
    this.#countStuckReads(last !== null, millisBehindLatest);
    if (last !== null) {
      this.#position = { kind: 'after-sequence', sequenceNumber: last.sequenceNumber };
      // Without the record's time, no timestamp is known to be after it.
      this.#sinceMs = Math.max(this.#sinceMs, last.approximateArrivalMs ?? Infinity);
    } else if (readUntilMs !== null && readUntilMs - lateMsMax > this.#sinceMs) {
      this.#position = { kind: 'at-timestamp', timestampMs: readUntilMs - lateMsMax };
    } else if (this.#stuckReads >= stuckReadsMax && isSequenceNumber(this.#position)) {
      this.onRejected();
      this.loseIterator();
    }
  }

  #countStuckReads(hasRecords: boolean, behindMs: number | null): void {
    if (behindMs === null) {
      this.#stuckReads = 0;
      return;
    }
    const isCloser = hasRecords || this.#behindMs - behindMs >= progressMsMin;
    const isStuck = !isCloser && behindMs >= expiredBehindMs;
    this.#stuckReads = isStuck ? this.#stuckReads + 1 : 0;
    this.#behindMs = behindMs;
  }

  onRejected(): void {
    this.#position = positionAfterRejection(this.#position);
  }

  loseIterator(): void {
    this.#iterator = null;
  }
}

/** The position after a call to Kinesis: LATEST becomes the time of the call. */
export function positionAfterRequest(position: Position, requestedAtMs: number): Position {
  if (position.kind !== 'latest') return position;
  return { kind: 'at-timestamp', timestampMs: requestedAtMs - clockSkewMs };
}

/**
 * Kinesis rejects a sequence number that has expired or never existed. The reader then continues at
 * TRIM_HORIZON, and the caller must skip records that it already has. A timestamp is rejected only
 * if it is in the future.
 */
export function positionAfterRejection(position: Position): Position {
  return isSequenceNumber(position) ? { kind: 'trim-horizon' } : position;
}

function isSequenceNumber({ kind }: Position): boolean {
  return kind === 'at-sequence' || kind === 'after-sequence';
}

export function iteratorInput(
  position: Position,
): Pick<
  GetShardIteratorCommandInput,
  'ShardIteratorType' | 'StartingSequenceNumber' | 'Timestamp'
> {
  switch (position.kind) {
    case 'trim-horizon':
      return { ShardIteratorType: 'TRIM_HORIZON' };
    case 'latest':
      return { ShardIteratorType: 'LATEST' };
    case 'at-timestamp':
      return { ShardIteratorType: 'AT_TIMESTAMP', Timestamp: new Date(position.timestampMs) };
    case 'at-sequence':
      return {
        ShardIteratorType: 'AT_SEQUENCE_NUMBER',
        StartingSequenceNumber: position.sequenceNumber,
      };
    case 'after-sequence':
      return {
        ShardIteratorType: 'AFTER_SEQUENCE_NUMBER',
        StartingSequenceNumber: position.sequenceNumber,
      };
    default:
      return unreachable(position);
  }
}
