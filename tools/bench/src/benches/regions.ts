/**
 * GLOBAL locks over three regions, against etcd with one member in each region. Also how long no
 * client gets a lock after the leading region is lost.
 */
import { createLockClient } from '@windlass/lock-client';
import { createDistance, type LockmgrRegions, startRegions } from '@windlass/testkit';
import { readBenchOptions } from '../parts/bench-options.ts';
import { startEtcdCluster } from '../parts/etcd-cluster.ts';
import { measureGaps, watchGrants } from '../parts/grant-times.ts';
import { createLockSide, type LockProgram, loadProgram } from '../parts/lock-side.ts';
import { buildPeer } from '../parts/peers.ts';
import { printResult, printTable } from '../parts/report.ts';
import { benchCost } from '../regions/cost.ts';

const allParts = ['cost', 'pairs', 'lost'] as const;
const numberOptions = { rounds: { default: '20', min: 1, max: 1_000 } } as const;

/** Between any two regions. The targets are set for this distance. */
const roundTripMs = 40;
const oneClient = { mode: 'own', clients: 1, connections: 1, librarySessions: 1 } as const;
/** Time for a restarted region to catch up. */
const settleMs = 2_000;

/** A lock and its unlock, from a client in the leading region and in the slowest other one. */
type Pairs = { readonly leadingMs: number; readonly otherMs: number };

/** @param argv `--parts=cost,pairs,lost`, `--rounds=20` (how often the leading region is lost) */
export async function benchRegions(argv: readonly string[]): Promise<void> {
  const options = readBenchOptions(argv, allParts, numberOptions);
  if (!options.ok) throw new Error(options.error.join('\n'));
  const { numbers, parts } = options.value;
  const [rounds = 0] = numbers.rounds;
  if (parts.includes('cost')) await benchCost();
  if (!parts.some((part) => part !== 'cost')) return;
  const distance = createDistance(roundTripMs / 2);
  try {
    const peer = parts.includes('pairs') ? await measureEtcdPairs(distance.to) : null;
    const sizes = { east: 1, south: 1, west: 1 };
    await using regions = await startRegions({ sizes, seenAt: distance.to });
    if (peer !== null) await benchPairs(regions.addresses, peer);
    if (parts.includes('lost')) await benchLost(regions, rounds);
  } finally {
    distance.close();
  }
}

async function measureEtcdPairs(seenAt: (port: number) => Promise<number>): Promise<Pairs> {
  const command = await buildPeer('etcdlock');
  const servers = await startEtcdCluster(seenAt);
  try {
    return await measurePairs(servers.endpoints, { command, args: () => [] });
  } finally {
    await servers.stop();
  }
}

async function benchPairs(addresses: readonly string[], peer: Pairs): Promise<void> {
  const program = { command: process.execPath, args: () => [loadProgram, '--global'] };
  const ours = await measurePairs(addresses, program);
  printTable(`Lock and unlock over three regions, ${roundTripMs} ms apart (median, ms)`, [
    { client: 'in the leading region', ours: ours.leadingMs, etcd: peer.leadingMs },
    { client: 'in another region', ours: ours.otherMs, etcd: peer.otherMs },
  ]);
  printResult({ name: 'regions.leading.p50Ms', ours: ours.leadingMs, peer: peer.leadingMs });
  printResult({ name: 'regions.other.p50Ms', ours: ours.otherMs, peer: peer.otherMs });
}

/** Measures from each region in turn. The fastest one is the leading region. */
async function measurePairs(endpoints: readonly string[], program: LockProgram): Promise<Pairs> {
  const found: number[] = [];
  for (const endpoint of endpoints) {
    const servers = {
      endpoints: [endpoint],
      syncs: () => Promise.resolve(0),
      cpuSeconds: () => 0,
      stop: () => Promise.resolve(),
    };
    const figures = await createLockSide(servers, program).run(oneClient);
    if (figures === null) throw new Error(`${endpoint}: the leader changed in every run`);
    found.push(figures.p50Us / 1_000);
  }
  return { leadingMs: Math.min(...found), otherMs: Math.max(...found) };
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
