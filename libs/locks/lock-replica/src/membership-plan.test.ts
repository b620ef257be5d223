import type { ProgressView } from '@windlass/raft';
import { describe, expect, it } from 'vitest';
import { TestCluster } from './cluster.test-support.ts';
import { isNeeded, planMembership, withReplacedLearners } from './membership-plan.ts';

function member(id: number, name: string) {
  return { id, name, address: `${name}:9090` };
}

function progress(id: number, match: number, recentlyActive = true): ProgressView {
  return { id, match, next: match + 1, state: 'replicate', recentlyActive };
}

const joined = {
  voters: [1, 2, 3],
  outgoing: [],
  learners: [4],
  members: [member(1, 'a'), member(2, 'b'), member(3, 'c'), member(4, 'c')],
};

function plan(configuration: typeof joined, view: ProgressView | null) {
  return planMembership({ configuration, lastIndex: 1_000, progress: view === null ? [] : [view] });
}

describe('a learner', () => {
  it('replaces the voter with the same name when it has caught up', () => {
    expect(plan(joined, progress(4, 950))).toEqual([
      { kind: 'promote', id: 4 },
      { kind: 'remove', id: 3 },
    ]);
  });

  it('becomes an additional voter if its name is new', () => {
    const members = [...joined.members.slice(0, 3), member(4, 'd')];
    expect(plan({ ...joined, members }, progress(4, 1_000))).toEqual([{ kind: 'promote', id: 4 }]);
  });

  it('waits while it lags, is unreachable, or a change is in progress', () => {
    expect(plan(joined, progress(4, 800))).toEqual([]);
    expect(plan(joined, progress(4, 1_000, false))).toEqual([]);
    expect(plan(joined, null)).toEqual([]);
    const joint = { ...joined, outgoing: [1, 2] };
    expect(planMembership({ configuration: joint, lastIndex: 1, progress: [] })).toEqual([]);
  });
});

describe('a membership change', () => {
  it('waits for the previous change to finish', () => {
    const cluster = new TestCluster([1, 2, 3]);
    const leader = cluster.leader();
    for (const node of cluster.nodes.values()) node.isCut = true;
    cluster.call(leader, { kind: 'add-member', member: member(4, 'd'), machineVersionMax: 1 });
    const { response } = cluster.call(leader, { kind: 'remove-member', id: 4 });
    const message = 'another membership change is in progress; retry later';
    expect(response()).toEqual({ kind: 'retry-later', message });
  });
});

describe('the removal of a node', () => {
  it('is rejected by the leader while the cluster needs it', () => {
    const ids = [1, 2, 3];
    const cluster = new TestCluster(ids);
    const leader = cluster.leader();
    const [down, needed] = ids.filter((id) => cluster.nodes.get(id) !== leader);
    const remove = (id = 0) => cluster.call(leader, { kind: 'remove-member', id }).response();
    for (const [id, node] of cluster.nodes) node.isCut = id === down;
    cluster.pass(500);
    expect(remove(needed)).toMatchObject({ kind: 'retry-later' });
    expect(leader.replica.raft.status().configuration.voters).toEqual(ids);
    expect(remove(down)).toMatchObject({ kind: 'members' });
    expect(remove(needed)).toMatchObject({ kind: 'members' });
  });

  /** `down` lists the unreachable nodes. */
  const needs = (names: readonly string[], removed: number, ...down: readonly number[]) => {
    const voters = names.map((_, at) => at + 1);
    const members = names.map((name, at) => member(at + 1, name));
    const views = voters.map((id) => progress(id, 1_000, !down.includes(id)));
    const configuration = { voters, outgoing: [], learners: [], members };
    return isNeeded(removed, { configuration, progress: views });
  };
  const five = ['a', 'b', 'c', 'd', 'e'];

  it('must leave a quorum of reachable nodes', () => {
    expect(needs(five, 5)).toBe(false);
    expect(needs(five, 5, 1)).toBe(false);
    expect(needs(five, 5, 1, 2)).toBe(true);
    expect(needs(['a', 'b', 'c'], 1, 2)).toBe(true);
    expect(needs(['a', 'b', 'c'], 1)).toBe(false);
  });

  it('is always possible for an unreachable node', () => {
    expect(needs(five, 1, 1, 2)).toBe(false);
    expect(needs(['a', 'b', 'c'], 2, 2)).toBe(false);
  });

  it('must leave a majority of the regions', () => {
    const regions = ['eu/0', 'us/0', 'asia/0', 'asia/1'];
    expect(needs(regions, 2, 1)).toBe(true);
    expect(needs(regions, 3, 1)).toBe(false);
    expect(needs(regions, 1, 1)).toBe(false);
  });

  it('is always possible for a learner', () => {
    const views = [1, 2, 3, 4].map((id) => progress(id, 1_000, id !== 3));
    expect(isNeeded(4, { configuration: joined, progress: views })).toBe(false);
  });

  it("doesn't count on nodes that a new leader hasn't heard from yet", () => {
    const views = [progress(1, 1_000), progress(2, 1_000), progress(3, 0)];
    expect(isNeeded(2, { configuration: joined, progress: views })).toBe(true);
  });
});

describe('a node that joins with a new ID', () => {
  const add = { kind: 'add-learner', member: member(5, 'c') } as const;

  it('replaces a learner with the same name, but not yet a voter', () => {
    expect(withReplacedLearners([add], joined)).toEqual([add, { kind: 'remove', id: 4 }]);
  });

  it("doesn't replace others, or itself", () => {
    const other = { ...joined, members: [...joined.members.slice(0, 3), member(4, 'd')] };
    expect(withReplacedLearners([add], other)).toEqual([add]);
    const again = { kind: 'add-learner', member: member(4, 'c') } as const;
    expect(withReplacedLearners([again], joined)).toEqual([again]);
  });
});
