/**
 * Leadership transfer (dissertation, 3.10). The leader accepts no new proposals, waits until the
 * target has the whole log, and then sends it TimeoutNow, which starts an election. If this takes
 * longer than one election timeout, the leader continues to lead.
 */
import { fail, ok, type Result } from '@windlass/base';
import { MessageKind } from './messages.ts';
import type { NodeState } from './node-state.ts';
import type { Progress } from './progress.ts';
import { type NodeId, ProposalRejection } from './types.ts';

/** @param to 0 for the voter with the most complete log */
export function transferLeadership(node: NodeState, to: NodeId): Result<NodeId, ProposalRejection> {
  if (!node.isLeader) return fail(ProposalRejection.NotLeader);
  if (node.transferee !== 0) {
    const same = to === 0 || to === node.transferee;
    return same ? ok(node.transferee) : fail(ProposalRejection.Transferring);
  }
  const target = to === 0 ? findMostAdvancedVoter(node) : votingPeer(node, to);
  if (target === null) return fail(ProposalRejection.InvalidConfiguration);
  node.transferee = target.id;
  node.transferElapsed = 0;
  continueTransfer(node, target);
  return ok(target.id);
}

/** Called after each response of the target. */
export function continueTransfer(node: NodeState, peer: Progress): void {
  if (peer.id !== node.transferee || peer.match !== node.log.lastIndex) return;
  node.send(node.draft(MessageKind.TimeoutNow, peer.id));
}

export function tickTransfer(node: NodeState): void {
  if (node.transferee === 0) return;
  node.transferElapsed += 1;
  if (node.transferElapsed >= node.settings.electionTicks) node.transferee = 0;
}

/** Prefers voters that responded recently, then the longest log, then the lowest ID. */
export function findMostAdvancedVoter(node: NodeState): Progress | null {
  let best: Progress | null = null;
  for (const peer of node.peers) {
    if (!node.configuration.voters.includes(peer.id)) continue;
    const better =
      best === null ||
      (peer.recentlyActive && !best.recentlyActive) ||
      (peer.recentlyActive === best.recentlyActive && peer.match > best.match);
    if (better) best = peer;
  }
  return best;
}

function votingPeer(node: NodeState, id: NodeId): Progress | null {
  return node.configuration.voters.includes(id) ? (node.peer(id) ?? null) : null;
}
