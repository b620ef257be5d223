/**
 * Plans the membership changes that a leader makes automatically: a learner that has caught up
 * becomes a voter, and replaces an older member with the same name, whose disk was lost. Also
 * explains to operators why a change was rejected.
 */
import { unreachable } from '@windlass/base';
import { LockCode } from '@windlass/lock-wire';
import {
  type Configuration,
  type ConfigurationChange,
  isQuorum,
  ProposalRejection,
  type RaftStatus,
} from '@windlass/raft';
import type { CallResponse, MemberRequest } from './types.ts';

/** A learner that lacks this few entries has caught up. Under load, more are in flight. */
const caughtUpEntriesMax = 100;

/** Returns the next changes, which must be made in one step, or an empty list. */
export function planMembership(
  status: Pick<RaftStatus, 'configuration' | 'lastIndex' | 'progress'>,
): readonly ConfigurationChange[] {
  const { configuration, lastIndex, progress } = status;
  if (configuration.outgoing.length > 0) return [];
  for (const learner of configuration.learners) {
    const view = progress.find(({ id }) => id === learner);
    if (view === undefined || !view.recentlyActive) continue;
    if (view.match + caughtUpEntriesMax < lastIndex || view.match === 0) continue;
    return [
      { kind: 'promote', id: learner },
      ...findReplacedMembers(configuration, learner).map((id) => ({ kind: 'remove', id }) as const),
    ];
  }
  return [];
}

/**
 * Adds the removals that a change requires: a node with a new ID replaces learners with the same
 * name. Their disk was lost, too. If such a learner stayed and was active a moment ago, it could
 * become a voter. Then the real node would be removed as the older one.
 */
export function withReplacedLearners(
  changes: readonly ConfigurationChange[],
  { learners, members }: Configuration,
): readonly ConfigurationChange[] {
  const added = changes.flatMap((change) => (change.kind === 'add-learner' ? [change.member] : []));
  const isReplaced = (id: number, name: string) =>
    learners.includes(id) && added.some((member) => member.name === name && member.id !== id);
  const removed = members.filter(({ id, name }) => isReplaced(id, name));
  return [...changes, ...removed.map(({ id }) => ({ kind: 'remove', id }) as const)];
}

/**
 * True if the cluster would stop without this voter, because too many other voters are unreachable.
 * Raft itself would accept the removal, which takes effect immediately but could never be
 * committed.
 */
export function isNeeded(
  id: number,
  { configuration, progress }: Pick<RaftStatus, 'configuration' | 'progress'>,
): boolean {
  // A new leader considers all members active at first. But it has matched the log of a quorum.
  const responds = (voter: number) =>
    progress.some((view) => view.id === voter && view.recentlyActive && view.match > 0);
  const voters = configuration.voters.filter((voter) => voter !== id);
  const isVoter = voters.length < configuration.voters.length;
  if (!isVoter || voters.length === 0 || !responds(id)) return false;
  return !isQuorum({ ...configuration, voters, outgoing: [] }, responds);
}

export const neededMessage =
  'the removal would lose the quorum; restore or remove the unreachable nodes first';

/** The response for an operator whose request Raft rejects. */
export function toRejection(request: MemberRequest, rejection: ProposalRejection): CallResponse {
  if (rejection !== ProposalRejection.InvalidConfiguration) {
    return { kind: 'retry-later', message: transientMessages[rejection] };
  }
  const message = explainInvalid(request);
  return { kind: 'rejected', code: LockCode.Invalid, message, leaderAddress: '' };
}

const transientMessages = {
  [ProposalRejection.ConfigurationPending]: 'another membership change is in progress; retry later',
  [ProposalRejection.NotLeader]: 'the leader has just changed; retry later',
  [ProposalRejection.TooMuchUncommitted]: 'too many changes are in progress; retry later',
  [ProposalRejection.Transferring]: 'the leadership is being transferred; retry later',
} as const;

function explainInvalid(request: MemberRequest): string {
  switch (request.kind) {
    case 'add-member':
      return `id: ${request.member.id} is already a member`;
    case 'remove-member':
      return `id: ${request.id} isn't a member, or is the only voter`;
    case 'transfer':
      return `id: ${request.to} isn't a voter, or is already the leader`;
    default:
      return unreachable(request);
  }
}

function findReplacedMembers(configuration: Configuration, learner: number): readonly number[] {
  const name = configuration.members.find(({ id }) => id === learner)?.name;
  return configuration.members
    .filter((member) => member.name === name && member.id !== learner)
    .map(({ id }) => id);
}
