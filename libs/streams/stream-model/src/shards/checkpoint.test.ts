import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import {
  atTimestamp,
  type Checkpoint,
  compareCheckpoints,
  compareSequenceNumbers,
  isSequenceNumber,
  latest,
  shardEnd,
  trimHorizon,
} from './checkpoint.ts';

const at = (sequenceNumber: string, subSequenceNumber = 0): Checkpoint => ({
  sequenceNumber,
  subSequenceNumber,
});

describe('compareSequenceNumbers', () => {
  it('orders as integers, up to 129 digits, with and without leading zeros', () => {
    const random = seededRandom('sequence numbers');
    for (let round = 0; round < 5_000; round += 1) {
      const [left, right] = [digits(random.integer(1, 129)), digits(random.integer(1, 129))];
      const near = random.chance(0.3) ? `${left.slice(0, -1)}${random.integer(0, 9)}` : right;
      const [one, other] = [BigInt(left), BigInt(near)];
      const expected = one === other ? 0 : one < other ? -1 : 1;
      expect(Math.sign(compareSequenceNumbers(left, near)), `${left} ${near}`).toBe(expected);
    }
    function digits(length: number): string {
      return Array.from({ length }, () => random.integer(0, random.pick([0, 9]))).join('');
    }
  });

  it('puts 9 before 10, unlike strings', () => {
    expect(compareSequenceNumbers('9', '10')).toBeLessThan(0);
    expect(compareSequenceNumbers('009', '10')).toBeLessThan(0);
    expect(compareSequenceNumbers('0', '000')).toBe(0);
  });

  it('rejects strings that are not numbers', () => {
    for (const text of ['', '-1', '1e3', 'LATEST', ' 1', '1'.repeat(130)]) {
      expect(isSequenceNumber(text)).toBe(false);
      expect(() => compareSequenceNumbers(text, '1')).toThrow('not a sequence number');
      expect(() => compareSequenceNumbers('1', text)).toThrow('not a sequence number');
    }
  });
});

describe('compareCheckpoints', () => {
  it('orders checkpoints as the Kinesis Client Library does', () => {
    const ordered = [
      atTimestamp,
      trimHorizon,
      latest,
      at('0'),
      at('9'),
      at('9', 1),
      at('10'),
      at('49680402740664252308397741875088136360669278452051869714', 9),
      at('49680402740664252308397741875088136360669278452051869714', 10),
      shardEnd,
    ];
    for (const [left, one] of ordered.entries()) {
      for (const [right, other] of ordered.entries()) {
        expect(Math.sign(compareCheckpoints(one, other))).toBe(Math.sign(left - right));
      }
    }
  });
});
