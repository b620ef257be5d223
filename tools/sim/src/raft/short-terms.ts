/**
 * Leaders that crash early, as in figure 8 of the Raft paper.
 *
 * - A leader without entries from earlier terms is cut off with its new entries, and crashes.
 * - A leader with such entries keeps only a bare majority. It crashes when this majority has some
 *   of them on disk, but not yet the leader's own first entry. Then the node that crashed before
 *   comes back. Its log may end in a term between the two, with other entries at the same indexes.
 *
 * A leader sends its empty entry in one message with the earlier entries, if both fit. So some
 * entries are larger than a message.
 */
import type { Random } from '@windlass/base';
import { type NodeId, RaftRole, type RaftStatus } from '@windlass/raft';
import type { World } from '../world/world.ts';
import type { RaftNode } from './raft-node.ts';
import { getMajoritySize, shuffle } from './rival-majorities.ts';

/** More than fits into a message, and more than may be in flight to one follower. */
const largeBytes = 12_000;
/** By then, the leader's own disk has the entry. Its quorum check comes later. */
const aloneMsMin = 5;
const aloneMsMax = 60;
/** A leader with entries from earlier terms crashes after this time at the latest. */
const crashMsMax = 600;
/** How long a node stays down if its successor doesn't crash. Enough for two failed elections. */
const downMsMin = 1_000;
const downMsMax = 2_500;

type Leadership = {
  readonly leader: RaftNode;
  readonly term: number;
  /** At the start of the term: the commit index, and the last entry of an earlier term. */
  readonly commit: number;
  readonly inherited: number;
};

export class ShortTerms {
  readonly #world: World;
  readonly #random: Random;
  readonly #nodes: readonly RaftNode[];
  readonly #propose: (node: RaftNode, bytes: number) => void;
  #isOn = false;
  #leadership: Leadership | null = null;
  #heal: () => void = () => undefined;
  #down: RaftNode | null = null;
  #lastTerm = 0;
  #figure8Count = 0;

  constructor(
    world: World,
    nodes: readonly RaftNode[],
    propose: (node: RaftNode, bytes: number) => void,
  ) {
    this.#world = world;
    this.#random = world.random.child('short-reigns');
    this.#nodes = nodes;
    this.#propose = propose;
  }

  /** Number of leaders that crashed at the moment of figure 8 (c). */
  get figure8Count(): number {
    return this.#figure8Count;
  }

  begin(): void {
    this.#isOn = true;
  }

  end(): void {
    this.#isOn = false;
  }

  /** Called after each event in a node, before any output leaves it. */
  readonly watch = (node: RaftNode): void => {
    const { raft } = node;
    if (!this.#isOn || raft?.role !== RaftRole.Leader) return;
    if (raft.term > this.#lastTerm) this.#onElected(node, raft.status());
    else if (this.#leadership?.leader === node && this.#leadership.term === raft.term) {
      if (isOldEntryOnMajority(this.#leadership, raft.status()))
        this.#isolateAndCrash(this.#leadership);
    }
  };

  #onElected(leader: RaftNode, { commit, configuration, lastIndex, term }: RaftStatus): void {
    const { scheduler, trace } = this.#world;
    this.#lastTerm = term;
    this.#leadership = null;
    this.#heal();
    this.#heal = () => undefined;
    if (this.#random.chance(0.1)) return;
    const leadership = { leader, term, commit, inherited: lastIndex - 1 };
    this.#leadership = leadership;
    const keepsMajority = leadership.inherited > commit;
    trace.add(
      'node',
      leader.id,
      keepsMajority ? 'keeps a bare majority' : 'is cut off',
      'in',
      term,
    );
    this.#isolate(leader, keepsMajority ? this.#pickFollowers(leader, configuration.voters) : []);
    if (keepsMajority) {
      scheduler.after(crashMsMax, () => this.#crash(leadership));
      return;
    }
    scheduler.after(1, () => this.#propose(leader, largeBytes));
    scheduler.after(this.#random.integer(aloneMsMin, aloneMsMax), () => this.#crash(leadership));
  }

  /** The nodes with the oldest logs. Nodes with newer entries would reject the leader's. */
  #pickFollowers({ id: leader }: RaftNode, voters: readonly NodeId[]): readonly NodeId[] {
    const others = shuffle(
      this.#nodes.filter(({ id }) => id !== leader && voters.includes(id)),
      this.#random,
    );
    return others
      .toSorted((left, right) => getLastTerm(left) - getLastTerm(right))
      .slice(0, getMajoritySize(voters) - 1)
      .map(({ id }) => id);
  }

  #isolate(leader: RaftNode, followers: readonly NodeId[]): void {
    const side = [leader.id, ...followers];
    const rest = this.#nodes.map(({ id }) => id).filter((id) => !side.includes(id));
    const before = this.#heal;
    const heal = this.#world.network.partition(side, rest);
    this.#heal = () => {
      heal();
      before();
    };
  }

  /** The leader knows that a majority has the earlier entries. It is cut off before others know. */
  #isolateAndCrash(leadership: Leadership): void {
    this.#figure8Count += 1;
    this.#isolate(leadership.leader, []);
    this.#world.scheduler.after(1, () => this.#crash(leadership));
  }

  #crash(leadership: Leadership): void {
    if (!this.#isOn || this.#leadership !== leadership) return;
    this.#leadership = null;
    this.#heal();
    this.#heal = () => undefined;
    const { leader } = leadership;
    const back = this.#down;
    this.#down = leader;
    leader.crash();
    if (back !== null && back !== leader) back.start();
    this.#world.scheduler.after(this.#random.integer(downMsMin, downMsMax), () => {
      if (this.#isOn && this.#down === leader) leader.start();
    });
  }
}

function isOldEntryOnMajority(
  { commit, inherited }: Leadership,
  { configuration: { voters }, progress }: RaftStatus,
): boolean {
  const matches = progress.filter(({ id }) => voters.includes(id)).map(({ match }) => match);
  const reached = matches.toSorted((left, right) => right - left)[getMajoritySize(voters) - 1] ?? 0;
  return reached > commit && reached <= inherited;
}

function getLastTerm({ disk }: RaftNode): number {
  return disk.entries.at(-1)?.term ?? disk.snapshot?.description.term ?? 0;
}
