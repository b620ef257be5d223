/**
 * Pairs of lock and unlock per second, against etcd's own locks. Three durable members and the
 * clients run on this machine, one side at a time. One lock per client shows the throughput. One
 * lock for all shows how fast it is handed over. Loads and sides are in ../parts/lock-loads.ts.
 */
import { startBareLocks } from '../parts/bare-locks.ts';
import { startEtcdLocks } from '../parts/etcd-cluster.ts';
import {
  countSessions,
  formatLoadName,
  type LockLoad,
  type LockSideName,
  selectLocks,
} from '../parts/lock-loads.ts';
import type { LockFigures, LockSide } from '../parts/lock-side.ts';
import { printResult, printTable, type Row } from '../parts/report.ts';
import {
  buildUnaryProgram,
  libraryProgram,
  startAuthenticatedLocks,
  startLocks,
} from '../parts/windlass-locks.ts';

type Measured = ReadonlyMap<LockLoad, LockFigures>;

/** Names of the results for each side. The peer's results are next to them. */
const resultNames = {
  bare: 'locks.bare',
  streams: 'locks',
  'streams-auth': 'locks.auth',
  unary: 'locks.unary',
  'unary-auth': 'locks.unary.auth',
} as const;

const startSide: Readonly<Record<LockSideName, () => Promise<LockSide>>> = {
  etcd: startEtcdLocks,
  bare: startBareLocks,
  streams: () => startLocks(libraryProgram),
  'streams-auth': () => startAuthenticatedLocks(libraryProgram),
  unary: async () => startLocks(await buildUnaryProgram()),
  'unary-auth': async () => startAuthenticatedLocks(await buildUnaryProgram()),
};

/** @param argv see selectLocks() */
export async function benchLocks(argv: readonly string[]): Promise<void> {
  const selected = selectLocks(argv);
  if (!selected.ok) {
    console.error(selected.error.join('\n'));
    process.exitCode = 2;
    return;
  }
  const measured = new Map<LockSideName, Measured>();
  for (const { loads, side } of selected.value) measured.set(side, await measure(side, loads));
  const rows = [...measured].flatMap(([side, figures]) => toRows(side, figures));
  printTable('Locks: pairs of lock and unlock per second (handovers of one lock)', rows);
  const peer = measured.get('etcd') ?? new Map();
  for (const [side, ours] of measured) {
    if (side !== 'etcd') printResults(resultNames[side], ours, peer);
  }
}

/**
 * Starts new servers for each side, and runs it alone, so that no side benefits from the page cache
 * of another. If the machine is too busy for a load, the load is skipped, and the exit status is 1.
 */
async function measure(name: LockSideName, loads: readonly LockLoad[]): Promise<Measured> {
  const side = await startSide[name]();
  const figures = new Map<LockLoad, LockFigures>();
  try {
    for (const load of loads) {
      const found = await side.run(load);
      if (found === null) {
        console.error(`${name} ${formatLoadName(load)}: skipped because the machine is too busy`);
        process.exitCode = 1;
        continue;
      }
      figures.set(load, found);
      console.log(`${name} ${formatLoadName(load)}: ${Math.round(found.pairsPerSecond)}/s`);
    }
  } finally {
    await side.stop();
  }
  return figures;
}

function printResults(name: string, ours: Measured, peer: Measured): void {
  for (const [load, { pairsPerSecond, serversCpuUsPerPair }] of ours) {
    printResult({
      name: `${name}.${formatLoadName(load)}.cpu`,
      ours: serversCpuUsPerPair,
      peer: peer.get(load)?.serversCpuUsPerPair ?? null,
    });
    printResult({
      name: `${name}.${formatLoadName(load)}`,
      ours: pairsPerSecond,
      peer: peer.get(load)?.pairsPerSecond ?? null,
    });
  }
}

function toRows(side: LockSideName, measured: Measured): readonly Row[] {
  return [...measured].map(([load, figures]) => ({
    side,
    locks: load.mode,
    clients: load.clients,
    connections: load.connections,
    sessions: countSessions(side, load),
    perSecond: figures.pairsPerSecond,
    p50Us: figures.p50Us,
    p99Us: figures.p99Us,
    p999Us: figures.p999Us,
    syncsPerPair: figures.syncsPerPair,
    serversCpuUs: figures.serversCpuUsPerPair,
    clientCpuUs: figures.clientCpuUsPerPair,
  }));
}
