import type { SessionView } from '@windlass/lock-machine';
import { describe, expect, it } from 'vitest';
import { Renewal, SessionClock } from './session-clock.ts';

function view(sessionId: number, remainingMs: number | null): SessionView {
  return {
    sessionId,
    ttlMs: 1_000,
    clientName: '',
    remainingMs,
    lastIndex: 1,
    lastSequence: 0,
    holdCount: 0,
    waitCount: 0,
  };
}

function clockWith(remainingMs: number | null): SessionClock {
  const clock = new SessionClock();
  clock.begin([view(1, remainingMs)], 0);
  return clock;
}

/** The timeouts while time passes in steps of 10 ms, as `kind@time`. */
function listTimeouts(clock: SessionClock, fromMs: number, toMs: number): readonly string[] {
  const found: string[] = [];
  for (let nowMs = fromMs; nowMs <= toMs; nowMs += 10) {
    for (const timeout of clock.due(nowMs)) found.push(`${timeout.kind}@${nowMs}`);
  }
  return found;
}

describe('a silent session', () => {
  it('is logged at each quarter of its TTL and expires at its end', () => {
    const clock = new SessionClock();
    clock.opened(1, 1_000, 0);
    expect(listTimeouts(clock, 0, 1_100)).toEqual([
      'silent@260',
      'silent@520',
      'silent@780',
      'expire@1000',
    ]);
  });

  it('expires after its remaining TTL from the log, not after a full TTL', () => {
    expect(listTimeouts(clockWith(250), 0, 400).at(-1)).toBe('expire@260');
  });

  it('stays alive when it is renewed, and its first renewal goes through the log', () => {
    const clock = clockWith(null);
    listTimeouts(clock, 0, 300);
    expect(clock.mayAcknowledge(1)).toBe(false);
    expect(clock.renew(1)).toBe(Renewal.Log);
    expect(clock.mayAcknowledge(1)).toBe(false);
    clock.cleared(1);
    expect(clock.mayAcknowledge(1)).toBe(true);
    expect(clock.renew(1)).toBe(Renewal.Confirm);
    expect(listTimeouts(clock, 310, 1_300).at(-1)).not.toContain('expire');
  });

  it("can't be renewed after its expiry was proposed", () => {
    const clock = clockWith(null);
    listTimeouts(clock, 0, 1_010);
    expect(clock.renew(1)).toBe(Renewal.Rejected);
    expect(clock.mayAcknowledge(1)).toBe(false);
    clock.expiryOvertaken(1, 1_030);
    clock.cleared(1);
    expect(clock.renew(1)).toBe(Renewal.Confirm);
    expect(clock.mayAcknowledge(1)).toBe(true);
  });

  it('is deleted when it is closed', () => {
    const clock = clockWith(null);
    clock.closed(1);
    expect(clock.ttlMs(1)).toBeNull();
    expect(listTimeouts(clock, 0, 2_000)).toEqual([]);
  });
});

describe('a new leader', () => {
  it('logs a session early, and less and less often, until it expires', () => {
    expect(listTimeouts(clockWith(null), 0, 1_100)).toEqual([
      'silent@100',
      'silent@200',
      'silent@300',
      'silent@400',
      'silent@500',
      'silent@630',
      'silent@790',
      'silent@990',
      'expire@1000',
    ]);
  });

  it('logs nothing early once it has heard from the session', () => {
    const clock = clockWith(null);
    expect(clock.renew(1)).toBe(Renewal.Confirm);
    expect(listTimeouts(clock, 0, 240)).toEqual([]);
  });

  it('logs the sessions that expire first, however many others there are', () => {
    const idle = Array.from({ length: 9_000 }, (_, id) => ({ ...view(id, null), ttlMs: 280_000 }));
    const dead = { ...view(9_000, null), ttlMs: 8_000, lastIndex: 2 };
    const clock = new SessionClock();
    clock.begin([...idle, dead], 0);
    for (const nowMs of [100, 200, 300]) {
      const logged = clock.due(nowMs);
      expect(logged).toHaveLength(1_000);
      expect(logged[0]).toEqual({ kind: 'silent', sessionId: 9_000, remainingMs: 8_000 - nowMs });
    }
  });

  it('prefers the session that was idle longest among those with the same TTL', () => {
    const clock = new SessionClock();
    clock.begin([{ ...view(1, null), lastIndex: 2 }, view(2, null)], 0);
    expect(clock.due(100).map(({ sessionId }) => sessionId)).toEqual([2, 1]);
  });
});
