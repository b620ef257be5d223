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
