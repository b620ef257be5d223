/** What the overview and /why say about single locks. Pure. */
import { formatCount } from '@windlass/base';
import { type Lock as LockMessage, LockMode } from '@windlass/proto/lock/v1';
import { type Diagnosis, runbook } from '../overview/diagnosis.ts';
import { presentLock } from './lock-view.ts';
import type { ScopeName } from './schemas.ts';

export type ScopedLock = { readonly scope: ScopeName; readonly lock: LockMessage };

const waitersNamedMax = 5;

/** The lock manager stores an election as an exclusive lock, with the leader's value as metadata. */
function isElection({ mode, holders }: LockMessage): boolean {
  const isExclusive = mode !== LockMode.SHARED && mode !== LockMode.SEMAPHORE;
  return isExclusive && holders.some(({ metadata }) => metadata.length > 0);
}

/** Such as `longest contended: invoice-42 (billing-7 #8841, 20 min), 5 clients wait`. */
export function describeLongestContended(locks: readonly ScopedLock[]): string | null {
  // Holders are sorted by token, so the first is the oldest.
  const heldMs = ({ lock }: ScopedLock) => Number(lock.holders[0]?.heldMinMs ?? 0);
  const token = ({ lock }: ScopedLock) => Number(lock.holders[0]?.token ?? 0);
  const [longest] = locks
    .filter(({ lock }) => lock.waiterCount > 0 && !isElection(lock))
    .toSorted((left, right) => heldMs(right) - heldMs(left) || token(left) - token(right));
  if (longest === undefined) return null;
  const { key, holders, waiterCount } = presentLock(longest.lock, 0);
  const name = longest.scope === 'GLOBAL' ? `GLOBAL ${key}` : key;
  return `longest contended: ${name} (${holders[0]?.summary}), ${describeQueue(waiterCount)}`;
}

/** Never a problem: only the holder knows how long its work should take. */
export function diagnoseLock({ scope, lock }: ScopedLock, readAtMs: number): Diagnosis {
  const { key, mode, summary, holders, waiters, waiterCount } = presentLock(lock, readAtMs);
  const names = waiters
    .slice(0, waitersNamedMax)
    .map((each) => each.clientName || 'unnamed client');
  const isContended = waiterCount > 0 && !isElection(lock);
  const held = mode === 'exclusive' ? `held by ${summary}` : summary;
  return {
    kind: 'locks',
    scope,
    name: key,
    namespace: null,
    severity: 'none',
    state: isContended ? 'contended' : 'held',
    since: holders[0]?.since ?? null,
    summary: `${scope} lock, ${held}; ${describeQueue(waiterCount)}`,
    causes: [
      ...(mode === 'exclusive' ? [] : [`oldest holder: ${holders[0]?.summary}`]),
      ...(names.length === 0 ? [] : [`next in the queue: ${names.join(', ')}`]),
      ...(isElection(lock) ? ['it has metadata, so it is probably an election'] : []),
    ],
    stillWorks: null,
    next: [
      { action: 'lock', label: 'lock' },
      ...(isContended ? [runbook('lock-not-released')] : []),
    ],
  };
}

export function describeQueue(waiterCount: number): string {
  return waiterCount === 0
    ? 'nobody waits'
    : formatCount(waiterCount, 'client waits', 'clients wait');
}
