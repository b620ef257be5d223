/**
 * Changes of the configuration as pure functions, and the configurations in the log. A
 * configuration applies as soon as it is in the log, even before it is committed (dissertation,
 * 4.1). If the log is truncated, an older configuration applies again.
 *
 * Next: membership.ts.
 */
import { assert, fail, ok, type Result, unreachable } from '@windlass/base';
import {
  type Configuration,
  type ConfigurationChange,
  type Member,
  type NodeId,
  ProposalRejection,
} from './types.ts';

export const emptyConfiguration: Configuration = {
  voters: [],
  outgoing: [],
  learners: [],
  members: [],
};

export function isJoint(configuration: Configuration): boolean {
  return configuration.outgoing.length > 0;
}

/** True for voters of the new and of the outgoing configuration. */
export function isVoter(configuration: Configuration, id: NodeId): boolean {
  return configuration.voters.includes(id) || configuration.outgoing.includes(id);
}

/** All members that receive the log, sorted. */
export function memberIds(configuration: Configuration): readonly NodeId[] {
  const { voters, outgoing, learners } = configuration;
  return sortedIds(new Set([...voters, ...outgoing, ...learners]));
}

/**
 * Applies changes in their order. The result is joint if more than one voter is added or removed.
 * With one voter, any two majorities overlap, so no joint configuration is needed (dissertation,
 * 4.1). A voter must be a learner first.
 *
 * @param current must not be joint
 */
export function changeConfiguration(
  current: Configuration,
  changes: readonly ConfigurationChange[],
): Result<Configuration, ProposalRejection> {
  assert(!isJoint(current), 'a joint configuration must be complete before the next change');
  const voters = new Set(current.voters);
  const learners = new Set(current.learners);
  const members = new Map(current.members.map((member) => [member.id, member]));
  for (const change of changes) {
    if (!applyChange(change, voters, learners, members)) {
      return fail(ProposalRejection.InvalidConfiguration);
    }
  }
  const demoted = current.voters.some((id) => learners.has(id));
  if (changes.length === 0 || voters.size === 0 || demoted) {
    return fail(ProposalRejection.InvalidConfiguration);
  }
  const moved = differenceCount(current.voters, voters);
  const outgoing = moved > 1 ? current.voters : [];
  const known = new Map([
    ...current.members.map((member) => [member.id, member] as const),
    ...members,
  ]);
  const ids = new Set([...voters, ...outgoing, ...learners]);
  return ok({
    voters: sortedIds(voters),
    outgoing,
    learners: sortedIds(learners),
    members: [...known.values()].filter(({ id }) => ids.has(id)).sort(byId),
  });
}

/** The second half of a joint change: removes the outgoing voters. */
export function leaveJoint(joint: Configuration): Configuration {
  const { voters, learners } = joint;
  const members = joint.members.filter(({ id }) => voters.includes(id) || learners.includes(id));
  return { voters, outgoing: [], learners, members };
}

/** Changes the sets and the map. Returns false if the change isn't possible. */
function applyChange(
  change: ConfigurationChange,
  voters: Set<NodeId>,
  learners: Set<NodeId>,
  members: Map<NodeId, Member>,
): boolean {
  switch (change.kind) {
    case 'add-learner':
      if (members.has(change.member.id)) return false;
      learners.add(change.member.id);
      members.set(change.member.id, change.member);
      return true;
    case 'promote':
      if (!learners.delete(change.id)) return false;
      voters.add(change.id);
      return true;
    case 'remove':
      if (!voters.delete(change.id) && !learners.delete(change.id)) return false;
      members.delete(change.id);
      return true;
    case 'update':
      if (!members.has(change.member.id)) return false;
      members.set(change.member.id, change.member);
      return true;
    default:
      return unreachable(change);
  }
}

function differenceCount(before: readonly NodeId[], after: ReadonlySet<NodeId>): number {
  const removed = before.filter((id) => !after.has(id)).length;
  return removed + after.size - (before.length - removed);
}

function sortedIds(ids: ReadonlySet<NodeId>): readonly NodeId[] {
  return [...ids].sort((left, right) => left - right);
}

function byId(left: Member, right: Member): number {
  return left.id - right.id;
}

type IndexedConfiguration = { readonly index: number; readonly configuration: Configuration };

/** The configurations in the log, oldest first. The last one applies. */
export class ConfigurationHistory {
  #placed: IndexedConfiguration[];

  /** @param index position of the first configuration: the index of the snapshot, or 0 */
  constructor(index: number, configuration: Configuration) {
    this.#placed = [{ index, configuration }];
  }

  get current(): Configuration {
    return this.#newest().configuration;
  }

  /** Position of the current configuration in the log. */
  get currentIndex(): number {
    return this.#newest().index;
  }

  adopt(index: number, configuration: Configuration): void {
    assert(index > this.currentIndex, 'the configurations in the log are in order');
    this.#placed.push({ index, configuration });
  }

  truncateFrom(index: number): void {
    while (this.#placed.length > 1 && this.currentIndex >= index) this.#placed.pop();
  }

  restore(index: number, configuration: Configuration): void {
    this.#placed = [{ index, configuration }];
  }

  /** The configuration that applied at an index, or the oldest known one. */
  at(index: number): Configuration {
    const placed = this.#placed.findLast((each) => each.index <= index) ?? this.#placed[0];
    return placed?.configuration ?? emptyConfiguration;
  }

  /** Removes the configurations that no longer applied at an index. */
  compact(index: number): void {
    const keep = this.#placed.findLastIndex((each) => each.index <= index);
    if (keep > 0) this.#placed.splice(0, keep);
  }

  #newest(): IndexedConfiguration {
    const newest = this.#placed.at(-1);
    assert(newest !== undefined, 'there is always a configuration');
    return newest;
  }
}
