/** Where the members of a group run. Those on the same Kubernetes node fail together. */
import { isQuorum, type NodeId, type RaftStatus } from '@windlass/raft';

export class Placement {
  /** The Kubernetes node that each member has last reported; '' if it runs on none. */
  readonly nodes = new Map<NodeId, string>();
  /** True if the operator wants no warning about shared nodes. */
  readonly allowsShared: boolean;

  constructor(allowsShared: boolean) {
    this.allowsShared = allowsShared;
  }

  /**
   * The Kubernetes nodes whose loss would stop the group only because several voters share them.
   * Sorted. Empty if this node isn't the leader, because only that knows who is active.
   */
  findShared({ configuration, progress }: Pick<RaftStatus, 'configuration' | 'progress'>) {
    const up = progress.flatMap(({ id, recentlyActive }) => (recentlyActive ? id : []));
    const survives = (...lost: readonly NodeId[]) =>
      isQuorum(configuration, (id) => up.includes(id) && !lost.includes(id));
    return [...Map.groupBy(up, (id) => this.nodes.get(id) ?? '')]
      .filter(([name, ids]) => name !== '' && !survives(...ids) && ids.every((id) => survives(id)))
      .map(([name]) => name)
      .toSorted();
  }
}
