import { expect, it } from 'vitest';
import { findTrend } from './growth.ts';
import { shortenIntervals } from './short-intervals.ts';

const trend = (measure: string, getValue: (minute: number) => number) => {
  const points = Array.from({ length: 61 }, (_, minute) => ({ minute, value: getValue(minute) }));
  return findTrend({ subject: 'api', measure, points }, 60);
};

it.for<[string, string, (minute: number) => number, boolean]>([
  ['one socket a minute', 'sockets', (minute) => 40 + minute, true],
  ['a leak below the noise', 'sockets', (minute) => minute + (minute % 3) * 25, true],
  ['100 KiB a minute', 'heap MiB', (minute) => 50 + minute / 10, true],
  ['a leak that starts late', 'timers', (minute) => Math.max(0, minute - 35) * 5, true],
  ['growth in the warm-up', 'heap MiB', (minute) => Math.min(minute, 15), false],
  ['a cache that fills up after it', 'heap MiB', (minute) => Math.min(minute, 35), false],
  ['a spike at the end', 'sockets', (minute) => (minute > 57 ? 500 : 10), false],
])('judges %s', ([, measure, getValue, isGrowing]) => {
  expect(trend(measure, getValue).isGrowing).toBe(isGrowing);
});

it('reports the slope per hour', () => {
  expect(trend('timers', (minute) => 2 * minute).perHour).toBe(120);
});

it('finds each constant that it shortens', () => {
  expect([...shortenIntervals().values()].join()).toContain('const pruneMs = 5000 ?? ');
});
