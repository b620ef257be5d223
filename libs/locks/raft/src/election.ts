/**
 * Elections (paper, 5.2 and 5.4.1). With Pre-Vote (dissertation, 9.6), a node that can't win
 * doesn't increase the term of other nodes. With CheckQuorum (dissertation, 6.2), a leader
 * without followers steps down. Both wait longer for a silent node that is still connected (ADR 0111).
 *
 * Next: following.ts.
 */
import { isVoter, memberIds } from './configuration.ts';
import { type Message, MessageKind } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { appendOwn } from './own-entries.ts';
import type { Progress } from './progress.ts';
import { isQuorum, quorumValue, voteOutcome } from './quorum.ts';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.ts';
import { EntryKind, type NodeId, RaftRole } from './types.ts';

const noData = new Uint8Array(0);

/** Decay of `lateness` (the leader's recent delay) per tick. It halves within 500 ticks. */
const latenessDecay = 0.9986;

/** The election timeout grows by this many ticks for each tick that the leader was late. */
const extensionPerLateness = 3;
/** Limit of that extension, in election timeouts. */
const extensionMax = 2;

/** Maximum growth of the timeout after failed elections. Votes need two disk writes in sequence. */
const electionGrowthMax = 16;

/** Starts an election, if this node can be elected and isn't the leader. */
export function campaign(node: NodeState): void {
  if (node.isLeader || !node.isPromotable) return;
  becomePreCandidate(node);
  requestVotes(node);
  countVotes(node);
}

/** The leader started this election, so it needs no pre-vote. */
export function campaignForTransfer(node: NodeState): void {
  if (node.isLeader || !node.isPromotable) return;
  becomeCandidate(node, true);
  requestVotes(node);
}

/** Counts this node's own vote, if it is durable. */
export function countOwnVote(node: NodeState): void {
  if (node.role !== RaftRole.Candidate) return;
  if (node.durableTerm !== node.term || node.durableVote !== node.id) return;
  node.votes.set(node.id, true);
  countVotes(node);
}

export function tickElection(node: NodeState): void {
  node.electionElapsed += 1;
  node.lateness *= latenessDecay;
  if (node.electionElapsed < getElectionTimeout(node)) return;
  if (node.isPromotable) campaign(node);
  // A node that can't be elected must also notice that its leader is gone.
  else if (node.leader !== 0) becomeFollower(node, node.term, 0);
}

/**
 * A machine that is short of CPU delays messages, and an election would only add load. So if a leader
 * (or its quorum) was late, the election timeout grows by three times that delay. The limit is two
 * election timeouts: a dead leader must be replaced, and clients must not wait for a partitioned
 * leader.
 */
export function recordLateness(node: NodeState): void {
  const { electionElapsed, lateness: latenessBefore, settings } = node;
  const lateness = Math.min(
    electionElapsed - settings.heartbeatTicks,
    (extensionMax * settings.electionTicks) / extensionPerLateness,
  );
  node.lateness = Math.max(latenessBefore, lateness);
}

/** Only the connections to the leader matter, and for a leader, those to its members. */
export function recordDisconnection(node: NodeState, id: NodeId): void {
  if (id !== node.leader && node.peer(id) === undefined) return;
  node.disconnected.add(id);
  // All followers notice a crash at once. If they are overdue, only the random part of their
  // timeouts keeps them from splitting the vote.
  const isOverdue = id === node.leader && node.electionElapsed >= node.electionTimeout;
  if (isOverdue) node.electionElapsed = node.settings.electionTicks - 1;
}

/** True if this node is connected to its leader, or a leader to a quorum. */
function isConnected({ configuration, disconnected, isLeader, leader }: NodeState): boolean {
  if (!isLeader) return !disconnected.has(leader);
  return isQuorum(configuration, (id) => !disconnected.has(id));
}

/** Extra ticks for a leader (or a quorum) that may only be short of CPU. */
function getExtension(node: NodeState): number {
  if (!isConnected(node)) return 0;
  return Math.max(node.settings.graceTicks, extensionPerLateness * node.lateness);
}

/**
 * Ticks until this node starts an election, or until a leader steps down. If terms pass without a
 * leader, disk writes may take longer than elections. So the timeout doubles with each term. A
 * pre-vote needs no disk.
 */
function getElectionTimeout(node: NodeState): number {
  const { electionTimeout, leader, leaderlessTerms, role } = node;
  if (leader !== 0) return electionTimeout + getExtension(node);
  if (role === RaftRole.PreCandidate) return electionTimeout;
  const failedElections = Math.max(leaderlessTerms - 1, 0);
  return electionTimeout * Math.min(2 ** failedElections, electionGrowthMax);
}

