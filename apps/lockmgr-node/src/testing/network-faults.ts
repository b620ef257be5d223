/** Network faults: connections between nodes are cut for a while, in one direction or in both. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import type { LockmgrCluster } from '@windlass/testkit';
import type { OneWayNetwork } from './one-way-network.ts';
import type { Fault } from './process-faults.ts';

/** The number of followers whose traffic to and from the leader is dropped. */
const shapes = {
  'drop messages from the leader to one follower': { toLeader: 0, fromLeader: 1 },
  'drop messages from one follower to the leader': { toLeader: 1, fromLeader: 0 },
  'drop all messages from the leader': { toLeader: 0, fromLeader: 2 },
  'drop all messages to the leader': { toLeader: 2, fromLeader: 0 },
  'partition one follower from the leader': { toLeader: 1, fromLeader: 1 },
  'isolate the leader': { toLeader: 2, fromLeader: 2 },
} as const;

export function networkFaults(cluster: LockmgrCluster, network: OneWayNetwork): readonly Fault[] {
  const cuts = Object.entries(shapes).map(([name, { fromLeader, toLeader }]) => ({
    name,
    inject: async (random: Random) => {
      const { leader, followers } = await cluster.roles();
      const hit = random.chance(0.5) ? followers : followers.toReversed();
      for (const follower of hit.slice(0, fromLeader)) network.cut(leader, follower);
      for (const follower of hit.slice(0, toLeader)) network.cut(follower, leader);
      // Longer than the nodes wait for a leader whose connections are open.
      await sleep(random.integer(1_500, 2_500));
      network.heal();
    },
  }));
  const injectResume = async (random: Random) => resumeIsolated(cluster, network, random);
  return [...cuts, { name: 'pause the leader, and resume it isolated', inject: injectResume }];
}

/** The leader still believes that it leads, and can't learn otherwise. It must serve nothing. */
async function resumeIsolated(
  cluster: LockmgrCluster,
  network: OneWayNetwork,
  random: Random,
): Promise<void> {
  const { leader, followers } = await cluster.roles();
  await leader.pause();
  for (const follower of followers) {
    network.cut(leader, follower);
    network.cut(follower, leader);
  }
  // Long enough for the others to elect a new leader, and for the clients to continue there.
  await sleep(random.integer(2_000, 3_500));
  await leader.resume();
  await sleep(random.integer(500, 1_000));
  network.heal();
}
