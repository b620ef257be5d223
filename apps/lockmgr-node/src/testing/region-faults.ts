/**
 * Faults for whole regions with GLOBAL locks. Each fault is over when the group could lose any one
 * of its regions again.
 */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@windlass/base';
import { useLocks } from '@windlass/lock-client/testing';
import {
  eventually,
  type LockmgrCluster,
  type LockmgrNode,
  type LockmgrRegions,
} from '@windlass/testkit';
import type { Credentials } from './client-auth.ts';
import { connectOperator } from './operator.ts';
import {
  type Fault,
  forEachNode,
  killAndRestart,
  killWhileIsolated,
  pauseAndResume,
} from './process-faults.ts';
import { patiently } from './test-cluster.ts';

/** Cuts a region off from the others. Returns a function that connects it again. */
export type CutOff = (region: LockmgrCluster) => () => void;

type InjectFault = (
  nodes: readonly LockmgrNode[],
  random: Random,
  others: readonly LockmgrNode[],
  cutOff: () => () => void,
) => Promise<void>;

const kinds: Readonly<Record<string, InjectFault>> = {
  'kill a region': (nodes, random) => killAndRestart(nodes, random.integer(0, 4_000)),
  'freeze the others, and kill a region': (nodes, random, others) =>
    killWhileIsolated(nodes, others, random),
  'freeze a region': (nodes, random) => pauseAndResume(nodes, random.integer(1_000, 6_000)),
  'cut off a region': async (_nodes, random, _others, cutOff) => {
    const connect = cutOff();
    await sleep(random.integer(1_000, 6_000));
    connect();
  },
  'wipe a region, and install it again': async (nodes) => {
    await forEachNode(nodes, async (node) => {
      await node.kill();
      rmSync(node.dataFolder, { recursive: true });
    });
    await forEachNode(nodes, (node) => node.start());
  },
};

/** The faults reject if they affect the regional locks of another region. */
export function regionFaults(
  { clusters, leading }: LockmgrRegions,
  operatorToken: string,
  cutOff: CutOff,
  credentials: Credentials,
): readonly Fault[] {
  const regions = Object.values(clusters);
  return Object.entries(kinds).map(([name, inject]) => ({
    name,
    inject: async (random) => {
      const hit = random.chance(0.5) ? await eventually(leading, patiently) : random.pick(regions);
      const others = regions.filter((region) => region !== hit);
      const users = others.map(({ addresses }) => useLocks({ ...credentials, addresses }));
      await inject(
        hit.nodes,
        random,
        others.flatMap(({ nodes }) => nodes),
        () => cutOff(hit),
      );
      await eventually(() => mayAllBeLost(regions, operatorToken), patiently);
      for (const { stop, waitForProgress } of users) {
        await waitForProgress();
        await stop();
      }
    },
  }));
}

async function mayAllBeLost(regions: readonly LockmgrCluster[], token: string): Promise<boolean> {
  const [address = ''] = regions[0]?.addresses ?? [];
  const operator = connectOperator(address, token);
  try {
    const seen = (await operator.status()).regions;
    return seen.length === regions.length && seen.every(({ mayBeLost }) => mayBeLost);
  } finally {
    operator.close();
  }
}
