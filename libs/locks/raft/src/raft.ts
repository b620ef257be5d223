/**
 * The Raft engine of one node. It takes messages, ticks and proposals, and returns a Ready. It does
 * no I/O and reads no clock. The caller's loop:
 *
 *   on a message, a tick or a proposal: raft.step(…), raft.tick(), raft.propose(…)
 *   at the end of each turn, while raft.hasReady():
 *     const { messages, persist, committed, reads, readsLost } = raft.ready()
 *     send messages; start to write persist; apply committed; serve reads
 *   when the write is durable: raft.persisted()
 *
 * Next: types.ts for the input and output, step.ts for how messages are handled, roles.ts for the
 * states.
 */
import { assert, fail, ok, type Result } from '@windlass/base';
import { batchWritten, nextBatch } from './disk.ts';
import { campaign, recordDisconnection, tickElection, tickQuorum } from './election.ts';
import { proposeConfiguration } from './membership.ts';
import type { Message } from './messages.ts';
import { NodeState } from './node-state.ts';
import { appendOwn } from './own-entries.ts';
import { readIndex } from './reads.ts';
import {
  collectMessages,
  hasMessagesDue,
  reportSnapshot,
  reportUnreachable,
  tickHeartbeat,
} from './replication.ts';
import { step } from './step.ts';
import { tickTransfer, transferLeadership } from './transfer.ts';
import {
  type Configuration,
  type ConfigurationChange,
  type Entry,
  EntryKind,
  type NodeId,
  type PersistBatch,
  type ProgressView,
  ProposalRejection,
  RaftRole,
  type RaftSettings,
  type RaftStart,
  type RaftStatus,
  type ReadReady,
  type SnapshotDescription,
} from './types.ts';

/** Maximum bytes of committed entries per ready(). A single entry may be larger. */
const committedBytesMax = 256 * 1024;

export type Proposed = {
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly term: number;
};

/**
 * What the caller must do, in this order: send `messages`, start to write `persist`, apply
 * `committed`, serve the `reads` whose index is applied. When `persist` is durable, call
 * `persisted()` and then `ready()` again. Only then do you get the messages that depend on the
 * write.
 */
export type Ready = {
  /** For several receivers. Keep the order of the messages for the same receiver. */
  readonly messages: readonly Message[];
  /** Only one write runs at a time. Until it is durable, this is null and new data waits. */
  readonly persist: PersistBatch | null;
  /** Apply each entry once, in this order. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadReady[];
  /** Reads that will never be confirmed, because the node has lost its leadership. */
  readonly readsLost: readonly number[];
};

export class Raft {
  readonly #node: NodeState;

  constructor(settings: RaftSettings, start: RaftStart) {
    this.#node = new NodeState(settings, start);
  }

  /** Advances the time for elections, heartbeats, the quorum check and leadership transfers. */
  tick(): void {
    const node = this.#node;
    if (!node.isLeader) {
      tickElection(node);
      return;
    }
    tickTransfer(node);
    tickQuorum(node);
    tickHeartbeat(node);
  }

