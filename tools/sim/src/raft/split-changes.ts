/**
 * Replaces several voters at once. At the same moment, a partition leaves the leader with a
 * majority of the new voters, and the others with a majority of the old ones. Only a joint
 * configuration (Raft paper, section 6) keeps both sides from committing entries.
 */
import type { Random } from '@windlass/base';
import {
  type Configuration,
  type ConfigurationChange,
  type NodeId,
  type Raft,
  RaftRole,
} from '@windlass/raft';
import type { World } from '../world/world.ts';
import type { RaftNode } from './raft-node.ts';
import { findNewMajoritySide, shuffle } from './rival-majorities.ts';

const meanMs = 250;
/** The other side needs time for an election and some entries. */
const cutMsMin = 500;
const cutMsMax = 1_500;
/** With fewer voters, the cluster would stop if one of them stays down. */
const votersMin = 3;
const votersMax = 5;
const drawsMax = 10;

type Strike = {
  readonly changes: readonly ConfigurationChange[];
  readonly side: readonly NodeId[];
};

export class SplitChanges {
  readonly #world: World;
  readonly #random: Random;
  readonly #nodes: readonly RaftNode[];
  #isOver = false;
  #strikes = 0;

  constructor(world: World, nodes: readonly RaftNode[]) {
    this.#world = world;
    this.#random = world.random.child('split-changes');
    this.#nodes = nodes;
  }

  get strikes(): number {
    return this.#strikes;
  }

  begin(): void {
    this.#world.scheduler.after(this.#random.integer(1, 2 * meanMs), () => {
      if (this.#isOver) return;
      this.#step();
      this.begin();
    });
  }

  end(): void {
    this.#isOver = true;
  }

  #step(): void {
    const leader = this.#nodes.find(({ raft }) => raft?.role === RaftRole.Leader);
    const configuration = leader?.raft?.status().configuration;
    if (leader === undefined || configuration === undefined) return;
    if (configuration.outgoing.length > 0) return;
    if (configuration.learners.length > 0) this.#inject(leader, configuration);
    else leader.act((raft) => void raft.proposeConfiguration(this.#newcomers(configuration)));
  }

  /** Adds learners, which can become voters in the next step. */
  #newcomers({ voters }: Configuration): readonly ConfigurationChange[] {
    const nonVoters = this.#nodes.filter(({ id }) => !voters.includes(id));
    const count = this.#random.integer(1, 2);
    return shuffle(nonVoters, this.#random)
      .slice(0, count)
      .map(({ id }) => ({
        kind: 'add-learner',
        member: { id, name: `node-${id}`, address: `node-${id}` },
      }));
  }

  #inject(leader: RaftNode, configuration: Configuration): void {
    const strike = this.#draw(leader.id, configuration);
    if (strike === null) return;
    const { network, scheduler, trace } = this.#world;
    const { changes, side } = strike;
    const rest = this.#nodes.filter(({ id }) => !side.includes(id)).map(({ id }) => id);
    trace.add('change', JSON.stringify(changes), 'with', side.join(' '), 'cut off from the rest');
    this.#strikes += 1;
    const heal = network.partition(side, rest);
    let isProposed = false;
    leader.act((raft: Raft) => {
      isProposed = raft.proposeConfiguration(changes).ok;
    });
    if (isProposed) scheduler.after(this.#random.integer(cutMsMin, cutMsMax), heal);
    else heal();
  }

  /** All learners become voters, and some voters are removed. */
  #draw(leader: NodeId, { learners, voters }: Configuration): Strike | null {
    for (let draw = 0; draw < drawsMax; draw += 1) {
      const removed = voters.filter((id) => id !== leader && this.#random.chance(0.4));
      const after = [...voters.filter((id) => !removed.includes(id)), ...learners];
      if (after.length < votersMin || after.length > votersMax) continue;
      const side = findNewMajoritySide(voters, after, leader, this.#random);
      if (side === null) continue;
      const changes = [
        ...learners.map((id) => ({ kind: 'promote', id }) as const),
        ...removed.map((id) => ({ kind: 'remove', id }) as const),
      ];
      return { changes, side };
    }
    return null;
  }
}
