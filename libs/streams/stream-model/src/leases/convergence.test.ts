/**
 * Workers make plans from views of different age. Each one sees a change some steps after it happened (a
 * worker starts, dies or is about to be removed, or a lease moves), and only carries out its own moves.
 * They must agree in the end, and no lease may move twice.
 */
import { assert, type Random, required, seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { countLeases, coverage, owned, pods, worker } from './fleet.test-support.ts';
import { planLeases } from './plan.ts';
import type { LeaseView, PlanView, WorkerView } from './types.ts';

const roundsPerChange = 150;
const lagStepsMax = 6;

type Change = {
  readonly name: string;
  readonly before: (random: Random) => PlanView;
  readonly after: (view: PlanView, random: Random) => PlanView;
};

const changes: readonly Change[] = [
  {
    name: 'a worker joins',
    before: (random) => balanced(random, random.integer(1, 5)),
    after: (view) => ({ ...view, workers: pods(view.workers.length + 1) }),
  },
  {
    name: 'a worker dies and its leases expire',
    before: (random) => balanced(random, random.integer(2, 6)),
    after: (view, random) => {
      const dead = random.pick(view.workers).workerId;
      const leases = view.leases.map((each) => (each.owner === dead ? expire(each) : each));
      return { ...view, leases, workers: view.workers.filter((each) => each.workerId !== dead) };
    },
  },
  {
    name: 'a worker is scaled down',
    before: (random) => balanced(random, random.integer(2, 6)),
    after: (view) => ({ ...view, replicas: view.replicas - 1 }),
  },
  {
    name: 'a shard was split: children to be read, their parent finished',
    before: (random) => balanced(random, random.integer(1, 5)),
    after: (view) => ({ ...view, leases: [...view.leases.slice(1), ...owned(2, null, 500)] }),
  },
];

describe.each(changes)('workers with stale views when $name', ({ before, after }) => {
  it('reach the same result, and no lease moves twice', () => {
    let settled = 0;
    for (let seed = 0; seed < roundsPerChange; seed += 1) {
      const random = seededRandom(seed);
      const start = before(random);
      const { end, movesByLease } = settle(start, after(start, random), random);
      const most = Math.max(0, ...movesByLease.values());
      assert(most <= 1, `seed ${seed}: a lease was moved ${most} times`);
      const staying = end.workers.filter(({ ordinal }) => (ordinal ?? 0) < end.replicas);
      const counts = staying.map(({ workerId }) => countLeases(end).get(workerId) ?? 0);
      const context = `seed ${seed}: ${counts.join(' ')}`;
      assert(Math.max(...counts) - Math.min(...counts) <= 1, context);
      const read = counts.reduce((sum, count) => sum + count, 0);
      assert(read === end.leases.length, context);
      settled += 1;
    }
    expect(settled).toBe(roundsPerChange);
  });
});

/** Runs steps until the plan for the newest state has no more moves. */
function settle(before: PlanView, changed: PlanView, random: Random) {
  // Each worker sees the state of some steps ago. It can skip states, but never goes back.
  const history = [before, changed];
  const seen = new Map(changed.workers.map(({ workerId }) => [workerId, 0]));
  const movesByLease = new Map<string, number>();
  for (let step = 0; step < 2_000; step += 1) {
    const now = required(history.at(-1), 'state');
    if (planLeases(now, coverage).moves.length === 0) return { end: now, movesByLease };
    const actor = random.pick(now.workers).workerId;
    const oldest = Math.max(seen.get(actor) ?? 0, history.length - 1 - lagStepsMax);
    const at = random.integer(oldest, history.length - 1);
    seen.set(actor, at);
    const view = buildView(required(history[at], 'state'), actor, changed.workers);
    const due = planLeases(view, coverage).moves.filter(({ reason, from, to }) =>
      reason === 'unowned' || reason === 'expired' ? to === actor : from === actor,
    );
    const move = due.length === 0 ? null : random.pick(due);
    const next = move === null ? now : written(now, move.leaseKey, move.from, move.to);
    if (move !== null && next !== now) {
      movesByLease.set(move.leaseKey, (movesByLease.get(move.leaseKey) ?? 0) + 1);
      history.push(next);
    }
  }
  throw new Error('not settled');
}

/** A worker always sees itself. */
function buildView(state: PlanView, actor: string, workers: readonly WorkerView[]): PlanView {
  const itself = required(
    workers.find(({ workerId }) => workerId === actor),
    actor,
  );
  const others = state.workers.filter(({ workerId }) => workerId !== actor);
  return { ...state, workers: [...others, itself] };
}

/** The conditional write: rejected if the owner has changed since it was read. */
function written(state: PlanView, leaseKey: string, from: string | null, to: string): PlanView {
  const current = required(
    state.leases.find((each) => each.leaseKey === leaseKey),
    leaseKey,
  );
  if (current.owner !== from) return state;
  const leases = state.leases.map((each) =>
    each === current ? { ...each, owner: to, expired: false } : each,
  );
  return { ...state, leases };
}

function balanced(random: Random, workerCount: number): PlanView {
  const replicas = workerCount + 1;
  const workers = pods(workerCount);
  const view = { leases: owned(random.integer(1, 60), null), workers, replicas };
  const { moves } = planLeases(view, coverage);
  const owners = new Map(moves.map((move) => [move.leaseKey, move.to]));
  const leases = view.leases.map((each) => ({ ...each, owner: owners.get(each.leaseKey) ?? null }));
  return { leases, workers, replicas: random.chance(0.5) ? replicas : workerCount };
}

function expire(lease: LeaseView): LeaseView {
  return { ...lease, expired: true };
}

describe('a new worker that one worker notices a second earlier', () => {
  it('gets leases from that worker, while the others move none among themselves', () => {
    const workers = pods(3);
    const newcomer = worker('kds-3');
    const leases = ['kds-0', 'kds-1', 'kds-2'].flatMap((owner, index) =>
      owned(10, owner, index * 10),
    );
    const early = { leases, workers: [...workers, newcomer], replicas: 4 };
    const given = planLeases(early, coverage).moves.filter(({ from }) => from === 'kds-0');
    expect(given.map(({ to }) => to)).toEqual(['kds-3', 'kds-3']);
    const owners = new Map(given.map(({ leaseKey, to }) => [leaseKey, to]));
    const after = leases.map((each) => ({
      ...each,
      owner: owners.get(each.leaseKey) ?? each.owner,
    }));
    const late = { leases: after, workers, replicas: 4 };
    expect(planLeases(late, coverage).moves).toEqual([]);
  });
});
