/** The client's timing with the shortest and the longest TTL that a lock manager can grant. */
import { expect, it } from 'vitest';
import { responseTimeoutMaxMs } from './limits.ts';
import {
  getNotifyAtMs,
  getResponseTimeoutMs,
  renewalIntervalMs,
  SessionDeadline,
} from './session-deadline.ts';

it.each([100, 3_600_000])('can lose three renewals with a TTL of %i ms', (ttlMs) => {
  const deadline = new SessionDeadline();
  deadline.sent(1, 0);
  deadline.acknowledged(1);
  const notifyAtMs = getNotifyAtMs(deadline.endMs(ttlMs), ttlMs);
  expect(notifyAtMs).toBeGreaterThan(4 * renewalIntervalMs(ttlMs));
  expect(notifyAtMs).toBeLessThan(ttlMs);
});

it("doesn't wait minutes for a frozen node, however long the TTL is", () => {
  expect(getResponseTimeoutMs(20, 3_600_000)).toBe(responseTimeoutMaxMs);
});
