/**
 * The state of a node, and the rule for sending messages. Use `hold` for messages that depend on
 * data that isn't on disk yet, and `send` for all others. The role and the term change only in
 * roles.ts. The state of disk writes changes only in disk.ts.
 *
 * Next: roles.ts.
 */
import { assert } from '@windlass/base';
import { adoptEntries } from './adopt-entries.ts';
import { ConfigurationHistory, emptyConfiguration, isVoter } from './configuration.ts';
import { RaftLog } from './log.ts';
import { type Message, type MessageDraft, MessageKind, newMessage } from './messages.ts';
import { PendingReads } from './pending-reads.ts';
import type { Progress } from './progress.ts';
import type { ValueGetter } from './quorum.ts';
import {
  type Configuration,
  type NodeId,
  type PersistBatch,
  RaftRole,
  type RaftSettings,
  type RaftStart,
  type SnapshotDescription,
} from './types.ts';

export class NodeState {
  readonly id: NodeId;
  readonly settings: RaftSettings;
  readonly log: RaftLog;
  readonly configurations: ConfigurationHistory;
  readonly reads = new PendingReads();

  role: RaftRole = RaftRole.Follower;
  term: number;
  votedFor: NodeId;
  leader: NodeId = 0;
  /** Number of terms since this node last knew a leader, or since it started. */
  leaderlessTerms = 0;

  /** Ticks since the last contact with the leader (for a leader: a quorum), vote or role change. */
  electionElapsed = 0;
  /** Random in [electionTicks, 2 × electionTicks). Drawn again at each change of role. */
  electionTimeout: number;
  /** Recent delay of the leader (for a leader: of its quorum), in ticks. See recordLateness(). */
  lateness = 0;
  /** Nodes whose connections have closed since their last message. */
  readonly disconnected = new Set<NodeId>();
  /** Only for candidates and pre-candidates. */
  readonly votes = new Map<NodeId, boolean>();
  /** This election was started by a leadership transfer. */
  transferElection = false;

  /** Only for leaders: the other members, sorted by ID. */
  peers: Progress[] = [];
  /** Ticks since this node became the leader. */
  leaderTicks = 0;
  heartbeatElapsed = 0;
  uncommittedBytes = 0;
  /** Target of the current leadership transfer, or 0. */
  transferee: NodeId = 0;
  transferElapsed = 0;
  /** Target of the transfer that ended this node's leadership, until the next role change; or 0. */
  successor: NodeId = 0;

  /** Sent with the next ready(). */
  outbox: Message[] = [];
  /** Sent when the current write is durable. */
  heldForWrite: MessageDraft[] = [];
  /** Sent when the next write is durable. */
  heldForNextWrite: MessageDraft[] = [];
  /** The current write. There is at most one. */
  outstanding: PersistBatch | null = null;
  /** `given…`: the hard state last passed to the disk. `durable…`: the durable one. */
  givenTerm: number;
  givenVote: NodeId;
  givenCommit: number;
  durableTerm: number;
  durableVote: NodeId;
  /** A received snapshot that hasn't been passed to the disk yet. */
  receivedSnapshot: SnapshotDescription | null = null;
  /** This node's durable snapshot. Followers that are too far behind get it. */
  ownSnapshot: SnapshotDescription | null;

  constructor(settings: RaftSettings, start: RaftStart) {
    checkSettings(settings);
    const { hardState, snapshot } = start;
    this.id = settings.id;
    this.settings = settings;
    this.log = new RaftLog(snapshot, start.entries);
    this.configurations = new ConfigurationHistory(
      snapshot?.index ?? 0,
      snapshot?.configuration ?? emptyConfiguration,
    );
    adoptEntries(this.configurations, start.entries);
    assert(
      hardState.term >= this.log.lastTerm,
      'the term on disk is at least the last term in the log',
    );
    assert(start.applied <= this.log.lastIndex, 'applied entries are in the log');
    assert(start.applied >= this.log.applied, 'the snapshot was applied');
    // The commit index is a hint. It may have been written before the entries that it refers to.
    this.log.commitTo(Math.min(Math.max(hardState.commit, start.applied), this.log.lastIndex));
    this.log.applied = start.applied;
    this.term = hardState.term;
    this.votedFor = hardState.votedFor;
    this.givenTerm = hardState.term;
    this.givenVote = hardState.votedFor;
    this.givenCommit = hardState.commit;
    this.durableTerm = hardState.term;
    this.durableVote = hardState.votedFor;
    this.ownSnapshot = snapshot;
    this.electionTimeout = this.drawElectionTimeout();
  }

