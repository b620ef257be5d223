/**
 * Balances the load, once the numbers of leases are balanced. The busiest worker swaps a hot shard
 * for a cold shard of the least busy worker, so the numbers stay the same. There is only one swap
 * at a time, so that the next plan is based on its result.
 *
 * Each of the two workers carries out one half of the swap, and their views can differ a little. If only one
 * half happens, a worker has one lease too many. It then gives back the lease that balances the load best.
 */
import type { HotShardPolicy, LeaseView, Move } from './types.ts';
import type { Slot } from './workers.ts';

/**
 * 20 %, because the average throughput varies by less under an even load. 100 KB/s is a tenth of what a shard
 * can take: for a smaller gain, it isn't worth interrupting two shards for a moment.
 */
export const hotShardPolicy: HotShardPolicy = { hysteresisRatio: 0.2, gainKBpsMin: 100 };

type Load = {
  readonly workerId: string;
  readonly leases: readonly LeaseView[];
  readonly totalKBps: number;
};

/** Returns two moves, or none. */
export function planSwap(slots: readonly Slot[], policy: HotShardPolicy): readonly Move[] {
  const loads = slots
    .filter(({ worker }) => !worker.isSurplus)
    .map(({ worker, movable }) => computeLoad(worker.workerId, movable))
    .toSorted(byLoad);
  const [busiest, idlest] = [loads[0], loads.at(-1)];
  if (busiest === undefined || idlest === undefined || loads.length === 1) return [];
  const meanKBps = loads.reduce((total, { totalKBps }) => total + totalKBps, 0) / loads.length;
  const gainMin = Math.max(policy.hysteresisRatio * meanKBps, policy.gainKBpsMin);
  const pair = findBestPair(busiest, idlest, gainMin);
  if (pair === null) return [];
  const [from, to] = [busiest.workerId, idlest.workerId];
  return [
    { leaseKey: pair.hot.leaseKey, from, to, reason: 'hot' },
    { leaseKey: pair.cool.leaseKey, from: to, to: from, reason: 'hot' },
  ];
}

/** The load of each worker before the current swap, in KB/s. */
export function computeSettledLoads(leases: readonly LeaseView[]): ReadonlyMap<string, number> {
  const loads = new Map<string, number>();
  for (const lease of leases) {
    const owner = lease.settledOwner;
    if (owner !== null) loads.set(owner, (loads.get(owner) ?? 0) + getThroughput(lease));
  }
  return loads;
}

/** Picks the leases that a worker returns in exchange for those it received in a half-done swap. */
export function pickLeasesToReturn(
  workerId: string,
  leases: readonly LeaseView[],
  settled: ReadonlyMap<string, number>,
): readonly LeaseView[] {
  const isOld = ({ settledOwner }: LeaseView) => settledOwner === workerId;
  const own = new Set(leases.filter((lease) => isOld(lease) && lease.isSwappable));
  const returned: LeaseView[] = [];
  for (const arrival of leases) {
    const { settledOwner } = arrival;
    if (settledOwner === null || settledOwner === workerId) continue;
    const difference = (settled.get(settledOwner) ?? 0) - (settled.get(workerId) ?? 0);
    const getImbalance = (lease: LeaseView) => computeImbalance(difference, arrival, lease);
    const [first, ...others] = own;
    if (first === undefined) break;
    const closest = others.reduce(
      (best, lease) => (getImbalance(lease) < getImbalance(best) ? lease : best),
      first,
    );
    returned.push(closest);
    own.delete(closest);
  }
  return returned;
}

type Pair = { readonly hot: LeaseView; readonly cool: LeaseView };

/** The swap that balances the two loads best; null if no swap gains more than `gainMin`. */
function findBestPair(busiest: Load, idlest: Load, gainMin: number): Pair | null {
  const difference = busiest.totalKBps - idlest.totalKBps;
  let best: Pair | null = null;
  let bestGain = gainMin;
  for (const hot of busiest.leases.filter(({ isSwappable }) => isSwappable)) {
    for (const cool of idlest.leases.filter(({ isSwappable }) => isSwappable)) {
      const gain = difference - computeImbalance(difference, hot, cool);
      if (gain > bestGain) [best, bestGain] = [{ hot, cool }, gain];
    }
  }
  return best;
}

/** The difference between the loads of two workers after they have swapped these leases. */
function computeImbalance(difference: number, one: LeaseView, other: LeaseView): number {
  return Math.abs(difference - 2 * (getThroughput(one) - getThroughput(other)));
}

function byLoad(left: Load, right: Load): number {
  return right.totalKBps - left.totalKBps || (left.workerId < right.workerId ? -1 : 1);
}

function computeLoad(workerId: string, leases: readonly LeaseView[]): Load {
  const totalKBps = leases.reduce((total, lease) => total + getThroughput(lease), 0);
  return { workerId, leases, totalKBps };
}

function getThroughput(lease: LeaseView): number {
  return lease.throughputKBps ?? 0;
}
