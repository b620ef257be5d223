import { expect, it } from 'vitest';
import { isRepairThrottled } from './throttle.ts';

const lastFixAt = new Date('2026-12-20T12:00:00.000Z');
const after = (seconds: number) => lastFixAt.getTime() + seconds * 1_000;

it('doubles the delay before each repair', () => {
  expect(isRepairThrottled({ fixes: 0, lastFixAt: null }, after(0))).toBe(false);
  for (const [fixes, pause] of [
    [1, 30],
    [2, 60],
    [4, 240],
  ] as const) {
    expect(isRepairThrottled({ fixes, lastFixAt }, after(pause - 1))).toBe(true);
    expect(isRepairThrottled({ fixes, lastFixAt }, after(pause))).toBe(false);
  }
});

it('stops after five repairs of a database within an hour', () => {
  expect(isRepairThrottled({ fixes: 5, lastFixAt }, after(3_500))).toBe(true);
});
