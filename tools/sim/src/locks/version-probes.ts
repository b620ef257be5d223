/** A leader probes each member for the versions of the lock machine that it supports. */
import type { NodeId } from '@windlass/raft';
import type { World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { SimulatedNode } from './node.ts';

/** @param onVersion runs in the caller's process, unless that has restarted in the meantime */
export function probeVersions(
  { cluster, world }: { readonly cluster: LockCluster; readonly world: World },
  caller: SimulatedNode,
  onVersion: (id: NodeId, versionMax: number) => void,
): void {
  const { network } = world;
  const { replica } = caller;
  if (replica?.isServing !== true) return;
  for (const { id } of replica.raft.status().configuration.members) {
    const other = cluster.withId(id);
    if (other === undefined || other === caller) continue;
    const respond = () => {
      // The node with this ordinal has a new ID now.
      if (other.id !== id) return;
      const { versionMax } = other;
      network.send(other.ordinal, caller.ordinal, () => {
        if (caller.replica === replica) onVersion(id, versionMax);
      });
    };
    network.send(caller.ordinal, other.ordinal, () => other.host.run(respond));
  }
}
