/** Keeps the counts of TenantUsage up to date. tenants.ts compares them with the shares. */
import { countUnits } from './limits.ts';
import type { Lock, Session, TenantUsage } from './records.ts';

/** Adds a session with its holds and waits to a tenant's usage, or subtracts it. */
export function countSession(usage: TenantUsage, session: Session, sign: 1 | -1): void {
  usage.sessions += sign;
  for (let hold = session.newestHold; hold !== null; hold = hold.olderInSession) {
    usage.units += sign * countUnits(hold.lock.key, hold.metadata);
  }
  for (const waiter of session.waiters?.values() ?? []) {
    usage.units += sign * countUnits(waiter.lock.key, waiter.metadata);
    countWaiter(usage, waiter.lock, sign);
  }
}

export function countWaiter(usage: TenantUsage | null, lock: Lock, sign: 1 | -1): void {
  if (usage === null) return;
  const count = (usage.waiters.get(lock) ?? 0) + sign;
  if (count === 0) usage.waiters.delete(lock);
  else usage.waiters.set(lock, count);
}
