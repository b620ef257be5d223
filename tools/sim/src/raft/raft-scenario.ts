/**
 * Simulates the Raft engine alone: three to five nodes, and others that come and go. There are
 * proposals, reads, membership changes, leadership transfers, snapshots and random faults. At the
 * end, all faults are removed, and the cluster must make progress.
 */
import { type ConfigurationChange, type Member, type NodeId, RaftRole } from '@windlass/raft';
import { loseRegion } from '../regions/lose-region.ts';
import type { RegionLayout } from '../regions/region-layout.ts';
import type { Scenario, ScenarioOptions, Stats } from '../scenario.ts';
import { Nemesis } from '../world/nemesis.ts';
import { mustHold, type World } from '../world/world.ts';
import { RaftChecker } from './raft-checker.ts';
import { RaftNode } from './raft-node.ts';
import { ShortTerms } from './short-terms.ts';
import { SplitChanges } from './split-changes.ts';

const membersMax = 6;
const logsCheckedEveryMs = 500;
/** Enough for several elections on the slowest network. */
const settleMs = 10_000;

/** What happens in addition to the faults of the nemesis. Each run has one of these. */
const schemes = ['none', 'none', 'split-changes', 'short-terms', 'short-terms'] as const;

export const raftScenario: Scenario = {
  name: 'raft',
  bugs: ['voteTwice', 'sendBeforePersisting', 'skipJoint', 'countEarlierTerms'],
  run: (world, options) => new RaftRun(world, options).run(),
};

export class RaftRun {
  readonly #world: World;
  readonly #options: ScenarioOptions;
  /** Null: all nodes are in one region. */
  readonly #layout: RegionLayout | null;
  readonly #checker = new RaftChecker();
  readonly #nodes: RaftNode[];
  readonly #random;
  readonly #changesMembers: boolean;
  readonly #splitChanges: SplitChanges;
  readonly #shortTerms: ShortTerms;
  /** Proposals that their leader hasn't applied yet, and their positions in the log. */
  #waiting: { readonly node: number; readonly index: number; readonly term: number }[] = [];
  #proposals = 0;