  get configuration(): Configuration {
    return this.configurations.current;
  }

  get isLeader(): boolean {
    return this.role === RaftRole.Leader;
  }

  /**
   * True if this node can be elected: it is a voter in the newest or in the newest committed
   * configuration. A member whose removal isn't committed yet may be the only one that can win
   * (dissertation, 4.2.2).
   */
  get isPromotable(): boolean {
    if (this.receivedSnapshot !== null) return false;
    const committed = this.configurations.at(this.log.commit);
    return isVoter(this.configuration, this.id) || isVoter(committed, this.id);
  }

  /** A leader's commit index is up to date only after an entry of its own term is committed. */
  get hasCommittedInTerm(): boolean {
    return this.log.termAt(this.log.commit) === this.term;
  }

  drawElectionTimeout(): number {
    const { electionTicks, random } = this.settings;
    return random.integer(electionTicks, 2 * electionTicks - 1);
  }

  peer(id: NodeId): Progress | undefined {
    for (const progress of this.peers) if (progress.id === id) return progress;
    return undefined;
  }

  draft(kind: MessageKind, to: NodeId): MessageDraft {
    return newMessage(kind, this.id, to, this.term);
  }

  /** Sends a message that doesn't depend on unwritten data. */
  send(message: Message): void {
    this.outbox.push(message);
  }

  /** Sends a message as soon as all current data is durable. */
  hold(message: MessageDraft): void {
    if (this.needsWrite()) mergeInto(this.heldForNextWrite, message);
    else if (this.outstanding !== null) mergeInto(this.heldForWrite, message);
    else this.outbox.push(message);
  }

  /** True if data that messages depend on hasn't been passed to the disk yet. */
  needsWrite(): boolean {
    return (
      this.term !== this.givenTerm ||
      this.votedFor !== this.givenVote ||
      this.receivedSnapshot !== null ||
      this.log.hasUnwritten()
    );
  }

  /** Values to count majorities over. Created once, because every response needs them. */
  readonly getDurableIndex: ValueGetter = (id) =>
    id === this.id ? this.log.durable : (this.peer(id)?.match ?? 0);

  readonly getReadSequence: ValueGetter = (id) =>
    id === this.id ? this.reads.sequence : (this.peer(id)?.readSequence ?? 0);

  readonly getLastContact: ValueGetter = (id) =>
    id === this.id ? this.leaderTicks : (this.peer(id)?.lastContact ?? 0);

  readonly getVote: ValueGetter = (id) => {
    const vote = this.votes.get(id);
    if (vote === undefined) return 0;
    return vote ? 1 : -1;
  };
}

/** Merges all append responses that wait for the same write: the highest index covers them. */
function mergeInto(held: MessageDraft[], message: MessageDraft): void {
  const last = held.at(-1);
  if (
    last !== undefined &&
    last.kind === MessageKind.AppendResponse &&
    message.kind === MessageKind.AppendResponse &&
    last.to === message.to &&
    last.term === message.term
  ) {
    last.index = Math.max(last.index, message.index);
    last.readSequence = Math.max(last.readSequence, message.readSequence);
    return;
  }
  held.push(message);
}

function checkSettings(settings: RaftSettings): void {
  const { id, electionTicks, heartbeatTicks, inflightMessagesMax } = settings;
  assert(Number.isSafeInteger(id) && id > 0, 'an ID is an integer above 0');
  assert(heartbeatTicks > 0, 'heartbeatTicks is above 0');
  assert(2 * heartbeatTicks <= electionTicks, 'electionTicks is at least 2 × heartbeatTicks');
  assert(inflightMessagesMax > 0, 'inflightMessagesMax is above 0');
}
