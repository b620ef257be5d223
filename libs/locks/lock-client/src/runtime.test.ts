import { expect, it } from 'vitest';
import { createSuspendAwareClock } from './runtime.ts';

it('counts time while the machine is suspended, and never goes backwards', () => {
  let [monotonicMs, wallMs] = [100, 1_000_000];
  const nowMs = createSuspendAwareClock({ monotonicMs: () => monotonicMs, nowMs: () => wallMs });
  const pass = (ms: number, wall: number) => {
    monotonicMs += ms;
    wallMs += wall;
    return nowMs();
  };
  expect(pass(50, 50)).toBe(150);
  // Asleep for 10 minutes.
  expect(pass(10, 600_010)).toBe(600_160);
  // The wall clock is adjusted, and set back.
  expect(pass(10, 500)).toBe(600_170);
  expect(pass(10, -3_600_000)).toBe(600_180);
});
