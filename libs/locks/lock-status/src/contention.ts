/** What the overview and /why report about individual locks. */
import { formatCount } from '@windlass/base';
import { type Diagnosis, runbook, toDiagnosis } from '@windlass/diagnosis';
import type { ScopeName } from './cluster-view.ts';
import { formatClient, type LockState, presentLock } from './lock-view.ts';

export type ScopedLock = { readonly scope: ScopeName; readonly lock: LockState };

const waitersNamedMax = 5;

/** The lock manager stores an election as an exclusive lock, with the leader's value as metadata. */
function isElection({ mode, holders }: LockState): boolean {
  return mode === 'exclusive' && holders.some(({ metadata }) => metadata.length > 0);
}

function isContended(lock: LockState): boolean {
  return lock.waiterCount > 0 && !isElection(lock);
}

/** Such as `longest contended: invoice-42 (billing-7 #8841, 20 min), 5 clients waiting`. */
export function describeLongestContended(locks: readonly ScopedLock[]): string | null {
  // Holders are sorted by token, so the first is the oldest.
  const heldMs = ({ lock }: ScopedLock) => Number(lock.holders[0]?.heldMinMs ?? 0);
  const token = ({ lock }: ScopedLock) => Number(lock.holders[0]?.token ?? 0);
  const [longest] = locks
    .filter(({ lock }) => isContended(lock))
    .toSorted((left, right) => heldMs(right) - heldMs(left) || token(left) - token(right));
  if (longest === undefined) return null;
  const { key, holders, waiterCount } = presentLock(longest.lock, 0);
  const name = longest.scope === 'GLOBAL' ? `GLOBAL ${key}` : key;
  return `longest contended: ${name} (${holders[0]?.summary}), ${describeQueue(waiterCount)}`;
}

/** Never a problem: only the holder knows how long its work should take. */
export function diagnoseLock({ scope, lock }: ScopedLock, readAtMs: number): Diagnosis {
  const { key, mode, summary, holders, waiterCount } = presentLock(lock, readAtMs);
  const names = lock.waiters.slice(0, waitersNamedMax).map(formatClient);
  const since = holders[0]?.since;
  return toDiagnosis(
    { kind: 'locks', scope, name: key },
    {
      severity: 'none',
      state: isContended(lock) ? 'contended' : 'held',
      since: since ? new Date(since) : null,
      title: `${scope} lock is held, ${describeQueue(waiterCount)}`,
      summary: mode === 'exclusive' ? `Held by ${summary}` : `Usage: ${summary}`,
      causes: [
        ...(mode === 'exclusive' ? [] : [`Oldest holder: ${holders[0]?.summary}`]),
        ...(names.length === 0 ? [] : [`Next in the queue: ${names.join(', ')}`]),
        ...(isElection(lock) ? ['It has metadata, so it is probably a leader election'] : []),
      ],
      next: [
        { action: 'lock', label: 'View lock' },
        ...(isContended(lock) ? [runbook('lock-not-released')] : []),
      ],
    },
  );
}

export function describeQueue(waiterCount: number): string {
  return `${waiterCount === 0 ? 'no clients' : formatCount(waiterCount, 'client')} waiting`;
}
