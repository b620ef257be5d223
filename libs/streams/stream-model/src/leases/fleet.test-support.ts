/** Views for tests: creates random views, and applies plans to views. */
import type { Random } from '@windlass/base';
import type { LeasePlan, LeaseView, PlanPolicy, PlanView, WorkerView } from './types.ts';
import { parseOrdinal } from './workers.ts';

export const coverage: PlanPolicy = { mode: 'coverage', leasesPerWorkerMax: 80, hotShards: null };
export const strict: PlanPolicy = { ...coverage, mode: 'strict' };

export function worker(name: string): WorkerView {
  return { workerId: name, ordinal: parseOrdinal(name), isAble: true };
}

export function pods(count: number): readonly WorkerView[] {
  return Array.from({ length: count }, (_, index) => worker(`kds-${index}`));
}

export function lease(number: number, fields: Partial<LeaseView> = {}): LeaseView {
  const leaseKey = `shardId-${String(number).padStart(12, '0')}`;
  const empty = { owner: null, expired: false, nextOwner: null };
  const idle = { throughputKBps: null, isSwappable: true, settledOwner: null };
  return { leaseKey, ...empty, ...idle, ...fields };
}

/** `owned(10, 'kds-0')`: ten leases of kds-0. The first one has the number `first`. */
export function owned(count: number, owner: string | null, first = 0): readonly LeaseView[] {
  return Array.from({ length: count }, (_, index) => lease(first + index, { owner }));
}

/** The view after all moves were made, and all leases above a strict maximum were released. */
export function applyPlan(view: PlanView, plan: LeasePlan): PlanView {
  const moves = new Map(plan.moves.map((move) => [move.leaseKey, move.to]));
  const released = new Set(
    plan.unassigned.filter(({ reason }) => reason === 'over-maximum').map((each) => each.leaseKey),
  );
  const leases = view.leases.map((each) => {
    const to = moves.get(each.leaseKey);
    if (to !== undefined) return { ...each, owner: to, expired: false, nextOwner: null };
    return released.has(each.leaseKey) ? { ...each, owner: null } : each;
  });
  return { ...view, leases };
}

export function countLeases(view: PlanView): ReadonlyMap<string, number> {
  const counts = new Map<string, number>(view.workers.map(({ workerId }) => [workerId, 0]));
  for (const { owner, nextOwner } of view.leases) {
    const holder = nextOwner ?? owner;
    if (holder !== null) counts.set(holder, (counts.get(holder) ?? 0) + 1);
  }
  return counts;
}

/** Live workers with any ordinals, and leases: owned, unowned, and expired ones of dead workers. */
export function randomView(random: Random): PlanView {
  const workers = pods(random.integer(1, 8)).filter(() => random.chance(0.85));
  const replicas = random.integer(0, 8);
  const owners = workers.map(({ workerId }) => workerId);
  const handover = random.chance(0.3);
  const leases = Array.from({ length: random.integer(0, 60) }, (_, number) => {
    const throughputKBps = random.chance(0.9) ? random.integer(0, 1_000) : null;
    if (owners.length === 0 || random.chance(0.15)) return lease(number, { throughputKBps });
    if (random.chance(0.1)) {
      return lease(number, { owner: 'gone-7', expired: true, throughputKBps });
    }
    // Uneven on purpose: the first workers have more.
    const owner = random.pick(owners.slice(0, random.integer(1, owners.length)));
    const others = owners.filter((other) => other !== owner);
    const moving = handover && others.length > 0 && random.chance(0.1);
    const nextOwner = moving ? random.pick(others) : null;
    return lease(number, { owner, nextOwner, throughputKBps });
  });
  return { leases, workers, replicas };
}
