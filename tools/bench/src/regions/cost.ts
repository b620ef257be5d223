/**
 * The overhead of GLOBAL locks for a region: the rate of its own locks while no GLOBAL locks are
 * used, and the memory of its nodes when both kinds are held.
 */
import { startRegions } from '@windlass/testkit';
import { takeLocks } from '../parts/lock-holder.ts';
import { createLockSide } from '../parts/lock-side.ts';
import { processMemory } from '../parts/process-usage.ts';
import { printResult, printTable, type Row } from '../parts/report.ts';
import { average } from '../parts/statistics.ts';
import { libraryProgram, startLocks, toLockServers } from '../parts/windlass-locks.ts';

const load = { mode: 'own', clients: 64, connections: 64, librarySessions: 64 } as const;
/** The two setups alternate, because the speed of the machine changes from minute to minute. */
const roundsPerVariant = 2;

/** The chart's default limits. They must fit into the chart's default memory. */
const held = { regional: 500_000, global: 100_000 };
const chartOptions = '--max-semi-space-size=2 --max-old-space-size=352';
const ttlMs = 60_000;
const sizes = { east: 3, south: 1, west: 1 };

export async function benchCost(): Promise<void> {
  const rates = { alone: [] as number[], idle: [] as number[] };
  for (let round = 0; round < roundsPerVariant; round += 1) {
    rates.alone.push(await measureRateAlone());
    rates.idle.push(await measureRateWithIdleRegions());
  }
  const rows: Row[] = rates.alone.map((alone, at) => ({
    alone,
    'idle regions': rates.idle[at] ?? 0,
  }));
  printTable("Pairs per second of a region's own locks, 64 clients", rows);
  printResult({ name: 'regions.idle', ours: average(rates.idle), peer: average(rates.alone) });
  await measureMemory();
}

async function measureRateAlone(): Promise<number> {
  const side = await startLocks(libraryProgram);
  try {
    return (await side.run(load))?.pairsPerSecond ?? Number.NaN;
  } finally {
    await side.stop();
  }
}

async function measureRateWithIdleRegions(): Promise<number> {
  await using regions = await startRegions({ sizes });
  const side = createLockSide(toLockServers(regions.clusters.east), libraryProgram);
  return (await side.run(load))?.pairsPerSecond ?? Number.NaN;
}

async function measureMemory(): Promise<void> {
  await using regions = await startRegions({ sizes, env: { NODE_OPTIONS: chartOptions } });
  const { east } = regions.clusters;
  const holders = [
    await takeLocks(east.addresses, held.regional, { ttlMs }),
    await takeLocks(east.addresses, held.global, { ttlMs, global: true }),
  ];
  const memory = east.nodes.map((node) => processMemory(node.process().pid));
  await Promise.all(holders.map((holder) => holder.kill()));
  printTable(
    `Memory of a region's nodes with ${held.regional} locks of its own and ${held.global} GLOBAL ones, MiB`,
    east.nodes.map(({ name }, at) => ({
      node: name,
      now: memory[at]?.mebibytes ?? 0,
      highest: memory[at]?.highestMebibytes ?? 0,
    })),
  );
  const highest = Math.max(...memory.map(({ highestMebibytes }) => highestMebibytes));
  printResult({ name: 'regions.highestMiB', ours: highest, peer: null });
}
