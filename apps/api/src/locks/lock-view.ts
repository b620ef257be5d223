/** A lock as the API shows it. Pure. It copies single fields, so that no session ID gets through. */
import { formatAge, formatCount, formatNumber } from '@windlass/base';
import { type Holder, type Lock as LockMessage, LockMode } from '@windlass/proto/lock/v1';
import { holdersShownMax, type Lock, type LockHolder, waitersShownMax } from './schemas.ts';

const minuteMs = 60_000;
/** A node knows the start of a hold to within a minute, or a little more if it had no leader. */
const exactWithinMs = 2 * minuteMs;

export function presentLock(lock: LockMessage, readAtMs: number): Lock {
  const mode = toModeName(lock.mode);
  const holders = lock.holders
    .slice(0, holdersShownMax)
    .map((holder) => presentHolder(holder, mode, readAtMs));
  return {
    key: lock.key,
    mode,
    summary: describeHolders(lock, holders),
    permitsMax: mode === 'semaphore' ? lock.limit : null,
    holderCount: lock.holderCount,
    holders,
    waiterCount: lock.waiterCount,
    waiters: lock.waiters.slice(0, waitersShownMax).map((waiter) => ({
      clientName: waiter.clientName,
      mode: toModeName(waiter.mode),
      permits: waiter.mode === LockMode.SEMAPHORE ? waiter.permits : null,
    })),
  };
}

function presentHolder(holder: Holder, mode: Lock['mode'], readAtMs: number): LockHolder {
  const { clientName, permits, token } = holder;
  const [minMs, maxMs] = [Number(holder.heldMinMs), Number(holder.heldMaxMs)];
  const sinceIsExact = maxMs > 0 && maxMs - minMs <= exactWithinMs;
  const heldFor = sinceIsExact ? formatExactAge(minMs, maxMs) : formatMinimumAge(minMs);
  const who = `${clientName === '' ? 'unnamed client' : clientName} #${token}`;
  return {
    clientName,
    token: Number(token),
    permits: mode === 'semaphore' ? permits : null,
    since: heldFor === null ? null : new Date(readAtMs - minMs).toISOString(),
    sinceIsExact,
    heldFor,
    summary: heldFor === null ? who : `${who}, ${heldFor}`,
  };
}

/** In whole minutes, because seconds would claim too much. */
function formatExactAge(minMs: number, maxMs: number): string {
  if (minMs < minuteMs) return `less than ${Math.ceil(maxMs / minuteMs)} min`;
  return minMs < 2 * minuteMs ? '1 min' : formatAge(minMs);
}

/** Nodes of older versions send 0. */
function formatMinimumAge(minMs: number): string | null {
  return minMs < 1_000 ? null : `at least ${formatAge(minMs)}`;
}

function describeHolders(lock: LockMessage, shown: readonly LockHolder[]): string {
  const { holders, holderCount, limit, mode } = lock;
  if (mode === LockMode.SHARED) return `shared by ${formatNumber(holderCount)}`;
  if (mode !== LockMode.SEMAPHORE) return shown[0]?.summary ?? 'free';
  // The lock manager leaves out holders beyond 1,000. Each of them has at least one permit.
  const omitted = holderCount - holders.length;
  const used = holders.reduce((sum, { permits }) => sum + permits, omitted);
  const bound = omitted > 0 && used < limit ? 'at least ' : '';
  return `${bound}${formatNumber(used)} of ${formatCount(limit, 'permit')}`;
}

function toModeName(mode: LockMode): Lock['mode'] {
  if (mode === LockMode.SHARED) return 'shared';
  return mode === LockMode.SEMAPHORE ? 'semaphore' : 'exclusive';
}
