/**
 * Messages between nodes. All kinds have the same fields, so that V8 uses one hidden class on the
 * hot path. The comment of each kind lists the fields that it uses. Encoded as RaftMessage in
 * proto/windlass/lock/internal/v1/raft.proto.
 */
import type { Entry, NodeId, SnapshotDescription } from './types.ts';

export const MessageKind = {
  /** index and logTerm of the candidate's last entry; term is the term of the coming election. */
  PreVote: 1,
  /** reject. */
  PreVoteResponse: 2,
  /** index and logTerm of the candidate's last entry; transfer. */
  Vote: 3,
  /** reject. */
  VoteResponse: 4,
  /** index and logTerm of the entry before `entries`; entries; commit; readSequence. */
  Append: 5,
  /**
   * index up to which the log matches and is durable; readSequence. If rejected: reject, the
   * rejected index, and in hintIndex and hintTerm the last position where the logs may match.
   */
  AppendResponse: 6,
  /** commit (never higher than what the receiver is known to have); readSequence. */
  Heartbeat: 7,
  /** readSequence. */
  HeartbeatResponse: 8,
  /**
   * snapshot. The transport sends the state separately, and calls step() when it has arrived. The
   * response is an AppendResponse. The sender's side reports the result to reportSnapshot().
   */
  Snapshot: 9,
  /** Start an election immediately. */
  TimeoutNow: 10,
} as const;
export type MessageKind = (typeof MessageKind)[keyof typeof MessageKind];

export type Message = {
  readonly kind: MessageKind;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
  readonly reject: boolean;
  readonly hintIndex: number;
  readonly hintTerm: number;
  /** Number of the leader's newest round of read confirmations (dissertation, 6.4). */
  readonly readSequence: number;
  /** The leader started this election, so nodes vote even if they have just heard from it. */
  readonly transfer: boolean;
  readonly snapshot: SnapshotDescription | null;
};

/** A message under construction. Don't change it after it is sent. */
export type MessageDraft = { -readonly [Field in keyof Message]: Message[Field] };

const noEntries: readonly Entry[] = [];

/** A message whose optional fields are all 0, false, empty or null. */
export function newMessage(
  kind: MessageKind,
  from: NodeId,
  to: NodeId,
  term: number,
): MessageDraft {
  return {
    kind,
    from,
    to,
    term,
    index: 0,
    logTerm: 0,
    commit: 0,
    entries: noEntries,
    reject: false,
    hintIndex: 0,
    hintTerm: 0,
    readSequence: 0,
    transfer: false,
    snapshot: null,
  };
}
