/**
 * The input and output of the Raft engine. The names are from the paper (Ongaro and Ousterhout, "In
 * Search of an Understandable Consensus Algorithm", 2014) and from Ongaro's dissertation.
 *
 * Next: messages.ts, then raft.ts.
 */
import type { Random } from '@windlass/base';

/** ID of a member, in [1, 2^53). A node that starts with an empty disk needs a new one. */
export type NodeId = number;

/** Names as in the paper. The metrics and the cluster status use them too. */
export const RaftRole = {
  Follower: 'follower',
  PreCandidate: 'pre-candidate',
  Candidate: 'candidate',
  Leader: 'leader',
} as const;
export type RaftRole = (typeof RaftRole)[keyof typeof RaftRole];

/** The same numbers as EntryKind in proto/windlass/lock/internal/v1/raft.proto. */
export const EntryKind = { Empty: 0, Command: 1, Configuration: 2 } as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

export type Entry = {
  /** Position in the log, from 1. */
  readonly index: number;
  /** Term of the leader that wrote it. Invariant: at least the term of the previous entry. */
  readonly term: number;
  readonly kind: EntryKind;
  /** Command: opaque. Configuration: an encoded Configuration. Empty: no data. */
  readonly data: Uint8Array;
};

/** Must be on disk before the node responds to a message. */
export type HardState = {
  /** Newest term seen. Never decreases. */
  readonly term: number;
  /** The node that this one voted for in that term, or 0. */
  readonly votedFor: NodeId;
  /** Last index known to be committed. A hint: without it, a start only takes longer. */
  readonly commit: number;
};

export type Member = { readonly id: NodeId; readonly name: string; readonly address: string };

/** The members. A configuration applies as soon as it is in the log (dissertation, chapter 4). */
export type Configuration = {
  /** Sorted. */
  readonly voters: readonly NodeId[];
  /** Voters of the previous configuration, sorted. Joint: while this list isn't empty. */
  readonly outgoing: readonly NodeId[];
  /** Sorted. None of them is in voters or outgoing. */
  readonly learners: readonly NodeId[];
  /** Name and address of each ID above, sorted by ID. */
  readonly members: readonly Member[];
};

export type SnapshotDescription = {
  /** Last index that the snapshot includes. */
  readonly index: number;
  /** Term of the entry at that index. */
  readonly term: number;
  /** The configuration at that index. */
  readonly configuration: Configuration;
};

export type RaftSettings = {
  readonly id: NodeId;
  /** Ticks without a leader before an election. Each timeout is random in [this, 2 × this). */
  readonly electionTicks: number;
  /**
   * Added to the election timeout while a silent leader is still connected, because it may only be
   * paused. A leader waits as much longer for a quorum that is connected. Safety doesn't depend on it.
   */
  readonly graceTicks: number;
  /** Ticks between heartbeats. Invariant: 2 × heartbeatTicks <= electionTicks. */
  readonly heartbeatTicks: number;
  /** Maximum bytes of entries in one message. A single entry may be larger. */
  readonly appendBytesMax: number;
  /** Maximum number of in-flight append messages per follower. */
  readonly inflightMessagesMax: number;
  /** Maximum in-flight bytes per follower. */
  readonly inflightBytesMax: number;
  /** Maximum bytes of uncommitted proposals. Beyond it, propose() returns an error. */
  readonly uncommittedBytesMax: number;
  readonly random: Random;
};

/** The content of the disk when a node starts. */
export type RaftStart = {
  readonly hardState: HardState;
  /** Null: the log begins at index 1, without members. */
  readonly snapshot: SnapshotDescription | null;
  /** The entries after the snapshot, without gaps. All of them are durable. */
  readonly entries: readonly Entry[];
  /** Last index that the state machine has applied. Usually the index of the snapshot. */
  readonly applied: number;
};

/** Write everything together with one sync, then call `persisted()`. */
export type PersistBatch = {
  /** Null if it hasn't changed. */
  readonly hardState: HardState | null;
  /** They replace all entries in the log from the first one's index on. */
  readonly entries: readonly Entry[];
  /** A snapshot from the leader. It replaces the log and the state; write it before the entries. */
  readonly snapshot: SnapshotDescription | null;
};

/** A read (or renewal) that may be served, because the leader's term has been confirmed. */
export type ReadReady = {
  /** What readIndex() returned. */
  readonly readId: number;
  /** Serve the read only after the state machine has applied this index. */
  readonly index: number;
};

export const ProposalRejection = {
  NotLeader: 'not-leader',
  /** A leadership transfer is in progress. */
  Transferring: 'transferring',
  /** uncommittedBytesMax is reached. */
  TooMuchUncommitted: 'too-much-uncommitted',
  /** Another configuration change is in progress. */
  ConfigurationPending: 'configuration-pending',
  /** The change isn't possible: for example, the member is unknown, or no voter would be left. */
  InvalidConfiguration: 'invalid-configuration',
} as const;
export type ProposalRejection = (typeof ProposalRejection)[keyof typeof ProposalRejection];

/** One step of a membership change. Several steps at once can need a joint configuration. */
export type ConfigurationChange =
  | { readonly kind: 'add-learner'; readonly member: Member }
  | { readonly kind: 'promote'; readonly id: NodeId }
  | { readonly kind: 'remove'; readonly id: NodeId }
  | { readonly kind: 'update'; readonly member: Member };

/** What the leader knows about a member. */
export type ProgressView = {
  readonly id: NodeId;
  /** Highest index known to be durable on the member. */
  readonly match: number;
  /** Next index to send. Invariant: match < next. */
  readonly next: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly recentlyActive: boolean;
};

export type RaftStatus = {
  readonly id: NodeId;
  readonly role: RaftRole;
  readonly term: number;
  /** 0 if unknown. */
  readonly leader: NodeId;
  /**
   * The node that will probably lead next. Set after this node has transferred its leadership,
   * until it hears from the new leader. Otherwise 0.
   */
  readonly successor: NodeId;
  /** True for a candidate whose election was started by a leadership transfer. */
  readonly isTransferCandidate: boolean;
  readonly commit: number;
  readonly lastIndex: number;
  /**
   * Last index on this node's own disk; 0 while a received snapshot is being written. The commit
   * index may be higher, but a snapshot must not be.
   */
  readonly durable: number;
  /** First index still in memory. */
  readonly firstIndex: number;
  readonly configuration: Configuration;
  /** Sorted by ID. Empty unless this node is the leader. */
  readonly progress: readonly ProgressView[];
};
