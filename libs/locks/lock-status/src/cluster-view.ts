/**
 * Combines the statuses of the nodes into one view of the cluster.
 *
 * The leader knows best which nodes are up, and how much of the log they have. Without a leader, a
 * node counts as up if it has responded to the API.
 */
import { compareText, formatCount, required } from '@windlass/base';

export type ScopeName = 'REGIONAL' | 'GLOBAL';

/** A node's `StatusResponse`. cluster.proto documents the fields. */
export type NodeStatus = Readonly<
  Record<'name' | 'region' | 'role', string> &
    Record<'memberId' | 'leaderId' | 'term' | 'commitIndex' | 'lastIndex', bigint> &
    Record<'lockCount' | 'waiterCount', bigint>
> & {
  readonly suspended: boolean;
  readonly caughtUp: boolean;
  readonly enforcesTenants: boolean;
  readonly tenants: readonly string[];
  readonly sharedKubernetesNodes: readonly string[];
  readonly allowsSharedKubernetesNode: boolean;
  readonly members: readonly Member[];
  readonly regions: readonly { readonly id: string; readonly available: boolean }[];
  readonly leader?: NodeStatus | undefined;
};

type Member = {
  readonly id: bigint;
  readonly name: string;
  readonly isVoter: boolean;
  readonly matchIndex: bigint;
  readonly active?: boolean | undefined;
  readonly kubernetesNode: string;
};

/** The API's schemas document the fields of these three types. */
export type LockNode = {
  readonly name: string;
  readonly state: 'leading' | 'following' | 'behind' | 'waiting' | 'lost' | 'unknown';
  readonly isVoter: boolean;
  readonly kubernetesNode: string | null;
  readonly logIndex: number | null;
  readonly entriesBehind: number | null;
  readonly summary: string;
};

type LockRegion = {
  readonly name: string;
  readonly state: 'available' | 'lost' | 'unknown';
  readonly summary: string;
};

export type ClusterView = {
  readonly scope: ScopeName;
  readonly region: string;
  readonly state: 'working' | 'no-leader' | 'stopped' | 'off';
  readonly summary: string;
  readonly enforcesTenants: boolean;
  readonly tenants: readonly string[];
  readonly leader: string | null;
  readonly mayFail: number;
  readonly sharedKubernetesNodes: readonly string[];
  readonly term: number;
  readonly commitIndex: number;
  readonly lockCount: number;
  readonly waiterCount: number;
  readonly nodes: readonly LockNode[];
  readonly regions: readonly LockRegion[];
};

/** Under load, this many entries are in flight. */
const upToDateEntriesMax = 100;
/** A few seconds of a busy cluster. If another node fails, locks wait until this one catches up. */
const farBehindEntriesMin = 1_000;

/** The summary of a node that runs, but doesn't count for the quorum. */
export const neverCaughtUp = 'not caught up since it started';

/** True if the statuses of the other nodes would add nothing, except why one of them is lost. */
export function isConclusive(scope: ScopeName, status: NodeStatus): boolean {
  if (isOff(scope, status) || status.suspended) return true;
  return (status.leader ?? status).members.some(({ active }) => active !== undefined);
}

