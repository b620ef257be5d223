import { describe, expect, it } from 'vitest';
import { type ClusterView, isConclusive, type NodeStatus, toClusterView } from './cluster-view.ts';
import { describeLongestContended } from './contention.ts';
import { type LockState, presentLock } from './lock-view.ts';
import { presentCluster, reportLocks, updateHistory } from './problems.ts';

const minuteMs = 60_000;
const nodes = ['lockmgr-0', 'lockmgr-1', 'lockmgr-2'];
const regions = ['east/lockmgr-0', 'eu/lockmgr-0', 'west/lockmgr-0'];

/** @param progress for each member, its match index, whether it responds, and its Kubernetes node */
function status(
  names: readonly string[],
  own: number,
  fields: Partial<NodeStatus>,
  progress: readonly (readonly [number, boolean?, string?])[] = [],
): NodeStatus {
  const members = names.map((name, index) => {
    const [match = 0, active, kubernetesNode = ''] = progress[index] ?? [];
    const id = BigInt(index + 1);
    return { id, name, isVoter: true, matchIndex: BigInt(match), active, kubernetesNode };
  });
  const node = {
    memberId: BigInt(own + 1),
    name: names[own] ?? '',
    region: 'east',
    role: '',
    caughtUp: true,
    enforcesTenants: true,
    tenants: [],
    sharedKubernetesNodes: [],
    allowsSharedKubernetesNode: false,
  };
  const raft = { leaderId: 0n, term: 2n, commitIndex: 9_000n, lastIndex: 9_000n, suspended: false };
  return { ...node, ...raft, lockCount: 0n, waiterCount: 0n, regions: [], members, ...fields };
}

const asLeader = { role: 'leader', leaderId: 2n };
const asFollower = { role: 'follower', leaderId: 2n };
const isolated = { role: 'pre-candidate' };
const current = [9_000, true] as const;
const withThird = (third: readonly [number, boolean]) =>
  status(nodes, 1, asLeader, [current, current, third]);

/** The texts after the API has seen this state for 14 minutes, since its start. */
function render(view: ClusterView) {
  const history = updateHistory(updateHistory(null, view, 0), view, 14 * minuteMs);
  const members = view.scope === 'GLOBAL' ? view.regions : view.nodes;
  return [
    view.summary,
    ...members.map(({ name, summary }) => `${name}: ${summary}`),
    ...presentCluster(view, history).problems.map(
      ({ severity, name, title, next }) => `${severity} ${name}: ${title} ${next.at(-1)?.path}`,
    ),
  ];
}

