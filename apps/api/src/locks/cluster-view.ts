/**
 * Makes one picture of the cluster from the statuses of its nodes. Pure.
 *
 * A leader knows best which nodes answer, and how much of the log they have. Without one, a node
 * counts as answering if it has answered the API.
 */
import { formatCount, required } from '@windlass/base';
import { type Member, MemberRole, type StatusResponse } from '@windlass/proto/lock/v1/cluster';
import type { LockCluster, LockNode, LockRegion, ScopeName } from './schemas.ts';

export type ClusterView = Omit<LockCluster, 'problems' | 'readAt'>;

/** Under load, this many entries are in flight. */
const upToDateEntriesMax = 100;
/** Some seconds of a busy cluster. If another node fails, locks wait until this one has caught up. */
const farBehindEntriesMin = 1_000;

export const noRegions = 'no GLOBAL locks, because the lock manager has no other regions';

/** True if the statuses of the other nodes would add nothing. */
export function isConclusive(scope: ScopeName, status: StatusResponse): boolean {
  if (isOff(scope, status) || status.suspended) return true;
  return (status.leader ?? status).members.some(({ active }) => active !== undefined);
}

/** @param statuses at least one */
export function toClusterView(scope: ScopeName, statuses: readonly StatusResponse[]): ClusterView {
  const { region } = required(statuses[0], 'a status');
  const all = statuses
    .filter((status) => !isOff(scope, status))
    .flatMap((status) => (status.leader === undefined ? [status] : [status, status.leader]));
  const [best] = all.toSorted(compareFreshness);
  if (best === undefined) {
    const nothing = { leader: null, mayFail: 0, commitIndex: 0, lockCount: 0, waiterCount: 0 };
    return { scope, region, state: 'off', summary: noRegions, ...nothing, nodes: [], regions: [] };
  }
  const isStopped = all.some(({ suspended }) => suspended);
  // A learner never starts an election, so it doesn't notice that its leader is gone.
  const isDeposed = best.role === 'learner' || (scope === 'REGIONAL' && lacksMajority(best));
  const leaderId = isStopped || isDeposed ? 0n : best.leaderId;
  const state = isStopped ? 'stopped' : leaderId === 0n ? 'no-leader' : 'working';
  const nodes = listNodes({ scope, region, all, best, leaderId });
  return {
    scope,
    region,
    state,
    leader: best.members.find(({ id }) => id === leaderId)?.name ?? null,
    commitIndex: Number(best.commitIndex),
    lockCount: Number(best.lockCount),
    waiterCount: Number(best.waiterCount),
    nodes,
    ...(scope === 'REGIONAL'
      ? { ...describeNodeQuorum(state, nodes, best), regions: [] }
      : describeRegionQuorum(state, best)),
  };
}

/** Such a leader grants nothing, and is about to step down. */
function lacksMajority({ members }: StatusResponse): boolean {
  const voters = members.filter(({ role }) => role === MemberRole.VOTER);
  return voters.filter(({ active }) => active !== false).length < getQuorumSize(voters.length);
}

/** Voters that answer, and all voters. */
export function countVoters(nodes: readonly LockNode[]): readonly [number, number] {
  const voters = nodes.filter(({ isVoter }) => isVoter);
  return [voters.filter(({ state }) => state !== 'lost').length, voters.length];
}

/** A node without regions answers for its own group, whose names have no region. */
function isOff(scope: ScopeName, { name }: StatusResponse): boolean {
  return scope === 'GLOBAL' && !name.includes('/');
}

function compareFreshness(left: StatusResponse, right: StatusResponse): number {
  const roles = ['candidate', 'follower', 'leader'];
  return (
    Number(right.term - left.term) ||
    roles.indexOf(right.role) - roles.indexOf(left.role) ||
    Number(right.commitIndex - left.commitIndex)
  );
}

type ClusterFacts = {
  readonly scope: ScopeName;
  readonly region: string;
  readonly all: readonly StatusResponse[];
  /** The leader's status, if there is one. */
  readonly best: StatusResponse;
  /** 0: none. */
  readonly leaderId: bigint;
};

