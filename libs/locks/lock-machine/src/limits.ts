/**
 * The limits of the lock machine. LockLimits come from the log (`set-limits`), so that all nodes
 * reject the same commands. Until the log sets them, these defaults apply.
 */
import type { LockLimits } from '@windlass/lock-wire';

export const defaultLimits: LockLimits = {
  /** A session that has waited needs about 400 bytes: 40 MB in total. */
  sessionsMax: 100_000,
  /** Units (countUnits) of at most 300 bytes: 600 MB. Smaller machines log a lower limit. */
  locksMax: 2_000_000,
  /** If all of them want a shared lock, one entry grants it to all, in about 5 ms. */
  waitersPerLockMax: 10_000,
  /** Holds plus waits. When the session ends, one entry ends all of them, in about 3 ms. */
  holdsPerSessionMax: 5_000,
};

const unitBytes = 256;

/**
 * Units of a hold or wait, which count towards `locksMax`: 1, plus 1 for each full 256 bytes of the
 * key, plus 1 for each started 256 bytes of metadata. So `locksMax` limits the memory.
 */
export function countUnits(key: string, metadata: Uint8Array): number {
  return 1 + Math.floor(key.length / unitBytes) + Math.ceil(metadata.length / unitBytes);
}

/** Maximum number of holders in a view of a lock, and of waiters: at most 4 MB of metadata. */
export const shownPerLockMax = 1_000;
