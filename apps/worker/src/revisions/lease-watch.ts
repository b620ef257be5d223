/** Tracks how long a claim is certainly valid, without querying PostgreSQL. */

/** Safety margin, because the clocks of two machines run at slightly different speeds. */
const safeShare = 0.8;

/**
 * Call this before the claim is requested.
 *
 * @returns whether the lease is still valid. Uses the clock that has advanced further: the
 *   monotonic one stops while a machine is suspended, and the wall clock can be set.
 */
export function watchLease(leaseMs: number): () => boolean {
  const [monotonic, wall] = [performance.now(), Date.now()];
  return () => Math.max(performance.now() - monotonic, Date.now() - wall) < leaseMs * safeShare;
}
