/** Our servers in `locks`: three nodes as processes. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type LockmgrCluster,
  startLockmgr,
  startTokenIssuer,
  temporaryFolder,
} from '@windlass/testkit';
import type { LockServers } from './lock-side.ts';

export const chartEnv = { NODE_OPTIONS: '--max-semi-space-size=16 --max-old-space-size=256' };

export async function startLocks(): Promise<LockServers> {
  return toLockServers(await startLockmgr({ nodes: 3, env: chartEnv }));
}

export async function startAuthenticatedLocks(): Promise<LockServers> {
  const issuer = await startTokenIssuer();
  const cluster = await startLockmgr({ nodes: 3, env: { ...chartEnv, ...issuer.env } });
  // As long as the token of a pod, about 1,150 bytes, because each unary call carries it.
  const token = await issuer.issue('bench', { padding: 'x'.repeat(440) });
  const folder = temporaryFolder();
  const tokenFile = join(folder.path, 'token');
  await writeFile(tokenFile, token);
  const stop = () => cluster.stop().then(issuer.stop).then(folder.remove);
  return { ...toLockServers({ ...cluster, stop }), tokenFile };
}

export function toLockServers({ addresses, nodes, stop }: LockmgrCluster): LockServers {
  return {
    endpoints: addresses,
    pids: () => nodes.map((node) => node.process().pid),
    countLeaders: () => countLogged(nodes, 'leadership_acquired'),
    [Symbol.asyncDispose]: stop,
  };
}

/** How often all nodes together have logged this event. */
export async function countLogged(nodes: LockmgrCluster['nodes'], event: string): Promise<number> {
  const logs = await Promise.all(nodes.map(({ logFile }) => readFile(logFile, 'utf8')));
  return logs.join('').split(`"${event}"`).length - 1;
}
