/** For the model of a KCL worker: how many leases each worker has, and which one has the fewest. */
import type { Lease } from '@windlass/stream-model';

export function isOwnedAs(lease: Lease): (now: Lease) => boolean {
  return ({ checkpointOwner, owner }) =>
    owner === lease.owner && checkpointOwner === lease.checkpointOwner;
}

/** Number of leases of each live worker. */
export function countLeases(leases: readonly Lease[], free: readonly Lease[]): Map<string, number> {
  const isFree = new Set(free.map(({ leaseKey }) => leaseKey));
  const counts = new Map<string, number>();
  for (const { leaseKey, owner } of leases) {
    if (owner !== null && !isFree.has(leaseKey)) counts.set(owner, (counts.get(owner) ?? 0) + 1);
  }
  return counts;
}

export function findLeastLoaded(load: ReadonlyMap<string, number>): string | null {
  const [least] = [...load].toSorted(([a, one], [b, other]) => one - other || (a < b ? -1 : 1));
  return least?.[0] ?? null;
}
