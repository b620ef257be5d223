import { expect, it } from 'vitest';
import { HistoryRecorder } from './history-recorder.ts';

/** The deadline in the history for a session that its client has given up. */
function recordDeadline(lock: { readonly remainingMs: number }): number {
  const recorder = new HistoryRecorder();
  const session = recorder.newSession();
  recorder.recordLease(session, lock);
  recorder.letExpire(session);
  return recorder.history().deadlines[0]?.at ?? Number.NaN;
}

it('records no future deadline if the lock has no time left', () => {
  expect(recordDeadline({ remainingMs: 0 })).toBe(0);
});

it('does not extend the deadline if this process was paused in between', () => {
  const endMs = performance.now() + 5_000;
  const at = recordDeadline({
    get remainingMs() {
      const leftMs = endMs - performance.now();
      const untilMs = performance.now() + 20;
      while (performance.now() < untilMs);
      return leftMs;
    },
  });
  expect(at).toBeLessThanOrEqual(endMs);
});
