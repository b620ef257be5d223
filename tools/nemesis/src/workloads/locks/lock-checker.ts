/**
 * Sees all grants and releases of all users, and checks who holds what at the same time, and the
 * order of the tokens. It has a register per key, which rejects writes with a token below the
 * highest one that it has seen. It runs in one process with one clock (performance.now()), without
 * a network. Pure.
 */
import type { LockKind } from '@windlass/lock-client/testing';
import type { Violation } from '../workload.ts';

export type Holding = {
  readonly user: string;
  readonly key: string;
  readonly kind: LockKind;
  readonly token: number;
  /** 0 if it may no longer be held. */
  readonly remainingMs: () => number;
};

export type LockChecker = {
  /** Every later acquire must get a higher token. Read it before you send the acquire. */
  readonly floorToken: () => number;
  /** Call it when a grant arrives. `floorToken` is the value from before the acquire. */
  readonly granted: (holding: Holding, floorToken: number) => void;
  /** Call it before the release is sent. */
  readonly leaves: (holding: Holding) => void;
  /** Writes to the resource that the lock protects. False if the register rejects it. */
  readonly writes: (holding: Holding) => boolean;
  readonly report: (rule: string, user: string, detail: string, fields?: Fields) => void;
  readonly violations: () => readonly Violation[];
};

type Fields = Readonly<Record<string, unknown>>;

export function createLockChecker(): LockChecker {
  const violations: Violation[] = [];
  const tokens = new Set<number>();
  const holders = new Map<string, Set<Holding>>();
  const registers = new Map<string, number>();
  let floorToken = 0;

  const report = (rule: string, subject: string, detail: string, fields: Fields = {}) => {
    violations.push({ rule, subject, detail, fields: { ...fields, at: new Date().toISOString() } });
  };

  function granted(holding: Holding, floorBeforeAcquire: number): void {
    const { key, token, user } = holding;
    if (tokens.has(token)) {
      report('token-twice', key, `token ${token} was granted before`, { user });
    }
    if (token <= floorBeforeAcquire) {
      const detail = `token ${token} was granted after token ${floorBeforeAcquire}`;
      report('token-decreased', key, detail, { user });
    }
    tokens.add(token);
    floorToken = Math.max(floorToken, token);
    const others = getHolders(key);
    for (const other of others) {
      // Its holder no longer relies on it.
      if (other.remainingMs() === 0) others.delete(other);
    }
    const exclusive = [...others].filter((other) => !areCompatible(holding, other));
    for (const other of exclusive) {
      const detail = `${user} got the lock, but ${other.user} holds it for ${Math.round(other.remainingMs())} ms more`;
      report('two-holders', key, detail, { token, otherToken: other.token });
    }
    others.add(holding);
    const { limit, mode } = holding.kind;
    if (mode === 'semaphore' && others.size > limit) {
      report(
        'too-many-permits',
        key,
        `${others.size} users hold a semaphore with ${limit} permits`,
        { token },
      );
    }
  }

  function writes(holding: Holding): boolean {
    const { key, token, user } = holding;
    const highest = registers.get(key) ?? 0;
    if (token >= highest) {
      registers.set(key, token);
      return true;
    }
    const leftMs = holding.remainingMs();
    if (leftMs > 0) {
      const detail = `a write by ${user} was rejected, but it holds the lock for ${Math.round(leftMs)} ms more`;
      report('holder-rejected', key, detail, { token, highest });
    }
    return false;
  }

  function getHolders(key: string): Set<Holding> {
    const known = holders.get(key) ?? new Set();
    holders.set(key, known);
    return known;
  }

  return {
    floorToken: () => floorToken,
    granted,
    leaves: (holding) => void getHolders(holding.key).delete(holding),
    writes,
    report,
    violations: () => violations,
  };
}

function areCompatible(left: Holding, right: Holding): boolean {
  return left.kind.mode === right.kind.mode && left.kind.mode !== 'exclusive';
}
