/**
 * Handles a message: first the general rules about terms (paper, 5.1), then each kind.
 *
 * Next: election.ts, following.ts, replication.ts.
 */
import { unreachable } from '@windlass/base';
import {
  campaignForTransfer,
  handlePreVote,
  handleVote,
  handleVoteResponse,
  isInLease,
} from './election.ts';
import { followLeader, handleAppend, handleHeartbeat, handleSnapshot } from './following.ts';
import { type Message, MessageKind } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { handleAppendResponse, handleHeartbeatResponse } from './replication.ts';
import { becomeFollower } from './roles.ts';
import { RaftRole } from './types.ts';

/** Ignores messages for another node, for example for a former node at this address. */
export function step(node: NodeState, message: Message): void {
  if (message.to !== node.id || message.from === node.id) return;
  node.disconnected.delete(message.from);
  switch (message.kind) {
    case MessageKind.PreVote:
      handlePreVote(node, message);
      return;
    case MessageKind.PreVoteResponse:
      stepPreVoteResponse(node, message);
      return;
    case MessageKind.Vote:
      // Nodes that were removed or partitioned must not disrupt the cluster (dissertation, 4.2.3).
      if (message.term > node.term && !message.transfer && isInLease(node, message.from)) return;
      break;
    default:
  }
  if (message.term < node.term) {
    respondToStaleTerm(node, message);
    return;
  }
  if (message.term > node.term) becomeFollower(node, message.term, 0);
  stepInTerm(node, message);
}

function stepInTerm(node: NodeState, message: Message): void {
  const { kind } = message;
  switch (kind) {
    case MessageKind.Vote:
      handleVote(node, message);
      return;
    case MessageKind.VoteResponse:
      if (node.role === RaftRole.Candidate) handleVoteResponse(node, message);
      return;
    case MessageKind.Append:
      followLeader(node, message);
      handleAppend(node, message);
      return;
    case MessageKind.Heartbeat:
      followLeader(node, message);
      handleHeartbeat(node, message);
      return;
    case MessageKind.Snapshot:
      followLeader(node, message);
      handleSnapshot(node, message);
      return;
    case MessageKind.AppendResponse:
      if (node.isLeader) handleAppendResponse(node, message);
      return;
    case MessageKind.HeartbeatResponse:
      if (node.isLeader) handleHeartbeatResponse(node, message);
      return;
    case MessageKind.TimeoutNow:
      campaignForTransfer(node);
      return;
    case MessageKind.PreVote:
    case MessageKind.PreVoteResponse:
      return;
    default:
      unreachable(kind);
  }
}

/** With a granted vote, the term is that of the coming election. Otherwise, the sender's term. */
function stepPreVoteResponse(node: NodeState, message: Message): void {
  if (message.reject && message.term > node.term) {
    becomeFollower(node, message.term, 0);
    return;
  }
  if (node.role !== RaftRole.PreCandidate) return;
  if (!message.reject && message.term !== node.term + 1) return;
  handleVoteResponse(node, message);
}

/** Makes a leader of an older term step down. Ignores all other messages. */
function respondToStaleTerm(node: NodeState, message: Message): void {
  switch (message.kind) {
    case MessageKind.Append:
    case MessageKind.Heartbeat:
    case MessageKind.Snapshot: {
      const response = node.draft(MessageKind.AppendResponse, message.from);
      response.reject = true;
      response.index = message.index;
      node.send(response);
      return;
    }
    default:
  }
}