/** @param statuses at least one */
export function toClusterView(scope: ScopeName, statuses: readonly NodeStatus[]): ClusterView {
  const { region, tenants: listed } = required(statuses[0], 'a status');
  // During a rollout, the nodes can disagree.
  const enforcesTenants = statuses.every(
    (each) => each.enforcesTenants && (each.leader ?? each).enforcesTenants,
  );
  const common = { scope, region, enforcesTenants, tenants: enforcesTenants ? listed : [] };
  const all = statuses
    .filter((status) => !isOff(scope, status))
    .flatMap((status) => (status.leader === undefined ? [status] : [status, status.leader]));
  const [best] = all.toSorted(compareFreshness);
  if (best === undefined) {
    const summary = 'GLOBAL locks are disabled, because the lock manager has no other regions.';
    const nothing = { leader: null, mayFail: 0, commitIndex: 0, lockCount: 0, waiterCount: 0 };
    return {
      ...common,
      state: 'off',
      summary,
      term: 0,
      ...nothing,
      sharedKubernetesNodes: [],
      nodes: [],
      regions: [],
    };
  }
  const isStopped = all.some(({ suspended }) => suspended);
  // A learner never starts an election, so it doesn't notice that its leader is gone.
  const isDeposed = best.role === 'learner' || (scope === 'REGIONAL' && lacksQuorum(best));
  const leaderId = isStopped || isDeposed ? 0n : best.leaderId;
  const state = getClusterState(isStopped, leaderId);
  const isLeader = ({ id }: Member) => Number(id === leaderId);
  const nodes = best.members
    .toSorted(
      (left, right) => isLeader(right) - isLeader(left) || compareText(left.name, right.name),
    )
    .map((member) => toLockNode(member, { scope, region, all, best, leaderId }));
  return {
    ...common,
    state,
    leader: best.members.find(isLeader)?.name ?? null,
    term: Number(best.term),
    commitIndex: Number(best.commitIndex),
    lockCount: Number(best.lockCount),
    waiterCount: Number(best.waiterCount),
    sharedKubernetesNodes: best.allowsSharedKubernetesNode ? [] : best.sharedKubernetesNodes,
    nodes,
    ...(scope === 'REGIONAL'
      ? describeNodeQuorum(state, nodes, best)
      : describeRegionQuorum(state, best)),
  };
}

/** @param leaderId 0 if there is no leader */
function getClusterState(isStopped: boolean, leaderId: bigint): ClusterView['state'] {
  if (isStopped) return 'stopped';
  return leaderId === 0n ? 'no-leader' : 'working';
}

/** Such a leader grants no locks, and is about to step down. */
function lacksQuorum({ members }: NodeStatus): boolean {
  const voters = members.filter(({ isVoter }) => isVoter);
  return voters.filter(({ active }) => active !== false).length < getQuorumSize(voters.length);
}

type VoterCount = { readonly up: number; readonly total: number };

export function countVoters(nodes: readonly LockNode[]): VoterCount {
  const voters = nodes.filter(({ isVoter }) => isVoter);
  return { up: voters.filter(({ state }) => state !== 'lost').length, total: voters.length };
}

/** Without GLOBAL locks, a node returns its REGIONAL status, whose name has no `region/` prefix. */
function isOff(scope: ScopeName, { name }: NodeStatus): boolean {
  return scope === 'GLOBAL' && !name.includes('/');
}

/** Sorts the most up-to-date status first. */
function compareFreshness(left: NodeStatus, right: NodeStatus): number {
  const roles = ['candidate', 'follower', 'leader'];
  return (
    Number(right.term - left.term) ||
    roles.indexOf(right.role) - roles.indexOf(left.role) ||
    Number(right.commitIndex - left.commitIndex)
  );
}

type ClusterFacts = Pick<ClusterView, 'scope' | 'region'> & {
  readonly all: readonly NodeStatus[];
  /** The leader's status, if there is one. */
  readonly best: NodeStatus;
  /** 0: none. */
  readonly leaderId: bigint;
};

function toLockNode(
  member: Member,
  { scope, region, all, best, leaderId }: ClusterFacts,
): LockNode {
  const { id, name, isVoter, matchIndex } = member;
  const own = all.find(({ memberId }) => memberId === id);
  // Only a leader has match indexes. 0 also means that the node has no data yet.
  const index = matchIndex > 0n ? matchIndex : (own?.lastIndex ?? 0n);
  const logIndex = index === 0n ? null : Number(index);
  const entriesBehind = logIndex === null ? null : Math.max(0, Number(best.commitIndex) - logIndex);
  const kubernetesNode = member.kubernetesNode || null;
  const node = { name, isVoter, kubernetesNode, logIndex, entriesBehind };
  const isInRegion = scope === 'REGIONAL' || name.startsWith(`${region}/`);
  const isUp = member.active ?? (own !== undefined || (isInRegion ? false : null));

  if (id === leaderId) return { ...node, state: 'leading', summary: 'leader' };
  if (isUp === null) return { ...node, state: 'unknown', summary: 'unknown' };
  if (!isUp)
    return {
      ...node,
      state: 'lost',
      summary: own?.caughtUp === false ? neverCaughtUp : 'unreachable',
    };
  if (leaderId === 0n) return { ...node, state: 'waiting', summary: 'waiting for a leader' };
  if (entriesBehind === null) return { ...node, state: 'behind', summary: 'catching up' };
  return {
    ...node,
    state: entriesBehind >= farBehindEntriesMin ? 'behind' : 'following',
    summary:
      entriesBehind > upToDateEntriesMax
        ? `${formatCount(entriesBehind, 'entry', 'entries')} behind`
        : 'up to date',
  };
}