describe('the cluster', () => {
  it.each([
    [true, true, true],
    [true, false, false],
    [false, true, false],
  ])('with a follower that enforces tenants (%s), and a leader (%s): %s', (own, its, expected) => {
    const leader = status(nodes, 1, { ...asLeader, enforcesTenants: its });
    const follower = status(nodes, 0, { ...asFollower, enforcesTenants: own, leader });
    expect(toClusterView('REGIONAL', [follower]).enforcesTenants).toBe(expected);
  });

  it('is unavailable while its leader cannot reach a quorum', () => {
    const partitioned = status(nodes, 1, asLeader, [[0, false], current, [0, false]]);
    expect(toClusterView('REGIONAL', [partitioned]).state).toBe('no-leader');
  });

  it('reports the nodes that are members of only one group', () => {
    const read = (scope: 'REGIONAL' | 'GLOBAL', names: readonly string[]) => {
      const view = toClusterView(scope, [status(names, 1, asLeader)]);
      return { ...presentCluster(view, updateHistory(null, view, 0)), problems: [] };
    };
    const global = ['east/lockmgr-0', 'east/lockmgr-1', 'east/lockmgr-3', 'west/lockmgr-2'];
    expect(reportLocks(read('REGIONAL', nodes), read('GLOBAL', global)).problems).toMatchObject([
      { name: 'lockmgr-2', state: 'node-half-joined', scope: 'GLOBAL' },
      { name: 'lockmgr-3', state: 'node-half-joined', scope: 'REGIONAL' },
    ]);
  });

  it('shows a dead node in its tile', () => {
    const view = toClusterView('REGIONAL', [withThird([0, false])]);
    const { tile } = reportLocks(presentCluster(view, updateHistory(null, view, 0)), null);
    expect(tile).toMatchObject({
      value: 2,
      label: 'of 3 nodes up',
      alert: 'lockmgr-2 unreachable',
    });
    expect(tile?.segments.map(({ tone }) => tone)).toEqual(['healthy', 'healthy', 'critical']);
  });

  it("shows the leader's view, even if the API only reaches a follower", () => {
    const follower = status(nodes, 0, { ...asFollower, leader: withThird([4_789, true]) });
    expect(isConclusive('REGIONAL', follower)).toBe(true);
    expect(render(toClusterView('REGIONAL', [follower]))).toEqual([
      '3 of 3 nodes are up. The cluster can tolerate 1 failure.',
      'lockmgr-1: leader',
      'lockmgr-0: up to date',
      'lockmgr-2: 4,211 entries behind',
      'warning lockmgr-2: Lock node has been lagging for at least 14 min (4,211 entries behind) /runbooks/lock-node-lost',
    ]);
  });

  it('shows no lag for a node without data, because a log does not start at 0', () => {
    const empty = status(nodes, 2, { ...asFollower, lastIndex: 0n, leader: withThird([0, true]) });
    expect(render(toClusterView('REGIONAL', [empty]))).toContain('lockmgr-2: catching up');
  });

  it("doesn't count a node that runs, but has never caught up, and says so", () => {
    const restarted = status(nodes, 2, { ...isolated, caughtUp: false });
    expect(render(toClusterView('REGIONAL', [withThird([0, false]), restarted]))).toEqual([
      '2 of 3 nodes are up. One more failure would lose the quorum.',
      'lockmgr-1: leader',
      'lockmgr-0: up to date',
      'lockmgr-2: not caught up since it started',
      'warning lockmgr-2: Lock node has not caught up since it started /runbooks/lock-node-lost',
    ]);
  });

  it('remembers when it last saw each node, also without a leader', () => {
    const degraded = toClusterView('REGIONAL', [withThird([9_000, false])]);
    const down = toClusterView('REGIONAL', [status(nodes, 0, isolated)]);
    const history = updateHistory(updateHistory(null, degraded, 1_000), down, 2_000);
    const { nodes: shown } = presentCluster(down, updateHistory(history, down, 3_000));
    const seenMs = shown.map(({ lastSeenAt }) => lastSeenAt && Date.parse(lastSeenAt));
    expect(seenMs).toEqual([3_000, 1_000, null]);
  });

  it('reports a lost quorum as one problem', () => {
    expect(render(toClusterView('REGIONAL', [status(nodes, 0, isolated)]))).toEqual([
      '1 of 3 nodes is up, but a quorum needs 2.',
      'lockmgr-0: waiting for a leader',
      'lockmgr-1: unreachable',
      'lockmgr-2: unreachable',
      'critical REGIONAL locks: Unavailable for at least 14 min /runbooks/lock-quorum-lost',
    ]);
  });

  it.each([
    ['a b c', 1],
    ['a b c d e', 2],
    ['a a b b c', 1],
    ['a b c d d', 1],
    ['a a a b b c c', 1],
  ])('with nodes on %s, tolerates %d failures', (placement, mayFail) => {
    const progress = placement.split(' ').map((on) => [...current, on] as const);
    const names = progress.map((_, index) => `lockmgr-${index}`);
    expect(toClusterView('REGIONAL', [status(names, 1, asLeader, progress)]).mayFail).toBe(mayFail);
  });

  it.each([
    ['REGIONAL', nodes, 'nodes', 'b runs lockmgr-1, lockmgr-2'],
    ['GLOBAL', regions, 'regions', 'b runs eu/lockmgr-0, west/lockmgr-0'],
  ] as const)('warns if one Kubernetes node can stop %s locks', (scope, names, noun, cause) => {
    const present = (allowsSharedKubernetesNode: boolean) => {
      const up = ['east', 'eu', 'west'].map((id) => ({ id, available: true }));
      const shared = { sharedKubernetesNodes: ['b'], allowsSharedKubernetesNode, regions: up };
      const progress = ['a', 'b', 'b'].map((on) => [...current, on] as const);
      const view = toClusterView(scope, [status(names, 1, { ...asLeader, ...shared }, progress)]);
      return presentCluster(view, updateHistory(null, view, 0));
    };
    const summary = `3 of 3 ${noun} are up. A failure of the Kubernetes node b would lose the quorum.`;
    const problems = [{ severity: 'warning', causes: [cause] }];
    expect(present(false)).toMatchObject({ mayFail: 0, summary, problems });
    expect(present(true)).toMatchObject({ mayFail: 0, summary, problems: [] });
  });

  it('reports a lost region', () => {
    const states = ['east', 'eu', 'west'].map((id) => ({ id, available: id !== 'eu' }));
    const leader = status(regions, 0, { ...asLeader, leaderId: 1n, regions: states });
    expect(render(toClusterView('GLOBAL', [leader]))).toEqual([
      '2 of 3 regions are up. One more failure would lose the quorum.',
      'east: available',
      'eu: unreachable',
      'west: available',
      'warning eu: Lock nodes in this region have not responded for at least 14 min /runbooks/region-lost',
    ]);
  });

  it.each([
    [status(regions, 0, isolated), /2 of 3 regions must .*critical GLOBAL.*region-lost$/],
    [status(regions, 0, { role: 'leader', suspended: true }), /critical GLOBAL.*two-groups$/],
    [status([], 0, { role: 'forming', name: 'east/lockmgr-0' }), /not formed a cluster.*critical/],
    [withThird(current), /^GLOBAL locks are disabled.*regions\.$/],
  ])('explains why GLOBAL locks are unavailable (%#)', (response, expected) => {
    expect(render(toClusterView('GLOBAL', [response])).join(' ')).toMatch(expected);
  });

  it('knows the exact start of a problem if the API has seen it begin', () => {
    const healthy = toClusterView('REGIONAL', [withThird(current)]);
    const lost = toClusterView('REGIONAL', [withThird([8_000, false])]);
    const before = updateHistory(updateHistory(null, lost, 0), healthy, 10_000);
    const history = updateHistory(updateHistory(before, lost, 20_000), lost, 50_000);
    expect(presentCluster(healthy, before).problems).toEqual([]);
    expect(presentCluster(lost, history).problems).toMatchObject([
      { since: '1970-01-01T00:00:20.000Z', title: 'Lock node has not responded for 30 s' },
    ]);
  });
});

