import { describe, expect, it } from 'vitest';
import { computeReadUntil, computeStartPosition } from './positions.ts';

const toPosition = (sequenceNumber: string) => ({ sequenceNumber, subSequenceNumber: 0 });
const hourMs = 3_600_000;
const beginnings = {
  initial: { kind: 'trim-horizon' },
  beganMs: null,
  serviceMs: 2 * hourMs,
} as const;

describe('the position where reading continues', () => {
  const readUntil = { checkpoint: toPosition('42'), ms: hourMs };

  it('is one minute before the end of the known idle period', () => {
    const position = computeStartPosition({ checkpoint: toPosition('42'), readUntil }, beginnings);
    expect(position).toEqual({ kind: 'at-timestamp', timestampMs: hourMs - 60_000 });
  });

  it('is the checkpoint if KCL or an operator has written it', () => {
    const position = computeStartPosition({ checkpoint: toPosition('7'), readUntil }, beginnings);
    expect(position).toEqual({ kind: 'at-sequence', sequenceNumber: '7' });
  });

  it('is never before the start of the application, with LATEST', () => {
    const lease = {
      checkpoint: toPosition('LATEST'),
      readUntil: { ...readUntil, checkpoint: toPosition('LATEST') },
    };
    const position = computeStartPosition(lease, { ...beginnings, beganMs: hourMs - 10_000 });
    expect(position).toEqual({ kind: 'at-timestamp', timestampMs: hourMs - 10_000 });
  });
});

describe('a time in the future', () => {
  const [ms, serviceMs] = [3 * hourMs, 2 * hourMs];

  it('is ignored as the end of an idle period', () => {
    const readUntil = { checkpoint: toPosition('42'), ms };
    const position = computeStartPosition({ checkpoint: toPosition('42'), readUntil }, beginnings);
    expect(position).toEqual({ kind: 'at-sequence', sequenceNumber: '42' });
  });

  it('is ignored as the start of the application: the clock of a worker was ahead', () => {
    const lease = { checkpoint: toPosition('LATEST'), readUntil: null };
    const position = computeStartPosition(lease, { ...beginnings, beganMs: ms });
    expect(position).toEqual({ kind: 'at-timestamp', timestampMs: serviceMs });
  });
});

describe('the end of the idle period of a shard', () => {
  it.each([
    ['a record has just arrived', toPosition('42'), hourMs, hourMs - 59_000],
    ['Kinesis has not returned a time', toPosition('42'), null, 0],
    ['it starts at a time from the settings', toPosition('AT_TIMESTAMP'), hourMs, 0],
  ])('is unknown if %s', (_, checkpoint, ms, lastArrivalMs) => {
    expect(computeReadUntil(checkpoint, ms, lastArrivalMs)).toBeNull();
  });
});