/** A leader steps down if no quorum has responded within the election timeout. */
export function tickQuorum(node: NodeState): void {
  node.leaderTicks += 1;
  node.lateness *= latenessDecay;
  for (const peer of node.peers) {
    peer.recentlyActive = node.leaderTicks - peer.lastContact < node.settings.electionTicks;
  }
  node.electionElapsed = getTicksSinceQuorum(node);
  if (node.electionElapsed < getElectionTimeout(node)) return;
  // If this node is re-elected, no other node could take over, so it should wait longer next time.
  recordLateness(node);
  becomeFollower(node, node.term, 0);
}

/** Call it for each response to the leader. */
export function recordResponse(node: NodeState, peer: Progress): void {
  peer.lastContact = node.leaderTicks;
  peer.recentlyActive = true;
  if (node.electionElapsed <= node.settings.heartbeatTicks) return;
  const silence = getTicksSinceQuorum(node);
  if (silence === node.electionElapsed) return;
  recordLateness(node);
  node.electionElapsed = silence;
}

function getTicksSinceQuorum({ configuration, getLastContact, leaderTicks }: NodeState): number {
  return leaderTicks - quorumValue(configuration, getLastContact);
}

/**
 * True if this node ignores the candidate, because it has heard from its leader (or a leader from
 * its quorum) within the shortest election timeout, including the grace period. The leader itself
 * may be a candidate, for example after a restart.
 */
export function isInLease(node: NodeState, candidate: NodeId): boolean {
  const { leader, electionElapsed, settings } = node;
  if (leader === 0 || leader === candidate) return false;
  const graceTicks = isConnected(node) ? settings.graceTicks : 0;
  return electionElapsed < settings.electionTicks + graceTicks;
}

/** The message's term is that of the coming election. It doesn't change this node's term. */
export function handlePreVote(node: NodeState, message: Message): void {
  // The leader has stepped down or restarted, so there is no reason to wait for it.
  const hasLeaderResigned = message.from === node.leader && message.term > node.term;
  if (hasLeaderResigned) becomeFollower(node, node.term, 0);
  if (isInLease(node, message.from)) return;
  const granted = message.term > node.term && isUpToDate(node, message);
  const response = node.draft(MessageKind.PreVoteResponse, message.from);
  response.reject = !granted;
  response.term = granted ? message.term : node.term;
  node.send(response);
}

/** step() ensures that the message has this node's term. */
export function handleVote(node: NodeState, message: Message): void {
  const free = node.votedFor === message.from || (node.votedFor === 0 && node.leader === 0);
  const granted = free && isUpToDate(node, message);
  const response = node.draft(MessageKind.VoteResponse, message.from);
  response.reject = !granted;
  if (granted) {
    node.votedFor = message.from;
    node.electionElapsed = 0;
  }
  node.hold(response);
}

export function handleVoteResponse(node: NodeState, message: Message): void {
  if (!node.votes.has(message.from)) node.votes.set(message.from, !message.reject);
  countVotes(node);
}

/** Paper, 5.4.1: the higher last term wins. If the terms are equal, the longer log wins. */
function isUpToDate(node: NodeState, message: Message): boolean {
  const { lastTerm, lastIndex } = node.log;
  return message.logTerm > lastTerm || (message.logTerm === lastTerm && message.index >= lastIndex);
}

function requestVotes(node: NodeState): void {
  const preVote = node.role === RaftRole.PreCandidate;
  for (const id of memberIds(node.configuration)) {
    if (id === node.id || !isVoter(node.configuration, id)) continue;
    const request = node.draft(preVote ? MessageKind.PreVote : MessageKind.Vote, id);
    request.index = node.log.lastIndex;
    request.logTerm = node.log.lastTerm;
    request.transfer = node.transferElection;
    if (preVote) {
      request.term = node.term + 1;
      node.send(request);
    } else {
      // After this, the node must never forget that it was a candidate in this term, with this log.
      node.hold(request);
    }
  }
}

function countVotes(node: NodeState): void {
  switch (voteOutcome(node.configuration, node.getVote)) {
    case 'won':
      if (node.role === RaftRole.PreCandidate) {
        becomeCandidate(node, false);
        requestVotes(node);
      } else {
        // Voters that respond late now will probably be late again.
        recordLateness(node);
        becomeLeader(node);
        appendOwn(node, EntryKind.Empty, noData);
      }
      return;
    case 'lost':
      becomeFollower(node, node.term, 0);
      return;
    case 'pending':
  }
}
