/**
 * GLOBAL locks over three regions, against etcd with one member in each region. Also how long no
 * client gets a lock after the leading region is lost.
 */

import { createLockClient } from '@windlass/lock-client';
import { createDistance, type LockmgrRegions, startRegions } from '@windlass/testkit';
import { readBenchOptions } from '../parts/bench-options.ts';
import { startEtcdCluster } from '../parts/etcd-cluster.ts';
import { measureGaps, watchGrants } from '../parts/grant-times.ts';
import { library, openLockSide } from '../parts/lock-side.ts';
import { buildPeer } from '../parts/peers.ts';
import { printResult, printTable } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';
import { benchCost } from '../regions/cost.ts';

const allParts = ['cost', 'pairs', 'lost'] as const;
const numberOptions = { rounds: { default: '20', min: 1, max: 1_000 } } as const;

/** Between any two regions. The targets are set for this distance. */
const roundTripMs = 40;
const oneClient = { mode: 'own', clients: 1, connections: 1, librarySessions: 1 } as const;
/** Time for a restarted region to catch up. */
const settleMs = 2_000;

/** @param argv `--parts=cost,pairs,lost`, `--rounds=20` (how often the leading region is lost) */
export async function benchRegions(argv: readonly string[]): Promise<void> {
  const { numbers, parts } = readBenchOptions(argv, allParts, numberOptions);
  const [rounds = 0] = numbers.rounds;
  if (parts.includes('cost')) await benchCost();
  if (!parts.some((part) => part !== 'cost')) return;
  const distance = createDistance(roundTripMs / 2);
  try {
    const sizes = { east: 1, south: 1, west: 1 };
    await using regions = await startRegions({ sizes, seenAt: distance.to });
    if (parts.includes('pairs')) await benchPairs(regions.addresses, distance.to);
    if (parts.includes('lost')) await benchLost(regions, rounds);
  } finally {
    distance.close();
  }
}

/** A lock and its unlock from each region. The fastest one is the leading region. */
async function benchPairs(addresses: readonly string[], seenAt: (port: number) => Promise<number>) {
  const etcdlock = [await buildPeer('etcdlock')];
  await using stack = new AsyncDisposableStack();
  const etcd = stack.use(await startEtcdCluster(seenAt));
  const side = (endpoints: readonly string[], program: readonly string[]) => {
    const clients = endpoints.map((each) =>
      stack.use(openLockSide({ endpoints: [each], pids: () => [] }, program, oneClient)),
    );
    return async () => {
      const timesMs: number[] = [];
      for (const { turn } of clients) timesMs.push((await turn()).p50Us / 1_000);
      return {
        operations: 1,
        value: 0,
        leading: Math.min(...timesMs),
        other: Math.max(...timesMs),
      };
    };
  };
  const sides = {
    ours: side(addresses, [...library, '--global']),
    peer: side(etcd.endpoints, etcdlock),
  };
  const { ours, peer } = await alternate(sides, { warmUps: 2, rounds: 10 });
  for (const place of ['leading', 'other'] as const) {
    const get = (all: typeof ours) => all.map((each) => ({ value: each[place] }));
    printResult(compare(`regions.${place}.p50Ms`, get(ours), get(peer)));
  }
}

async function benchLost({ addresses, leading }: LockmgrRegions, rounds: number): Promise<void> {
  await using client = createLockClient({ addresses, scope: 'global' });
  await using grants = watchGrants(client);
  const figures = await measureGaps(grants, {
    rounds,
    leading: async () => (await leading()).nodes,
    how: 'kill',
    settleMs,
  });
  printTable('Time without a grant after the leading region is killed (ms)', [
    { rounds, ...figures },
  ]);
  printResult({ name: 'regions.lost.p99Ms', ours: figures.p99, peer: null });
}