type Quorum = Pick<ClusterView, 'summary' | 'mayFail' | 'regions'>;

function describeNodeQuorum(
  state: ClusterView['state'],
  nodes: readonly LockNode[],
  status: NodeStatus,
): Quorum {
  const none = { mayFail: 0, regions: [] };
  if (nodes.length === 0) return { ...none, summary: 'The nodes have not formed a cluster yet.' };
  const { up, total } = countVoters(nodes);
  if (state === 'working')
    return { ...describeTolerance(listFailureSizes(nodes), total, 'node', status), regions: [] };
  const quorum = getQuorumSize(total);
  const reason = up < quorum ? `a quorum needs ${quorum}` : 'they have not elected a leader';
  return { ...none, summary: `${formatUp(up, total, 'node')}, but ${reason}.` };
}

/** How many running voters each failure takes down, worst first. A Kubernetes node fails as one. */
function listFailureSizes(nodes: readonly LockNode[]): readonly number[] {
  const up = nodes.filter(({ isVoter, state }) => isVoter && state !== 'lost');
  const groups = Map.groupBy(up, (node) => node.kubernetesNode ?? node);
  return [...groups.values()].map(({ length }) => length).toSorted((left, right) => right - left);
}

function describeRegionQuorum(state: ClusterView['state'], status: NodeStatus): Quorum {
  const { members, regions } = status;
  if (state !== 'working' || regions.length === 0) {
    const names = new Set(members.map(({ name }) => name.slice(0, name.indexOf('/'))));
    const unknown = [...names]
      .toSorted(compareText)
      .map((name): LockRegion => ({ name, state: 'unknown', summary: 'unknown' }));
    return { summary: describeUnknownRegions(state, names.size), mayFail: 0, regions: unknown };
  }
  const sizes = regions.filter(({ available }) => available).map(() => 1);
  return {
    ...describeTolerance(sizes, regions.length, 'region', status),
    regions: regions.map(({ id: name, available }) =>
      available
        ? { name, state: 'available', summary: 'available' }
        : { name, state: 'lost', summary: 'unreachable' },
    ),
  };
}

function describeUnknownRegions(state: ClusterView['state'], total: number): string {
  if (state === 'stopped')
    return 'GLOBAL locks are stopped, because a second Raft group could grant the same locks.';
  if (state === 'working') return 'The leader has not reported which regions are up.';
  if (total === 0) return 'The regions have not formed a cluster yet.';
  return `There is no leader: ${getQuorumSize(total)} of ${total} regions must be able to reach each other.`;
}

/** @param sizes how many of those that are up each failure takes down, worst first */
function describeTolerance(
  sizes: readonly number[],
  total: number,
  noun: string,
  { sharedKubernetesNodes: shared }: NodeStatus,
) {
  const countLeft = (failures: number) => sizes.slice(failures).reduce((sum, n) => sum + n, 0);
  const up = countLeft(0);
  let mayFail = 0;
  while (shared.length === 0 && countLeft(mayFail + 1) >= getQuorumSize(total)) mayFail += 1;
  const failure =
    shared.length > 0
      ? `A failure of the Kubernetes node ${shared.join(' or ')}`
      : `${up < total ? 'One more' : 'Any'} failure`;
  const tolerance =
    mayFail > 0
      ? `The cluster can tolerate ${formatCount(mayFail, 'failure')}.`
      : `${failure} would lose the quorum.`;
  return { summary: `${formatUp(up, total, noun)}. ${tolerance}`, mayFail };
}

/** Such as `2 of 3 nodes are up`. */
export function formatUp(up: number, total: number, noun: string): string {
  return `${up} of ${formatCount(total, noun)} ${up === 1 ? 'is' : 'are'} up`;
}

function getQuorumSize(count: number): number {
  return Math.floor(count / 2) + 1;
}
