/** Faults for the processes of lock managers. Each fault is over when its promise resolves. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import type { LockmgrCluster, LockmgrNode } from '@windlass/testkit';

export type Fault = { readonly name: string; readonly inject: (random: Random) => Promise<void> };

type Nodes = readonly LockmgrNode[];

/** Long enough for many requests, and so short that the leader doesn't step down. */
const isolationMsMax = 300;
const downtimeMsMax = 800;

export function processFaults(cluster: LockmgrCluster): readonly Fault[] {
  const follower = async (random: Random) => random.pick((await cluster.roles()).followers);
  const downtimeMs = (random: Random) => random.integer(0, downtimeMsMax);
  const pauseMs = (random: Random) => random.integer(1_500, 3_000);
  return [
    {
      name: 'kill the leader',
      inject: async (random) => killAndRestart([await cluster.leader()], downtimeMs(random)),
    },
    {
      name: 'restart the leader',
      inject: async () => restart(await cluster.leader()),
    },
    {
      name: 'pause the leader',
      inject: async (random) => pauseAndResume([await cluster.leader()], pauseMs(random)),
    },
    {
      name: 'kill a follower',
      inject: async (random) => killAndRestart([await follower(random)], downtimeMs(random)),
    },
    {
      name: 'pause a follower',
      inject: async (random) => pauseAndResume([await follower(random)], pauseMs(random)),
    },
    {
      name: 'freeze the followers and kill the leader',
      inject: async (random) => {
        const { leader, followers } = await cluster.roles();
        await killWhileIsolated([leader], followers, random);
      },
    },
    {
      name: 'restart all, one after the other',
      inject: async () => rollingRestart(cluster),
    },
  ];
}

/**
 * Restarts all nodes like a rollout: the next one follows when the last one is ready, and
 * `isNextDue` has resolved.
 */
export async function rollingRestart(
  cluster: LockmgrCluster,
  isNextDue: () => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  for (const node of cluster.nodes) {
    await restart(node);
    await isNextDue();
  }
}

async function restart(node: LockmgrNode): Promise<void> {
  const { code, signal } = await node.stop();
  if (code !== 0) throw new Error(`${node.name} exited with ${code ?? signal} after SIGTERM`);
  await node.start();
}

export async function killAndRestart(nodes: Nodes, downtimeMs: number): Promise<void> {
  await forEachNode(nodes, (node) => node.kill());
  await sleep(downtimeMs);
  await forEachNode(nodes, (node) => node.start());
}

export async function pauseAndResume(nodes: Nodes, pauseMs: number): Promise<void> {
  await forEachNode(nodes, (node) => node.pause());
  await sleep(pauseMs);
  await forEachNode(nodes, (node) => node.resume());
}

/**
 * Pauses `others`, then kills `nodes`. Whatever `nodes` acknowledged in between was never
 * replicated, so it would be lost.
 */
export async function killWhileIsolated(
  nodes: Nodes,
  others: Nodes,
  random: Random,
): Promise<void> {
  await forEachNode(others, (node) => node.pause());
  await sleep(random.integer(20, isolationMsMax));
  await forEachNode(nodes, (node) => node.kill());
  await forEachNode(others, (node) => node.resume());
  await sleep(random.integer(0, downtimeMsMax));
  await forEachNode(nodes, (node) => node.start());
}

export async function forEachNode(
  nodes: Nodes,
  act: (node: LockmgrNode) => Promise<unknown>,
): Promise<void> {
  await Promise.all(nodes.map(act));
}
