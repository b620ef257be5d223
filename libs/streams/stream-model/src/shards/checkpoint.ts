/**
 * Sequence numbers and checkpoints. A checkpoint is a position in a shard: a record (its sequence number, and
 * its position in an aggregated record), or one of four special values.
 */
import { assert, compareText } from '@windlass/base';

/** `sequenceNumber` consists of decimal digits, or is one of the values of `Sentinel`. */
export type Checkpoint = {
  readonly sequenceNumber: string;
  /** Starts at 0. Always 0 with a value of `Sentinel`. */
  readonly subSequenceNumber: number;
};

/** The values that the Kinesis Client Library (KCL) uses for positions without a sequence number. */
export const Sentinel = {
  TrimHorizon: 'TRIM_HORIZON',
  Latest: 'LATEST',
  AtTimestamp: 'AT_TIMESTAMP',
  ShardEnd: 'SHARD_END',
} as const;
export type Sentinel = (typeof Sentinel)[keyof typeof Sentinel];

export const trimHorizon: Checkpoint = at(Sentinel.TrimHorizon);
export const latest: Checkpoint = at(Sentinel.Latest);
/** The timestamp itself isn't in the lease: it comes from the last rewind, or from the settings. */
export const atTimestamp: Checkpoint = at(Sentinel.AtTimestamp);
export const shardEnd: Checkpoint = at(Sentinel.ShardEnd);

/** The Kinesis documentation has the pattern `0|([1-9]\d{0,128})`. */
const sequenceNumberDigitsMax = 129;

const sequenceNumberPattern = new RegExp(`^\\d{1,${sequenceNumberDigitsMax}}$`);

export function isSequenceNumber(text: string): boolean {
  return sequenceNumberPattern.test(text);
}

export function isSentinel(text: string): text is Sentinel {
  return Object.values<string>(Sentinel).includes(text);
}

export function isShardEnd(checkpoint: Checkpoint): boolean {
  return checkpoint.sequenceNumber === Sentinel.ShardEnd;
}

/**
 * Compares by value, so '9' comes before '10'. Returns a negative number, 0 or a positive number. Both must
 * be decimal digits. They aren't converted to numbers: without leading zeros, the longer one is greater, and
 * two of the same length are compared as strings.
 */
export function compareSequenceNumbers(left: string, right: string): number {
  assert(isSequenceNumber(left), `not a sequence number: ${left}`);
  assert(isSequenceNumber(right), `not a sequence number: ${right}`);
  if (left.length === right.length) return compareText(left, right);
  const [shortLeft, shortRight] = [withoutLeadingZeros(left), withoutLeadingZeros(right)];
  return shortLeft.length - shortRight.length || compareText(shortLeft, shortRight);
}

/**
 * The order of KCL (its ExtendedSequenceNumber): AT_TIMESTAMP < TRIM_HORIZON < LATEST < all numbers <
 * SHARD_END. KCL gives the first three the values -3, -2 and -1, so that the first record that is read
 * always moves the checkpoint forward. The order of these three is only a convention: it doesn't say which
 * position comes first in the shard.
 */
export function compareCheckpoints(left: Checkpoint, right: Checkpoint): number {
  const [leftRank, rightRank] = [getRank(left.sequenceNumber), getRank(right.sequenceNumber)];
  if (leftRank !== rightRank) return leftRank - rightRank;
  if (leftRank !== numberRank) return 0;
  const order = compareSequenceNumbers(left.sequenceNumber, right.sequenceNumber);
  return order || left.subSequenceNumber - right.subSequenceNumber;
}

const numberRank = 3;

function getRank(sequenceNumber: string): number {
  switch (sequenceNumber) {
    case Sentinel.AtTimestamp:
      return 0;
    case Sentinel.TrimHorizon:
      return 1;
    case Sentinel.Latest:
      return 2;
    case Sentinel.ShardEnd:
      return 4;
    default:
      return numberRank;
  }
}

function at(word: Sentinel): Checkpoint {
  return { sequenceNumber: word, subSequenceNumber: 0 };
}

function withoutLeadingZeros(digits: string): string {
  return digits.replace(/^0+(?=\d)/, '');
}