function listNodes(known: ClusterFacts): LockNode[] {
  const isLeader = ({ id }: Member) => Number(id === known.leaderId);
  return known.best.members
    .toSorted((left, right) => isLeader(right) - isLeader(left) || compare(left.name, right.name))
    .map((member) => toLockNode(member, known));
}

function toLockNode(
  member: Member,
  { scope, region, all, best, leaderId }: ClusterFacts,
): LockNode {
  const { id, name, matchIndex } = member;
  const own = all.find(({ memberId }) => memberId === id);
  // Only a leader has match indexes. 0 also means that the node has no data yet.
  const index = matchIndex > 0n ? matchIndex : (own?.lastIndex ?? 0n);
  const logIndex = index === 0n ? null : Number(index);
  const entriesBehind = logIndex === null ? null : Math.max(0, Number(best.commitIndex) - logIndex);
  const node = { name, isVoter: member.role === MemberRole.VOTER, logIndex, entriesBehind };
  const isInRegion = scope === 'REGIONAL' || name.startsWith(`${region}/`);
  const isUp = member.active ?? (own !== undefined || (isInRegion ? false : null));

  if (id === leaderId) return { ...node, state: 'leading', summary: 'leads' };
  if (isUp === null) return { ...node, state: 'unknown', summary: 'unknown' };
  if (!isUp) return { ...node, state: 'lost', summary: 'no answer' };
  if (leaderId === 0n) return { ...node, state: 'waiting', summary: 'answers, has no leader' };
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

function describeNodeQuorum(
  state: ClusterView['state'],
  nodes: readonly LockNode[],
  best: StatusResponse,
): Pick<ClusterView, 'summary' | 'mayFail'> {
  if (best.members.length === 0) {
    return { summary: 'the nodes have not formed a cluster yet', mayFail: 0 };
  }
  const [upCount, voters] = countVoters(nodes);
  const needed = getQuorumSize(voters);
  const count = `${upCount} of ${voters} ${upCount === 1 ? 'answers' : 'answer'}`;
  if (state !== 'working') {
    const why = upCount < needed ? `${needed} are needed` : 'but they have not elected one';
    return { summary: `no leader: ${count}, ${why}`, mayFail: 0 };
  }
  const mayFail = Math.max(0, upCount - needed);
  const who = mayFail > 0 ? mayFail : upCount < voters ? 'no other' : 'none';
  return { summary: `${count}, ${who} may fail`, mayFail };
}

function describeRegionQuorum(
  state: ClusterView['state'],
  { members, regions }: StatusResponse,
): Pick<ClusterView, 'summary' | 'mayFail' | 'regions'> {
  if (state !== 'working' || regions.length === 0) {
    const names = new Set(members.map(({ name }) => name.slice(0, name.indexOf('/'))));
    const unknown = [...names]
      .toSorted(compare)
      .map((name): LockRegion => ({ name, state: 'unknown', summary: 'unknown' }));
    return { summary: describeUnknownRegions(state, names.size), mayFail: 0, regions: unknown };
  }
  const available = regions.filter((each) => each.available).length;
  const mayFail = Math.max(0, available - getQuorumSize(regions.length));
  const rest = `${mayFail === 0 ? 'no other region' : formatCount(mayFail, 'more region')} may fail`;
  const ifAllResponse = mayFail === 0 ? 'no region may fail' : 'any region may fail';
  return {
    summary:
      available === regions.length
        ? ifAllResponse
        : `${available} of ${regions.length} regions answer, ${rest}`,
    mayFail,
    regions: regions.map(({ id: name, available: isAvailable }) =>
      isAvailable
        ? { name, state: 'available', summary: 'available' }
        : { name, state: 'lost', summary: `no answer: ${rest}` },
    ),
  };
}

function describeUnknownRegions(state: ClusterView['state'], regionCount: number): string {
  if (state === 'stopped') return 'stopped: another group would grant the same locks';
  if (state === 'working') return 'the leader has not said which regions answer';
  if (regionCount === 0) return 'the regions do not work together yet';
  return `no leader: ${getQuorumSize(regionCount)} of ${regionCount} regions must reach each other`;
}

function getQuorumSize(count: number): number {
  return Math.floor(count / 2) + 1;
}

function compare(left: string, right: string): number {
  return Number(left > right) - Number(left < right);
}
