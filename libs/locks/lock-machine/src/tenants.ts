/**
 * Shares of the cluster's limits, so that one tenant can't exhaust them. The share is in the owner
 * of each session, and so in the log: all nodes reject the same commands. Sessions without an owner
 * only have the cluster's limits.
 *
 * The `lacks…` functions return true if the command must be rejected. They report an exceeded share
 * in the output, even if it isn't enforced.
 */
import type { SessionOwner } from '@windlass/lock-wire';
import type { Output } from './output.ts';
import type { Lock, Session } from './records.ts';
import type { State } from './state.ts';

/** A session may always store this many results, so that no client is blocked by its tenant. */
const resultsPerSessionMin = 64;

/** A tenant's part of a limit. At least 1. */
export function computeShare(limit: number, { sharePercent }: SessionOwner): number {
  return Math.max(1, Math.floor((limit * sharePercent) / 100));
}

export function lacksSessionShare(
  state: State,
  owner: SessionOwner | null,
  output: Output,
): boolean {
  if (owner === null) return false;
  const sessions = state.tenants.get(owner.tenant)?.sessions ?? 0;
  return lacksShare(state, owner, 'sessionsMax', sessions + 1, output);
}

export function lacksUnitShare(
  state: State,
  { owner, usage }: Session,
  units: number,
  output: Output,
): boolean {
  if (owner === null || usage === null) return false;
  return lacksShare(state, owner, 'locksMax', usage.units + units, output);
}

export function lacksWaiterShare(
  state: State,
  { owner, usage }: Session,
  lock: Lock,
  output: Output,
): boolean {
  if (owner === null || usage === null) return false;
  return lacksShare(state, owner, 'waitersPerLockMax', (usage.waiters.get(lock) ?? 0) + 1, output);
}

/** Results need less memory than holds, so a tenant may have as many of them, in addition. */
export function lacksResultShare(state: State, session: Session, output: Output): boolean {
  const { owner, results, usage } = session;
  if (owner === null || usage === null || results.length < resultsPerSessionMin) return false;
  if (usage.results < computeShare(state.limits.locksMax, owner)) return false;
  output.outcomes.push({ kind: 'share-exceeded', owner, limit: 'results' });
  return owner.isEnforced;
}

/**
 * How many results to keep for a client that doesn't acknowledge them itself. Fewer once its tenant
 * has used half of its share, so that it never reaches the limit.
 */
export function limitRetention(
  { limits }: State,
  { owner, usage }: Session,
  count: number,
): number {
  if (owner === null || usage === null) return count;
  const isShort = 2 * usage.results >= computeShare(limits.locksMax, owner);
  return isShort ? Math.min(count, resultsPerSessionMin / 2) : count;
}

function lacksShare(
  { limits }: State,
  owner: SessionOwner,
  limit: keyof State['limits'],
  needed: number,
  output: Output,
): boolean {
  if (needed <= computeShare(limits[limit], owner)) return false;
  output.outcomes.push({ kind: 'share-exceeded', owner, limit });
  return owner.isEnforced;
}
