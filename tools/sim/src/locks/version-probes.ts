/** How a leader learns which versions of the lock machine the members support: it asks each one. */
import type { NodeId } from '@windlass/raft';
import type { World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { SimulatedNode } from './node.ts';

/** @param heard runs in the asker's process, unless that has restarted in the meantime */
export function askForVersions(
  { cluster, world }: { readonly cluster: LockCluster; readonly world: World },
  asker: SimulatedNode,
  heard: (id: NodeId, program: number) => void,
): void {
  const { network } = world;
  const { replica } = asker;
  if (replica?.isServing !== true) return;
  for (const { id } of replica.raft.status().configuration.members) {
    const other = cluster.withId(id);
    if (other === undefined || other === asker) continue;
    const respond = () => {
      // The node at this place has a new ID now.
      if (other.id !== id) return;
      const { program } = other;
      network.send(other.place, asker.place, () => {
        if (asker.replica === replica) heard(id, program);
      });
    };
    network.send(asker.place, other.place, () => other.host.run(respond));
  }
}
