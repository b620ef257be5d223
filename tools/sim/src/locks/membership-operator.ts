/**
 * An operator who adds, removes and replaces nodes, one at a time, with the calls AddMember and
 * RemoveMember. Calls that fail or time out are retried until the cluster has the desired members.
 * The leader promotes learners.
 */
import { type Random, unreachable } from '@windlass/base';
import type { CallRequest } from '@windlass/lock-replica';
import type { Member } from '@windlass/raft';
import { findNewMajoritySide } from '../raft/rival-majorities.ts';
import type { World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { Connections } from './connections.ts';
import { toAddress } from './joining.ts';
import type { SimulatedNode } from './node.ts';

/** With fewer voters, the cluster would stop if one of them stays down. */
const votersMin = 3;
/** Maximum of voters, so that large clusters don't dominate the runs. */
const votersMax = 5;
const ordinalsMax = 8;
const againMs = 100;
/** A removed node still runs for up to this time, like a pod that isn't deleted yet. */
const retiresAfterMsMax = 2_000;
/**
 * The leader may be cut off within this time after a task has started, while the change is still in
 * progress.
 */
const cutAfterMsMax = 600;
const cutMsMin = 400;
const cutMsMax = 2_000;

type Task =
  | { readonly kind: 'add'; readonly node: SimulatedNode }
  | { readonly kind: 'remove'; readonly node: SimulatedNode }
  /**
   * A new node with the name of another one, which may still be running. The new node joins
   * automatically, and the leader replaces the other one with it.
   */
  | { readonly kind: 'replace'; readonly node: SimulatedNode; readonly leaving: SimulatedNode };

export class MembershipOperator {
  readonly #world: World;
  readonly #cluster: LockCluster;
  readonly #connections: Connections;
  readonly #random: Random;
  readonly #endpoint: number;
  readonly #newNode: (name: string) => SimulatedNode;
  readonly #mayRemove: () => boolean;
  readonly #isWhole: (node: SimulatedNode) => boolean;
  readonly #tooOld: (node: SimulatedNode) => void;
  /** Only replaces nodes, like a rollout of new machines. This changes two voters at once. */
  readonly #onlyReplaces: boolean;
  #task: Task | null = null;
  /** Nodes that are no longer members, or soon won't be. */
  readonly #leaving = new Set<SimulatedNode>();
  /** The voters that were last seen in a leader's log. */
  #votersSeen = '';
  #partedUntilMs = 0;
  #isOver = false;
  #added = 0;
  #removed = 0;
  #replaced = 0;

  constructor(deps: {
    readonly world: World;
    readonly cluster: LockCluster;
    readonly connections: Connections;
    readonly random: Random;
    readonly endpoint: number;
    /** Starts an empty node with a new ordinal. With the name '', it is named after the ordinal. */
    readonly newNode: (name: string) => SimulatedNode;
    /** False while the cluster can't spare another voter. */
    readonly mayRemove: () => boolean;
    /** False for a node that has lost its disk, because it replaces itself. */
    readonly isWhole: (node: SimulatedNode) => boolean;
    /** Called if a new node can't join because its binary is too old. */
    readonly tooOld: (node: SimulatedNode) => void;
  }) {
    this.#world = deps.world;
    this.#cluster = deps.cluster;
    this.#connections = deps.connections;
    this.#random = deps.random;
    this.#endpoint = deps.endpoint;
    this.#newNode = deps.newNode;
    this.#mayRemove = deps.mayRemove;
    this.#isWhole = deps.isWhole;
    this.#tooOld = deps.tooOld;
    this.#onlyReplaces = deps.random.child('only-replaces').chance(0.4);
  }

  get stats(): { readonly added: number; readonly removed: number; readonly replaced: number } {
    return { added: this.#added, removed: this.#removed, replaced: this.#replaced };
  }

  /** After this, no more nodes are cut off. */
  end(): void {
    this.#isOver = true;
  }

  isLeaving(node: SimulatedNode): boolean {
    return this.#leaving.has(node);
  }

  /** The task in progress. Null if there is none. */
  get task(): Task | null {
    return this.#task;
  }

  /** Starts a new task, if none is in progress. */
  step(): void {
    if (this.#task !== null) return;
    const { voters } = this.#cluster.settled;
    const staying = this.#cluster.present.filter((each) => !this.isLeaving(each));
    const node = this.#random.pick(staying);
    const roll = this.#onlyReplaces ? 1 : this.#random.next();
    const hasRoom = this.#cluster.nodes.length < ordinalsMax;
    if (roll < 0.3 && voters.length > votersMin) this.#begin({ kind: 'remove', node });
    else if (roll < 0.6 && voters.length < votersMax && hasRoom) {
      this.#begin({ kind: 'add', node: this.#newNode('') });
    } else if (roll >= 0.6 && hasRoom && this.#isWhole(node)) {
      this.#begin({ kind: 'replace', node: this.#newNode(node.name), leaving: node });
    }
  }

  /**
   * Called after each turn of a node, before any output leaves it. If a leader has just written a
   * change of more than one voter, a partition may leave it with a majority of the new voters, and
   * the others with a majority of the old ones.
   */
  watch({ id, replica }: SimulatedNode): void {
    if (this.#task === null || replica?.isServing !== true || this.#isOver) return;
    const after = replica.raft.status().configuration.voters;
    const seen = after.join();
    if (this.#votersSeen === seen) return;
    this.#votersSeen = seen;
    const before = this.#cluster.settled.voters;
    const moved = [...before, ...after].filter((each) => {
      return before.includes(each) !== after.includes(each);
    });
    if (moved.length < 2 || this.#random.chance(0.2)) return;
    const side = findNewMajoritySide(before, after, id, this.#random);
    if (side !== null)
      this.#partition(this.#cluster.nodes.filter((each) => side.includes(each.id)));
  }

  #begin(task: Task): void {
    this.#task = task;
    if (task.kind !== 'add') this.#leaving.add(task.kind === 'remove' ? task.node : task.leaving);
    this.#world.trace.add('operator', task.kind, toAddress(task.node.ordinal));
    if (this.#random.chance(0.3)) {
      const delayMs = this.#random.integer(0, cutAfterMsMax);
      this.#world.scheduler.after(delayMs, () => this.#cutOff(task.node));
    }
    this.#runTask(task);
  }

  /** Cuts off the leader with one other node. The rest may replace the entries that it appends. */
  #cutOff(companion: SimulatedNode): void {
    const leader = this.#leader;
    if (leader === undefined || this.#isOver) return;
    this.#partition([leader, companion]);
  }

  #partition(side: readonly SimulatedNode[]): void {
    const { network, scheduler, trace } = this.#world;
    const rest = this.#cluster.nodes.filter((each) => !side.includes(each));
    const heal = network.partition(side.map(getOrdinal), rest.map(getOrdinal));
    trace.add('nodes', side.map(({ id }) => id).join(' '), 'are cut off from the rest');
    const lastsMs = this.#random.integer(cutMsMin, cutMsMax);
    this.#partedUntilMs = scheduler.nowMs + lastsMs;
    scheduler.after(lastsMs, heal);
  }

  get #leader(): SimulatedNode | undefined {
    return this.#cluster.nodes.find(({ replica }) => replica?.isServing === true);
  }

  #runTask(task: Task): void {
    if (this.#isDone(task)) {
      this.#finish(task);
      return;
    }
    this.#world.scheduler.after(againMs, () => this.#runTask(task));
    const request = this.#requestFor(task);
    const leader = this.#leader;
    if (request === null || leader === undefined) return;
    this.#connections.call(this.#endpoint, leader.ordinal, request, ({ kind }) => {
      if (kind === 'binary-too-old' && !task.node.isMember) this.#tooOld(task.node);
    });
  }

  #membersNamed(name: string): readonly Member[] {
    return this.#cluster.settled.members.filter((member) => member.name === name);
  }

  #isDone({ kind, node }: Task): boolean {
    const members = this.#membersNamed(node.name);
    if (kind === 'remove') return members.length === 0;
    const { outgoing, voters } = this.#cluster.settled;
    return voters.includes(node.id) && members.length === 1 && outgoing.length === 0;
  }

  /** Null if the leader or the node itself does the next step. */
  #requestFor({ kind, node }: Task): CallRequest | null {
    const member = this.#membersNamed(node.name)[0];
    switch (kind) {
      case 'remove':
        if (member === undefined || !this.#mayRemove()) return null;
        return { kind: 'remove-member', id: member.id };
      case 'add': {
        const { id, name, ordinal, versionMax } = node;
        const isEmpty = node.host.isUp && !node.isMember;
        if (member !== undefined || !isEmpty) return null;
        const added = { id, name, address: toAddress(ordinal) };
        return { kind: 'add-member', member: added, machineVersionMax: versionMax };
      }
      case 'replace':
        return null;
      default:
        return unreachable(kind);
    }
  }

  #finish(task: Task): void {
    this.#task = null;
    this.#world.trace.add('operator completed', task.kind, toAddress(task.node.ordinal));
    if (task.kind === 'add') {
      this.#added += 1;
      return;
    }
    if (task.kind === 'remove') this.#removed += 1;
    else this.#replaced += 1;
    const leaving = task.kind === 'remove' ? task.node : task.leaving;
    const { scheduler } = this.#world;
    // During a partition, the operator doesn't know yet that the node can go. It may also still be
    // needed by the old voters.
    const partedMs = Math.max(0, this.#partedUntilMs - scheduler.nowMs);
    const delayMs = partedMs + this.#random.integer(0, retiresAfterMsMax);
    scheduler.after(delayMs, () => leaving.retire());
  }
}

function getOrdinal({ ordinal }: SimulatedNode): number {
  return ordinal;
}