describe('a lock', () => {
  const holder = (minMinutes: number, maxMinutes = 0) => ({
    clientName: 'billing-7',
    identity: '',
    token: 8841n,
    permits: 1,
    metadata: new Uint8Array(),
    heldMinMs: BigInt(minMinutes * minuteMs),
    heldMaxMs: BigInt(maxMinutes * minuteMs),
  });
  const lock = (holders: LockState['holders'], fields: Partial<LockState> = {}): LockState => {
    const counts = { limit: 0, holderCount: 1, waiterCount: 5 };
    return { key: 'job', mode: 'exclusive', ...counts, holders, waiters: [], ...fields };
  };

  it('is reported if it is the longest contended in either scope, elections aside', () => {
    const election = lock([{ ...holder(90), metadata: Uint8Array.of(1) }]);
    expect(
      describeLongestContended([
        { scope: 'REGIONAL', lock: lock([holder(1)]) },
        { scope: 'GLOBAL', lock: lock([holder(20)]) },
        { scope: 'REGIONAL', lock: election },
      ]),
    ).toBe('longest contended: GLOBAL job (billing-7 #8841, at least 20 min), 5 clients waiting');
  });

  it.each([
    [252, 253, 'billing-7 #8841, 4 h 12 min'],
    [240, 0, 'billing-7 #8841, at least 4 h'],
    [240, 300, 'billing-7 #8841, at least 4 h'],
    [0, 0.5, 'billing-7 #8841, less than 1 min'],
    [0, 0, 'billing-7 #8841'],
  ])('that is held for %d to %d minutes is "%s"', (min, max, summary) => {
    expect(presentLock(lock([holder(min, max)]), 0).summary).toBe(summary);
  });

  it.each([
    [2, '5 of 5 permits', 5],
    [3, 'at least 6 of 9 permits', 9],
  ])('with %d holders of permits is "%s"', (holderCount, summary, limit) => {
    const holders = [2, 3].map((permits) => ({ ...holder(0), permits }));
    const semaphore = lock(holders, { mode: 'semaphore', limit, holderCount });
    expect(presentLock(semaphore, 0).summary).toBe(summary);
  });
});
