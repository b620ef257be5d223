import { expect, it } from 'vitest';
import { TokenAges } from './token-ages.ts';

const minuteMs = 60_000;
const dayMinutes = 24 * 60;

/** Returns the ages in minutes after the last sample. A sample is [minute, newest token]. */
function agesAfter(samples: readonly (readonly [number, number])[]) {
  let nowMs = 0;
  const ages = new TokenAges(() => nowMs);
  for (const [minute, token] of samples) {
    nowMs = minute * minuteMs;
    ages.record(token, nowMs);
  }
  return (token: number) => {
    const { minMs, maxMs } = ages.getAge(token);
    return [minMs / minuteMs, maxMs === null ? null : Math.floor(maxMs / minuteMs)];
  };
}

it('dates a grant between the samples around its token, even after an idle period', () => {
  const getAge = agesAfter([
    [0, 10],
    [1, 20],
    [2, 20],
    [3, 20],
    [4, 30],
    [5, 30],
  ]);
  expect([11, 20, 21, 30, 31].map(getAge)).toEqual([
    [4, 5],
    [4, 5],
    [1, 2],
    [1, 2],
    [0, 0],
  ]);
});

it('gives only a minimum age for grants before startup, or older than 30 days', () => {
  expect(agesAfter([])(10)).toEqual([0, null]);
  const days = Array.from({ length: 41 }, (_, day) => [day * dayMinutes, 10 + day] as const);
  expect(agesAfter(days.slice(0, 3))(10)).toEqual([2 * dayMinutes, null]);
  expect(agesAfter(days)(12)).toEqual([30 * dayMinutes, null]);
});
