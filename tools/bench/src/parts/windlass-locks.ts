/**
 * Our sides of `locks`: three nodes as processes. The library (load/lock-load.ts) or the Go program
 * windlasslock generates the load.
 */
import { type LockmgrCluster, startLockmgr, startTokenIssuer } from '@windlass/testkit';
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

/** Generated Go code, with one call per operation. */
export async function buildUnaryProgram(): Promise<LockProgram> {
  return { command: await buildPeer('windlasslock'), args: () => [] };
}

export async function startLocks(program: LockProgram): Promise<LockSide> {
  return createLockSide(toLockServers(await startLockmgr({ nodes: 3 })), program);
}

export async function startAuthenticatedLocks(program: LockProgram): Promise<LockSide> {
  const issuer = await startTokenIssuer();
  const servers = toLockServers(await startLockmgr({ nodes: 3, env: issuer.env }));
  // As long as the token of a pod, about 1,150 bytes, because each unary call carries it.
  const token = await issuer.issue('bench', { padding: 'x'.repeat(440) });
  const stop = () => servers.stop().then(issuer.stop);
  const args: LockProgram['args'] = (load) => [...program.args(load), `--token=${token}`];
  return createLockSide({ ...servers, stop }, { ...program, args });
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
