/**
 * Our sides of `locks`: three nodes as processes. The library (load/lock-load.ts) or the Go program
 * windlasslock generates the load.
 */
import { type LockmgrCluster, startLockmgr } from '@windlass/testkit';
import {
  createLockSide,
  type LockProgram,
  type LockServers,
  type LockSide,
  loadProgram,
} from './lock-side.ts';
import { sumMetric } from './metrics.ts';
import { buildPeer } from './peers.ts';
import { cpuSeconds } from './process-usage.ts';

const syncMetric = 'windlass_lockmgr_log_syncs';

export const libraryProgram: LockProgram = {
  command: process.execPath,
  args: ({ librarySessions }) => [loadProgram, `--sessions=${librarySessions}`],
};

/** With the TypeScript library. */
export async function startLibraryLocks(): Promise<LockSide> {
  return createLockSide(toLockServers(await startLockmgr({ nodes: 3 })), libraryProgram);
}

/** With generated Go code: one call per operation. */
export async function startUnaryLocks(): Promise<LockSide> {
  const command = await buildPeer('windlasslock');
  const program: LockProgram = { command, args: () => [] };
  return createLockSide(toLockServers(await startLockmgr({ nodes: 3 })), program);
}

export function toLockServers({ addresses, nodes, stop }: LockmgrCluster): LockServers {
  const urls = () => nodes.map((node) => node.httpUrl());
  return {
    endpoints: addresses,
    syncs: () => sumMetric(urls(), syncMetric),
    cpuSeconds: () => cpuSeconds(nodes.map((node) => node.process().pid)),
    stop,
  };
}
