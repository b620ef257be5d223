import { acquire, type Command, LockMode } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import { Collected } from './collected.ts';

const pace = { unitsMax: 100, unitsPerMs: 10 };

function operation(sequence: number) {
  const fields = { sequence, key: 'k', mode: LockMode.Exclusive, waitMs: 0 };
  return {
    kind: 'operation',
    sessionId: 1,
    operation: acquire(fields),
    acknowledgedSequence: 0,
  } as const;
}

function expiry(sessionId: number): Command {
  return { kind: 'expire-session', sessionId, lastIndex: 1, term: 1 };
}

/** Proposes all batches. Returns each with the sessions that it ends or its number of commands. */
function propose(collected: Collected, nowMs: number) {
  const batches = collected.toPropose(nowMs);
  collected.proposed();
  return batches.map((batch) => ({ batch, ended: listExpired(batch.commands) }));
}

function listExpired(commands: readonly Command[]): readonly number[] | number {
  const ended = commands.flatMap((each) =>
    each.kind === 'expire-session' ? [each.sessionId] : [],
  );
  return ended.length > 0 ? ended : commands.length;
}

describe('collected commands', () => {
  it('become one entry, or several if one would take too long to apply', () => {
    const collected = new Collected(pace);
    for (let sequence = 1; sequence <= 2_001; sequence += 1) {
      collected.addOperation(operation(sequence), 1);
    }
    expect(propose(collected, 0).map(({ ended }) => ended)).toEqual([1_000, 1_000, 1]);
    expect(propose(collected, 0)).toEqual([]);
  });

  it('become several entries if 100,000 sessions go silent at once', () => {
    const collected = new Collected(pace);
    for (let sessionId = 1; sessionId <= 100_000; sessionId += 1) {
      collected.add({ kind: 'session-silent', sessionId, remainingMs: 1, lastIndex: 1, term: 1 });
    }
    const sizes = propose(collected, 0).map(({ batch }) => batch.commands.length);
    expect(sizes.reduce((sum, size) => sum + size)).toBe(100_000);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(1_000);
  });

  it('continue in another entry after an operation that frees many locks', () => {
    const collected = new Collected(pace);
    for (const units of [1, 10_000, 1]) collected.addOperation(operation(1), units);
    expect(propose(collected, 0).map(({ ended }) => ended)).toEqual([2, 1]);
  });

  it('expire small sessions together and a large one separately, after everything else', () => {
    const collected = new Collected(pace);
    collected.addExpiry(expiry(1), 50);
    collected.addExpiry(expiry(2), 50);
    collected.addExpiry(expiry(3), 10_000);
    collected.addExpiry(expiry(4), 1);
    collected.addOperation(operation(1), 1);
    const [first, second, none] = propose(collected, 0);
    expect([first?.ended, second?.ended, none]).toEqual([1, [1, 2], undefined]);
    if (second === undefined) throw new Error('sessions end');
    collected.applied(second.batch);
    const [third] = propose(collected, 10);
    expect(third?.ended).toEqual([3]);
  });

  it('expire no more sessions until the last expiry was applied and the pause is over', () => {
    const collected = new Collected(pace);
    collected.addExpiry(expiry(1), 500);
    collected.addExpiry(expiry(2), 500);
    const [first] = propose(collected, 0);
    if (first === undefined) throw new Error('a session ends');
    expect(propose(collected, 1_000)).toEqual([]);
    collected.applied(first.batch);
    expect(propose(collected, 49)).toEqual([]);
    collected.addOperation(operation(1), 1);
    expect(propose(collected, 49).map(({ ended }) => ended)).toEqual([1]);
    expect(propose(collected, 50).map(({ ended }) => ended)).toEqual([[2]]);
  });

  it('wait until they are as many as in the last entry, but at most 3 ms', () => {
    const collected = new Collected(pace);
    const add = (count: number) => {
      for (let each = 0; each < count; each += 1) collected.addOperation(operation(1), 1);
    };
    expect(collected.waitMs(0)).toBeNull();
    add(8);
    expect(collected.waitMs(0)).toBeNull();
    propose(collected, 0);
    expect(collected.waitMs(10)).toBeNull();
    add(7);
    expect([collected.waitMs(10), collected.waitMs(12), collected.waitMs(13)]).toEqual([
      3,
      1,
      null,
    ]);
    add(1);
    expect(collected.waitMs(12)).toBeNull();
  });

  it("don't wait if the last entry had only a few", () => {
    const collected = new Collected(pace);
    for (let each = 0; each < 3; each += 1) collected.addOperation(operation(1), 1);
    propose(collected, 0);
    collected.addOperation(operation(1), 1);
    expect(collected.waitMs(0)).toBeNull();
  });
});
