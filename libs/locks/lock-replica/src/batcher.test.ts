import { acquire, type Command, LockMode } from '@windlass/lock-wire';
import { describe, expect, it } from 'vitest';
import type { ControlCommand } from './batch.ts';
import { Batcher } from './batcher.ts';

const sender = { from: null, deadlineMs: 0 };
const pace = { unitsMax: 100, unitsPerMs: 10 };

function operation(sequence: number) {
  const fields = { sequence, key: 'k', mode: LockMode.Exclusive, waitMs: 0 };
  return {
    kind: 'operation',
    sessionId: 1,
    operation: acquire(fields),
  } as const;
}

function expiry(sessionId: number): ControlCommand {
  return { kind: 'expire-session', sessionId, lastIndex: 1, term: 1 };
}

/** Proposes all batches. Summarizes each by its expired sessions, or its number of commands. */
function propose(batcher: Batcher, nowMs: number) {
  const batches = batcher.toPropose(nowMs);
  batcher.proposed();
  return batches.map((batch) => ({ batch, summary: listExpired(batch.commands) }));
}

function listExpired(commands: readonly Command[]): readonly number[] | number {
  const expired = commands.flatMap((each) =>
    each.kind === 'expire-session' ? [each.sessionId] : [],
  );
  return expired.length > 0 ? expired : commands.length;
}

describe('batched commands', () => {
  it('become one entry, or several if one would take too long to apply', () => {
    const batcher = new Batcher(pace);
    for (let sequence = 1; sequence <= 2_001; sequence += 1) {
      batcher.addOperation(operation(sequence), sender, 1);
    }
    expect(propose(batcher, 0).map(({ summary }) => summary)).toEqual([1_000, 1_000, 1]);
    expect(propose(batcher, 0)).toEqual([]);
  });

  it('become several entries if 100,000 sessions go silent at once', () => {
    const batcher = new Batcher(pace);
    for (let sessionId = 1; sessionId <= 100_000; sessionId += 1) {
      batcher.add({ kind: 'session-silent', sessionId, remainingMs: 1, lastIndex: 1, term: 1 });
    }
    const sizes = propose(batcher, 0).map(({ batch }) => batch.commands.length);
    expect(sizes.reduce((sum, size) => sum + size)).toBe(100_000);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(1_000);
  });

  it('start a new entry after an operation that frees many locks', () => {
    const batcher = new Batcher(pace);
    for (const units of [1, 10_000, 1]) batcher.addOperation(operation(1), sender, units);
    expect(propose(batcher, 0).map(({ summary }) => summary)).toEqual([2, 1]);
  });

  it('expire small sessions together and a large one separately, after everything else', () => {
    const batcher = new Batcher(pace);
    batcher.addExpiry(expiry(1), 50);
    batcher.addExpiry(expiry(2), 50);
    batcher.addExpiry(expiry(3), 10_000);
    batcher.addExpiry(expiry(4), 1);
    batcher.addOperation(operation(1), sender, 1);
    const [first, second, none] = propose(batcher, 0);
    expect([first?.summary, second?.summary, none]).toEqual([1, [1, 2], undefined]);
    if (second === undefined) throw new Error('sessions end');
    batcher.applied(second.batch);
    const [third] = propose(batcher, 10);
    expect(third?.summary).toEqual([3]);
  });

  it('expire no further sessions until the last expiry is applied and the pause ends', () => {
    const batcher = new Batcher(pace);
    batcher.addExpiry(expiry(1), 500);
    batcher.addExpiry(expiry(2), 500);
    const [first] = propose(batcher, 0);
    if (first === undefined) throw new Error('a session ends');
    expect(propose(batcher, 1_000)).toEqual([]);
    batcher.applied(first.batch);
    expect(propose(batcher, 49)).toEqual([]);
    batcher.addOperation(operation(1), sender, 1);
    expect(propose(batcher, 49).map(({ summary }) => summary)).toEqual([1]);
    expect(propose(batcher, 50).map(({ summary }) => summary)).toEqual([[2]]);
  });

  it('wait up to 3 ms to reach the size of the previous entry', () => {
    const batcher = new Batcher(pace);
    const add = (count: number) => {
      for (let each = 0; each < count; each += 1) batcher.addOperation(operation(1), sender, 1);
    };
    expect(batcher.delayMs(0)).toBeNull();
    add(8);
    expect(batcher.delayMs(0)).toBeNull();
    propose(batcher, 0);
    expect(batcher.delayMs(10)).toBeNull();
    add(7);
    expect([batcher.delayMs(10), batcher.delayMs(12), batcher.delayMs(13)]).toEqual([3, 1, null]);
    add(1);
    expect(batcher.delayMs(12)).toBeNull();
  });

  it('do not wait if the previous entry was small', () => {
    const batcher = new Batcher(pace);
    for (let each = 0; each < 3; each += 1) batcher.addOperation(operation(1), sender, 1);
    propose(batcher, 0);
    batcher.addOperation(operation(1), sender, 1);
    expect(batcher.delayMs(0)).toBeNull();
  });
});
