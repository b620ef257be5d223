import type { LockKind } from '@windlass/lock-client/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { createLockChecker, type Holding, type LockChecker } from './lock-checker.ts';

const exclusive: LockKind = { mode: 'exclusive', limit: 0 };
const shared: LockKind = { mode: 'shared', limit: 0 };
const semaphore: LockKind = { mode: 'semaphore', limit: 2 };

let checker: LockChecker;
beforeEach(() => {
  checker = createLockChecker();
});

const holding = (
  user: string,
  token: number,
  kind: LockKind = exclusive,
  remainingMs = 1_000,
): Holding => ({
  user,
  key: 'k',
  kind,
  token,
  remainingMs: () => remainingMs,
});

const rules = () => checker.violations().map(({ rule }) => rule);

describe('the lock checker', () => {
  it('finds nothing if holders follow one another', () => {
    const first = holding('ada', 1);
    checker.granted(first, 0);
    expect(checker.writes(first)).toBe(true);
    checker.leaves(first);
    const second = holding('bob', 2);
    checker.granted(second, checker.floorToken());
    expect(checker.writes(second)).toBe(true);
    expect(rules()).toEqual([]);
  });

  it('finds two users that hold one lock within their deadlines', () => {
    checker.granted(holding('ada', 1), 0);
    checker.granted(holding('bob', 2), 0);
    expect(rules()).toEqual(['two-holders']);
  });

  it('allows another holder after the deadline, without a release', () => {
    checker.granted(holding('ada', 1, exclusive, 0), 0);
    checker.granted(holding('bob', 2), 0);
    expect(rules()).toEqual([]);
  });

  it('allows several readers, but no concurrent writer', () => {
    checker.granted(holding('ada', 1, shared), 0);
    checker.granted(holding('bob', 2, shared), 0);
    expect(rules()).toEqual([]);
    checker.granted(holding('cyd', 3), 0);
    expect(rules()).toEqual(['two-holders', 'two-holders']);
  });

  it('counts the permits of a semaphore', () => {
    checker.granted(holding('ada', 1, semaphore), 0);
    checker.granted(holding('bob', 2, semaphore), 0);
    expect(rules()).toEqual([]);
    checker.granted(holding('cyd', 3, semaphore), 0);
    expect(rules()).toEqual(['too-many-permits']);
  });

  it('finds a token that is granted twice, even much later', () => {
    const first = holding('ada', 7);
    checker.granted(first, 0);
    checker.leaves(first);
    checker.granted(holding('bob', 7), 0);
    expect(rules()).toEqual(['token-twice']);
  });

  it('finds a token lower than one granted before it was requested, on any key', () => {
    checker.granted({ ...holding('ada', 9), key: 'other' }, 0);
    checker.granted(holding('bob', 8), checker.floorToken());
    expect(rules()).toEqual(['token-decreased']);
  });

  it('accepts a lower token if both grants were in flight at the same time', () => {
    const floor = checker.floorToken();
    checker.granted({ ...holding('ada', 9), key: 'other' }, floor);
    checker.granted(holding('bob', 8), floor);
    expect(rules()).toEqual([]);
  });

  it('rejects late writes, and reports a current holder whose write is rejected', () => {
    const asleep = holding('ada', 1, exclusive, 0);
    checker.granted(asleep, 0);
    const next = holding('bob', 2);
    checker.granted(next, 0);
    checker.writes(next);
    expect(checker.writes(asleep)).toBe(false);
    expect(rules()).toEqual([]);
    expect(checker.writes(holding('cyd', 1))).toBe(false);
    expect(rules()).toEqual(['holder-rejected']);
  });
});
