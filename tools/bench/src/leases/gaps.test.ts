import { expect, it } from 'vitest';
import { countRecords, findDeliveredMs, findLongestGapMs } from './gaps.ts';

const deliveries = [
  { atMs: 0, from: 0, to: 5 },
  { atMs: 900, from: 5, to: 10 },
  { atMs: 1_200, from: 5, to: 8 },
  { atMs: 1_400, from: 8, to: 20 },
];

it('ignores earlier gaps, and does not end a gap with repeated records', () => {
  expect(findLongestGapMs(deliveries, 0)).toBe(900);
  expect(findLongestGapMs(deliveries, 1_000)).toBe(500);
});

it('finds the first delivery of a later record, although an earlier gap is longer', () => {
  expect(findDeliveredMs(deliveries, 10)).toBe(1_400);
});

it('counts repeated records, and none after a missing one', () => {
  const afterHole = { atMs: 2_000, from: 21, to: 30 };
  expect(countRecords([...deliveries, afterHole])).toEqual({ records: 20, repeated: 5 });
});
