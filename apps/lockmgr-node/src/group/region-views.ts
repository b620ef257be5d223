/**
 * Computes which regions are available, and which could fail without a loss of quorum. Only the
 * leader knows which nodes are active.
 */
import { getMemberRegion, isQuorum, type NodeId, type RaftStatus } from '@windlass/raft';

type RegionView = {
  readonly id: string;
  /** True if a majority of its nodes responds to the leader. */
  readonly available: boolean;
  /** True if the other regions have a quorum without it. */
  readonly mayBeLost: boolean;
};

/** @returns an empty list if this node isn't the leader, or if the group has only one region */
export function computeRegionViews({
  configuration,
  progress,
}: Pick<RaftStatus, 'configuration' | 'progress'>): readonly RegionView[] {
  if (progress.length === 0) return [];
  const regions = new Map(configuration.members.map((each) => [each.id, getMemberRegion(each)]));
  const active = new Set(progress.flatMap((view) => (view.recentlyActive ? [view.id] : [])));
  const isAvailable = (nodes: readonly NodeId[]) =>
    2 * nodes.filter((node) => active.has(node)).length > nodes.length;
  return [...new Set(regions.values())]
    .filter((id) => id !== '')
    .toSorted()
    .map((id) => ({
      id,
      available: isAvailable(configuration.voters.filter((node) => regions.get(node) === id)),
      mayBeLost: isQuorum(configuration, (node) => active.has(node) && regions.get(node) !== id),
    }));
}
