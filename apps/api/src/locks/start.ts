/** Connects to the lock manager, if one is configured. Read next: connected.ts. */
import { WindlassError } from '@windlass/errors';
import type { LockConnectionDeps, LockDeps } from './dependencies.ts';

/** Doesn't wait for the lock manager. Only loads gRPC if one is configured. */
export async function startLocks(deps: LockConnectionDeps): Promise<LockDeps> {
  if (deps.settings.locksAddress.length > 0) {
    const { connectLocks } = await import('./connected.ts');
    return connectLocks(deps);
  }
  const detail =
    'This server is not connected to a lock manager. Set LOCKS_ADDRESS, such as lockmgr.lockmgr-us-east:9090.';
  const rejectUnavailable = () => Promise.reject(new WindlassError('unavailable', detail));
  return {
    isConnected: false,
    enforcesTenants: () => false,
    report: rejectUnavailable,
    diagnose: async () => [],
    list: rejectUnavailable,
    cluster: rejectUnavailable,
    forceRelease: rejectUnavailable,
  };
}
