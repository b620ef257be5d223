/** Properties that must hold for every view, tested with thousands of random ones. */
import { assert, type Random, required, seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { applyPlan, countLeases, coverage, randomView, strict } from './fleet.test-support.ts';
import { planLeases } from './plan.ts';
import type { LeasePlan, PlanPolicy, PlanView } from './types.ts';
import { listCandidates } from './workers.ts';

const viewsPerProperty = 1_000;

type Given = { readonly view: PlanView; readonly policy: PlanPolicy; readonly plan: LeasePlan };

/** Returns the number of views that passed the check. Throws an error with the seed of the first one that failed. */
function forViews(name: string, check: (given: Given, random: Random) => void): number {
  for (let seed = 0; seed < viewsPerProperty; seed += 1) {
    const random = seededRandom(`${name}/${seed}`);
    const view = randomView(random);
    const leasesPerWorkerMax = random.pick([4, 10, 80]);
    const policy = { ...random.pick([coverage, strict]), leasesPerWorkerMax };
    try {
      check({ view, policy, plan: planLeases(view, policy) }, random);
    } catch (error) {
      throw new Error(`${name}, seed ${seed}`, { cause: error });
    }
  }
  return viewsPerProperty;
}

const inEffect = (view: PlanView) =>
  listCandidates(view)
    .filter(({ isSurplus }) => !isSurplus)
    .map(({ workerId }) => workerId);

function same(actual: unknown, expected: unknown): void {
  const [one, other] = [JSON.stringify(actual), JSON.stringify(expected)];
  assert(one === other, `${one} instead of ${other}`);
}

describe('a plan', () => {
  it('uses max(1, min(replicas, live)) workers that will stay', () => {
    const views = forViews('in effect', ({ view }) => {
      const { replicas, workers } = view;
      const staying = workers.filter(({ ordinal }) => (ordinal ?? 0) < replicas);
      const from = staying.length > 0 ? staying.length : workers.length;
      same(inEffect(view).length, Math.min(from, Math.max(1, replicas)));
    });
    expect(views).toBe(viewsPerProperty);
  });

  it('loses nothing: each lease is read, moved once or unassigned with a reason', () => {
    const views = forViews('nothing lost', ({ view, plan }) => {
      const moved = plan.moves.map(({ leaseKey }) => leaseKey);
      const left = plan.unassigned.map(({ leaseKey }) => leaseKey);
      same(new Set([...moved, ...left]).size, moved.length + left.length);
      const live = new Set(view.workers.map(({ workerId }) => workerId));
      for (const { leaseKey, owner, expired } of view.leases) {
        const isRead = owner !== null && !expired && live.has(owner);
        if (!isRead && !moved.includes(leaseKey) && !left.includes(leaseKey)) {
          throw new Error(`${leaseKey} is forgotten`);
        }
      }
      for (const move of plan.moves) {
        same(live.has(move.to), true);
        same(
          required(
            view.leases.find((one) => one.leaseKey === move.leaseKey),
            '',
          ).owner,
          move.from,
        );
      }
    });
    expect(views).toBe(viewsPerProperty);
  });

  it('balances: afterwards the workers differ by at most one lease', () => {
    const views = forViews('balance', ({ view, policy, plan }) => {
      // A lease that is being handed over can't move again, so a worker may have to stay above its share.
      if (view.leases.some(({ nextOwner }) => nextOwner !== null)) return;
      const after = countLeases(applyPlan(view, plan));
      const counts = inEffect(view).map((id) => after.get(id) ?? 0);
      if (counts.length === 0) return;
      const [most, least] = [Math.max(...counts), Math.min(...counts)];
      same(most - least <= 1, true);
      const total = counts.reduce((sum, count) => sum + count, 0);
      const capacity = counts.length * policy.leasesPerWorkerMax;
      const isStrict = policy.mode === 'strict';
      same(total, isStrict ? Math.min(capacity, view.leases.length) : view.leases.length);
      if (isStrict) same(most <= policy.leasesPerWorkerMax, true);
    });
    expect(views).toBe(viewsPerProperty);
  });

  it('exceeds the maximum only with coverage, and only then raises the alert', () => {
    const views = forViews('capacity', ({ view, policy, plan }) => {
      const workers = inEffect(view).length;
      const isOver = view.leases.length > workers * policy.leasesPerWorkerMax;
      same(
        plan.alerts.some(({ kind }) => kind === 'over-capacity'),
        isOver,
      );
      same(
        plan.alerts.some(({ kind }) => kind === 'unread'),
        plan.unassigned.length > 0,
      );
      if (policy.mode === 'coverage' && workers > 0) same(plan.unassigned.length, 0);
    });
    expect(views).toBe(viewsPerProperty);
  });

  it('moves as few leases as possible', () => {
    const views = forViews('minimal', ({ view, policy, plan }) => {
      const workers = inEffect(view);
      if (workers.length === 0) return;
      const moved = plan.moves.filter(
        ({ reason }) => reason === 'balance' || reason === 'over-maximum',
      );
      const capacity = workers.length * policy.leasesPerWorkerMax;
      const count = Math.min(
        view.leases.length,
        policy.mode === 'strict' ? capacity : view.leases.length,
      );
      same(moved.length <= fewestSheds(view, workers, count), true);
      const scaledDown = plan.moves.filter(({ reason }) => reason === 'scale-down');
      for (const { from } of scaledDown) same(workers.includes(from ?? ''), false);
    });
    expect(views).toBe(viewsPerProperty);
  });

  it('moves nothing after it was carried out', () => {
    const views = forViews('idempotent', ({ view, policy, plan }) => {
      const again = planLeases(applyPlan(view, plan), policy);
      same(again.moves, []);
    });
    expect(views).toBe(viewsPerProperty);
  });

  it("doesn't depend on the order of the input, and doesn't change it", () => {
    const views = forViews('deterministic', ({ view, policy, plan }, random) => {
      const shuffle = <Item>(items: readonly Item[]) =>
        items
          .map((item) => ({ item, at: random.next() }))
          .toSorted((left, right) => left.at - right.at)
          .map(({ item }) => item);
      const before = JSON.stringify(view);
      const other = { ...view, leases: shuffle(view.leases), workers: shuffle(view.workers) };
      const again = planLeases(other, policy);
      same({ ...again, quotas: [...again.quotas] }, { ...plan, quotas: [...plan.quotas] });
      same(JSON.stringify(view), before);
    });
    expect(views).toBe(viewsPerProperty);
  });
});

/**
 * The minimum number of leases that must leave workers with more than their share. Some workers can have one
 * lease more than the others: this tries all ways to choose them.
 */
function fewestSheds(view: PlanView, workers: readonly string[], count: number): number {
  const held = new Map<string, number>();
  for (const { owner, nextOwner, expired } of view.leases) {
    const holder = nextOwner ?? owner;
    if (holder !== null && !expired) held.set(holder, (held.get(holder) ?? 0) + 1);
  }
  const level = Math.floor(count / workers.length);
  const more = count % workers.length;
  let fewest = Number.POSITIVE_INFINITY;
  for (let chosen = 0; chosen < 2 ** workers.length; chosen += 1) {
    const bits = workers.map((_, index) => (chosen >> index) & 1);
    if (bits.reduce((sum, bit) => sum + bit, 0) !== more) continue;
    const sheds = workers.map((id, index) =>
      Math.max(0, (held.get(id) ?? 0) - level - (bits[index] ?? 0)),
    );
    fewest = Math.min(
      fewest,
      sheds.reduce((sum, shed) => sum + shed, 0),
    );
  }
  return fewest;
}
