/** Decides when the clients of this node should connect to another one. */
import type { RaftGroup } from '../group/raft-group.ts';

/** Longer than an election in a region. New connections of all clients would only delay it. */
const leaderlessMsMax = 1_000;

type CheckedGroup = Pick<RaftGroup, 'runner' | 'self'>;

/** The check is true if this node isn't a member, or has found no leader for a while. */
export function createCutOffCheck(group: CheckedGroup, monotonicMs: () => number): () => boolean {
  let leaderlessSinceMs: number | null = null;
  return () => {
    const replica = group.runner?.replica;
    if (!replica?.configuration.members.some(({ id }) => id === group.self.id)) return true;
    if (replica.raft.leader !== 0) {
      leaderlessSinceMs = null;
      return false;
    }
    leaderlessSinceMs ??= monotonicMs();
    return monotonicMs() - leaderlessSinceMs >= leaderlessMsMax;
  };
}
