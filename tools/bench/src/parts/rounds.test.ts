import { expect, it } from 'vitest';
import { compare } from './rounds.ts';
import { findInterval } from './statistics.ts';

it.each([
  [4, 1, 4],
  [10, 2, 9],
  [20, 6, 15],
  [100, 40, 61],
])('has the ranks of the sign test for %i values', (length, low, high) => {
  expect(findInterval(Array.from({ length }, (_, at) => length - at))).toEqual({ low, high });
});

it('compares the figures of the same round', () => {
  const ours = [80, 160, 5].map((value) => ({ value }));
  const peer = [100, 200, 200].map((value) => ({ value }));
  expect(compare('a', ours, peer)).toMatchObject({ ours: 80, peer: 200, ratio: 0.8 });
});