  constructor(world: World, options: ScenarioOptions, layout: RegionLayout | null = null) {
    this.#world = world;
    this.#options = options;
    this.#layout = layout;
    this.#random = world.random.child('workload');
    const count = this.#random.pick([3, 3, 4, 5]);
    const voters = [1, 2, 3, 4, 5, 6].slice(0, layout?.count ?? count);
    this.#changesMembers = this.#random.chance(0.5);
    const members = voters.map((id) => this.#member(id));
    const configuration = { voters, outgoing: [], learners: [], members };
    const settings = {
      electionTicks: 15,
      // The group across regions has a long timeout, and therefore no grace period.
      graceTicks: layout === null ? 85 : 0,
      heartbeatTicks: 5,
      appendBytesMax: this.#random.pick([100, 2_000]),
      inflightMessagesMax: this.#random.pick([1, 4, 64]),
      inflightBytesMax: 10_000,
      uncommittedBytesMax: 20_000,
    };
    this.#nodes = Array.from({ length: membersMax }, (_, position) => {
      const id = position + 1;
      return new RaftNode({
        id,
        world,
        checker: this.#checker,
        configuration: voters.includes(id) ? configuration : null,
        settings,
        findNode: (other) => this.#nodes[other - 1],
        listNodes: () => this.#nodes,
        watch: (node) => this.#shortTerms.watch(node),
      });
    });
    this.#splitChanges = new SplitChanges(world, this.#nodes);
    this.#shortTerms = new ShortTerms(world, this.#nodes, (node, bytes) => {
      if (node.raft?.role === RaftRole.Leader) this.#propose(node, bytes);
    });
  }

  run(): Stats {
    const { scheduler } = this.#world;
    const nemesis = new Nemesis(this.#world, {
      nodes: this.#nodes,
      clients: [],
      special: () => this.#injectScenarioFault(),
    });
    for (const node of this.#nodes) node.start();
    this.#workload();
    this.#checkLogs();
    nemesis.begin();
    const drawn = this.#world.random.child('scheme').pick(schemes);
    const scheme = this.#layout === null ? drawn : 'none';
    if (scheme === 'split-changes') this.#splitChanges.begin();
    if (scheme === 'short-terms') this.#shortTerms.begin();
    scheduler.runUntil(this.#options.ticks);
    this.#splitChanges.end();
    this.#shortTerms.end();
    nemesis.end();
    this.#world.trace.add('healed');
    this.#settle();
    const { acknowledgedCount, appliedMax, elections, readsCompleted } = this.#checker;
    return {
      entries: appliedMax,
      acknowledged: acknowledgedCount,
      elections,
      reads: readsCompleted,
      'split changes': this.#splitChanges.strikes,
      'short terms': this.#shortTerms.figure8Count,
      ...nemesis.counts,
    };
  }

  /** Runs for a while without faults. Then all voters must be up to date. */
  #settle(): void {
    const { scheduler } = this.#world;
    const before = this.#checker.acknowledgedCount;
    scheduler.runUntil(scheduler.nowMs + settleMs);
    this.#checker.checkLogs(this.#nodes);
    const { acknowledgedCount, acknowledgedMax } = this.#checker;
    mustHold(
      acknowledgedCount > before + 10,
      'progress',
      () => `only ${acknowledgedCount - before} proposals in ${settleMs} ms without faults`,
    );
    const leader = this.#nodes.find((node) => node.raft?.status().role === RaftRole.Leader);
    const configuration = leader?.raft?.status().configuration;
    for (const node of this.#nodes) {
      if (configuration?.voters.includes(node.id) !== true) continue;
      // Voters may be slightly behind, because there are always entries in flight.
      mustHold(
        node.applied > acknowledgedMax - 50,
        'progress',
        () => `voter ${node.id} has applied ${node.applied}; ${acknowledgedMax} is acknowledged`,
      );
    }
  }

  #workload(): void {
    this.#world.scheduler.after(this.#random.integer(1, 40), () => {
      this.#workload();
      this.#acknowledge();
      const node = this.#random.pick(this.#nodes);
      const roll = this.#random.next();
      for (const leader of this.#nodes) {
        if (leader.raft?.status().role !== RaftRole.Leader) continue;
        if (roll < 0.7) this.#propose(leader);
        else this.#read(leader);
      }
      if (roll > 0.99) node.act((raft) => raft.transferLeadership(this.#random.integer(0, 6)));
    });
  }

  #propose(node: RaftNode, bytes = 0): void {
    this.#proposals += 1;
    const text = `proposal ${this.#proposals}`;
    const data = new TextEncoder().encode(text.padEnd(bytes));
    node.act((raft) => {
      const proposed = raft.propose([data]);
      if (!proposed.ok) return;
      const { lastIndex, term } = proposed.value;
      this.#waiting.push({ node: node.id, index: lastIndex, term });
    });
  }

  /** A proposal is acknowledged when the node that received it has applied it. */
  #acknowledge(): void {
    this.#waiting = this.#waiting.filter(({ node, index, term }) => {
      const at = this.#nodes[node - 1];
      const status = at?.raft?.status();
      if (at === undefined || status?.term !== term || status.role !== RaftRole.Leader)
        return false;
      if (at.applied < index) return true;
      this.#checker.acknowledged(index, term);
      return false;
    });
  }

  #read(node: RaftNode): void {
    node.act((raft) => {
      const readId = raft.readIndex();
      if (readId.ok) this.#checker.readRequested(node, readId.value);
    });
  }

  #changeMembers(): void {
    if (!this.#changesMembers) return;
    const leader = this.#nodes.find((node) => node.raft?.status().role === RaftRole.Leader);
    if (leader?.raft === undefined || leader.raft === null) return;
    const { learners, voters } = leader.raft.status().configuration;
    const changes = Array.from({ length: this.#random.integer(1, 2) }, (): ConfigurationChange => {
      const id = this.#random.integer(1, membersMax);
      if (learners.includes(id)) return { kind: 'promote', id };
      // With fewer than three voters, the cluster would stop if one of them stays down.
      if (voters.includes(id) && voters.length > 3) return { kind: 'remove', id };
      return { kind: 'add-learner', member: this.#member(id) };
    });
    leader.act((raft) => raft.proposeConfiguration(changes));
  }

  #member(id: NodeId): Member {
    const address = `node-${id}`;
    return { id, name: this.#layout?.nameAt(id) ?? address, address };
  }

  #loseRegion(layout: RegionLayout): void {
    const nodes = this.#nodes.map((node) => ({
      name: layout.nameAt(node.id),
      endpoint: node.id,
      node,
    }));
    loseRegion(this.#world, this.#random, layout.drawRegion(this.#random), nodes);
  }

  #checkLogs(): void {
    this.#world.scheduler.after(logsCheckedEveryMs, () => {
      this.#checker.checkLogs(this.#nodes);
      this.#checkLogs();
    });
  }

  /** Faults only for this scenario. */
  #injectScenarioFault(): void {
    if (this.#layout === null || this.#random.chance(0.3)) this.#changeMembers();
    else this.#loseRegion(this.#layout);
  }
}
