import { describe, expect, it } from 'vitest';
import { createFencingGuard } from './fencing-guard.ts';

describe('a fencing guard', () => {
  const writer = (token: number) => ({ token, lastExclusiveToken: token });
  const reader = (token: number, lastExclusiveToken: number) => ({ token, lastExclusiveToken });

  it('rejects holders that are older than the latest writer', () => {
    const guard = createFencingGuard();
    expect(guard.check(writer(10))).toBe(true);
    expect(guard.check(writer(12))).toBe(true);
    expect(guard.check(writer(10))).toBe(false);
    expect(guard.check(reader(11, 10))).toBe(false);
    expect(guard.highestExclusiveToken).toBe(12);
  });

  it('learns about a writer from a later reader', () => {
    const guard = createFencingGuard(5);
    expect(guard.check(reader(9, 8))).toBe(true);
    // The writer before that reader is rejected, too: if it still had the lock, no reader could
    // have it.
    expect(guard.check(writer(8))).toBe(false);
    expect(guard.highestExclusiveToken).toBe(9);
  });

  it('accepts readers in any order', () => {
    const guard = createFencingGuard();
    expect(guard.check(reader(12, 10))).toBe(true);
    expect(guard.check(reader(11, 10))).toBe(true);
  });
});