  /** Handles a message. Pass in a Snapshot message only when its state has arrived completely. */
  step(message: Message): void {
    step(this.#node, message);
  }

  /**
   * Adds one Command entry for each item: all or none. The bytes aren't copied, so don't change
   * them later.
   */
  propose(data: readonly Uint8Array[]): Result<Proposed, ProposalRejection> {
    const node = this.#node;
    if (!node.isLeader) return fail(ProposalRejection.NotLeader);
    if (node.transferee !== 0) return fail(ProposalRejection.Transferring);
    assert(data.length > 0, 'a proposal has at least one item');
    let bytes = 0;
    for (const item of data) bytes += item.length;
    const limit = node.settings.uncommittedBytesMax;
    if (node.uncommittedBytes > 0 && node.uncommittedBytes + bytes > limit) {
      return fail(ProposalRejection.TooMuchUncommitted);
    }
    const firstIndex = node.log.lastIndex + 1;
    for (const item of data) appendOwn(node, EntryKind.Command, item);
    return ok({ firstIndex, lastIndex: node.log.lastIndex, term: node.term });
  }

  /**
   * Changes the members, with a joint configuration if more than one voter is added or removed. The
   * change is complete when the newest configuration entry is committed and not joint.
   */
  proposeConfiguration(
    changes: readonly ConfigurationChange[],
  ): Result<{ readonly index: number; readonly term: number }, ProposalRejection> {
    return proposeConfiguration(this.#node, changes);
  }

  /** Returns the ID of the read. The result is in a later ready(): `reads` or `readsLost`. */
  readIndex(): Result<number, ProposalRejection> {
    return readIndex(this.#node);
  }

  /** Transfers the leadership to a voter, or with 0 to the most up-to-date one. Returns its ID. */
  transferLeadership(to: NodeId): Result<NodeId, ProposalRejection> {
    return transferLeadership(this.#node, to);
  }

  /** Starts an election with a pre-vote, if this node can be elected and isn't the leader. */
  campaign(): void {
    campaign(this.#node);
  }

  /**
   * True if ready() would return something.
   *
   * @param committedMax as for ready()
   */
  hasReady(committedMax = Number.POSITIVE_INFINITY): boolean {
    const node = this.#node;
    const { log } = node;
    return (
      node.outbox.length > 0 ||
      (node.outstanding === null && node.needsWrite()) ||
      (committedMax > 0 && log.commit > log.applied && node.receivedSnapshot === null) ||
      node.reads.hasOutcome(log.applied) ||
      hasMessagesDue(node)
    );
  }

  /**
   * Returns what the caller must do now. Everything is returned only once. See Ready for the order.
   *
   * @param committedMax maximum number of committed entries to return. The rest waits, and so do
   *   reads that depend on it.
   */
  ready(committedMax = Number.POSITIVE_INFINITY): Ready {
    const node = this.#node;
    collectMessages(node);
    const persist = nextBatch(node);
    const messages = node.outbox;
    if (messages.length > 0) node.outbox = [];
    // Entries after a received snapshot wait until the caller has the snapshot.
    const committed =
      node.receivedSnapshot === null ? node.log.takeCommitted(committedBytesMax, committedMax) : [];
    const reads = node.reads.takeReady(node.log.applied);
    const readsLost = node.reads.takeLost();
    return { messages, persist, committed, reads, readsLost };
  }

  /** Call it when the last PersistBatch is durable. */
  persisted(): void {
    batchWritten(this.#node);
  }

  /**
   * A snapshot of this node is durable. Followers that are too far behind get it. It must not be
   * ahead of the log on disk (RaftStatus.durable). Otherwise, old entries of a former leader could
   * follow it after a crash. Ignored if a newer snapshot was received in the meantime.
   */
  snapshotAvailable(description: SnapshotDescription): void {
    const node = this.#node;
    if (description.index < node.log.firstIndex) return;
    assert(description.index <= node.log.applied, 'a snapshot has only applied entries');
    assert(description.index <= node.log.durable, 'a snapshot is not ahead of the log on disk');
    if (description.index > (node.ownSnapshot?.index ?? 0)) node.ownSnapshot = description;
  }

  /** The smallest index >= `first` from which the entries up to `last` fit into `bytesMax`. */
  firstWithin(first: number, last: number, bytesMax: number): number {
    return this.#node.log.firstWithin(first, last, bytesMax);
  }

  /** Removes the entries up to an index from memory. This node's snapshot must include them. */
  compact(index: number): void {
    const node = this.#node;
    if (index < node.log.firstIndex) return;
    assert(index <= (node.ownSnapshot?.index ?? 0), 'a snapshot includes the removed entries');
    node.log.compact(index);
    node.configurations.compact(index);
  }

  /** Messages to a member may be lost. The leader checks again which entries it has. */
  reportUnreachable(id: NodeId): void {
    reportUnreachable(this.#node, id);
  }

  /** All connections to a member have closed. Until its next message, it gets no grace period. */
  reportDisconnected(id: NodeId): void {
    reportUnreachable(this.#node, id);
    recordDisconnection(this.#node, id);
  }

  /** Call it when the transfer of a snapshot to a member has finished. */
  reportSnapshot(id: NodeId, arrived: boolean): void {
    reportSnapshot(this.#node, id, arrived);
  }

  /** The configuration at an index of the log, for the description of a snapshot. */
  configurationAt(index: number): Configuration {
    return this.#node.configurations.at(index);
  }

  get role(): RaftRole {
    return this.#node.role;
  }

  get term(): number {
    return this.#node.term;
  }

  /** The leader that this node knows (maybe itself), or 0. */
  get leader(): NodeId {
    return this.#node.leader;
  }

  status(): RaftStatus {
    const { id, role, term, leader, successor, log, configuration } = this.#node;
    return {
      id,
      role,
      term,
      leader,
      successor: leader === 0 ? successor : 0,
      isTransferCandidate: role === RaftRole.Candidate && this.#node.transferElection,
      commit: log.commit,
      lastIndex: log.lastIndex,
      durable: log.durable,
      firstIndex: log.firstIndex,
      configuration,
      progress: this.#progress(),
    };
  }

  #progress(): readonly ProgressView[] {
    const node = this.#node;
    if (!node.isLeader) return [];
    const own: ProgressView = {
      id: node.id,
      match: node.log.durable,
      next: node.log.lastIndex + 1,
      state: 'replicate',
      recentlyActive: true,
    };
    const views = [own, ...node.peers.map((peer) => peer.view())];
    return views.sort((left, right) => left.id - right.id);
  }
}
