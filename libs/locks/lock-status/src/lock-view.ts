/** A lock as the API shows it. Fields are copied one by one, so that no session ID is exposed. */
import { formatAge, formatCount, formatNumber } from '@windlass/base';
import { shortenUserName } from '@windlass/team-model';

export type Mode = 'exclusive' | 'shared' | 'semaphore';

/** The lock manager's `Lock`. lock.proto documents the fields. */
export type LockState = {
  readonly key: string;
  readonly mode: Mode;
  readonly limit: number;
  readonly holderCount: number;
  readonly holders: readonly Holder[];
  readonly waiterCount: number;
  readonly waiters: readonly (Pick<Holder, 'clientName' | 'identity' | 'permits'> & {
    readonly mode: Mode;
  })[];
};

type Holder = Readonly<Record<'token' | 'heldMinMs' | 'heldMaxMs', bigint>> & {
  readonly clientName: string;
  readonly identity: string;
  readonly permits: number;
  readonly metadata: Uint8Array;
};

export type Lock = ReturnType<typeof presentLock>;

/** Keeps a page of 200 locks below a few MB. */
export const holdersShownMax = 100;
export const waitersShownMax = 10;

const minuteMs = 60_000;
/** A node knows the start of a hold to within a minute, or a little more if it had no leader. */
const exactWithinMs = 2 * minuteMs;

export function presentLock(lock: LockState, readAtMs: number) {
  const { key, mode, holderCount, waiterCount } = lock;
  const holders = lock.holders
    .slice(0, holdersShownMax)
    .map((holder) => presentHolder(holder, mode, readAtMs));
  return {
    key,
    mode,
    summary: mode === 'exclusive' ? (holders[0]?.summary ?? 'free') : describeUsage(lock),
    permitsMax: mode === 'semaphore' ? lock.limit : null,
    holderCount,
    holders,
    waiterCount,
    waiters: lock.waiters.slice(0, waitersShownMax).map((waiter) => ({
      clientName: waiter.clientName,
      identity: waiter.identity || null,
      mode: waiter.mode,
      permits: waiter.mode === 'semaphore' ? waiter.permits : null,
    })),
  };
}

/** Such as `web-7 (shop/web)`. Only the identity is verified. */
export function formatClient({
  clientName,
  identity,
}: Pick<Holder, 'clientName' | 'identity'>): string {
  return `${clientName || 'unnamed client'}${identity ? ` (${shortenUserName(identity)})` : ''}`;
}

function presentHolder(holder: Holder, mode: Mode, readAtMs: number) {
  const { clientName, permits, token } = holder;
  const [minMs, maxMs] = [Number(holder.heldMinMs), Number(holder.heldMaxMs)];
  const sinceIsExact = maxMs > 0 && maxMs - minMs <= exactWithinMs;
  const heldFor = sinceIsExact ? formatExactAge(minMs, maxMs) : formatMinimumAge(minMs);
  const name = `${formatClient(holder)} #${token}`;
  return {
    clientName,
    identity: holder.identity || null,
    token: Number(token),
    permits: mode === 'semaphore' ? permits : null,
    since: heldFor === null ? null : new Date(readAtMs - minMs).toISOString(),
    sinceIsExact,
    heldFor,
    summary: heldFor === null ? name : `${name}, ${heldFor}`,
  };
}

/** In whole minutes, because the age isn't known to the second. */
function formatExactAge(minMs: number, maxMs: number): string {
  if (minMs < minuteMs) return `less than ${Math.ceil(maxMs / minuteMs)} min`;
  return minMs < 2 * minuteMs ? '1 min' : formatAge(minMs);
}

function formatMinimumAge(minMs: number): string | null {
  return minMs < 1_000 ? null : `at least ${formatAge(minMs)}`;
}

function describeUsage({ holders, holderCount, limit, mode }: LockState): string {
  if (mode === 'shared') return `shared by ${formatNumber(holderCount)}`;
  // The lock manager omits holders beyond 1,000. Each of them has at least one permit.
  const omitted = holderCount - holders.length;
  const used = holders.reduce((sum, { permits }) => sum + permits, omitted);
  const bound = omitted > 0 && used < limit ? 'at least ' : '';
  return `${bound}${formatNumber(used)} of ${formatCount(limit, 'permit')}`;
}
