/** For manual runs: starts a cluster, runs clients under faults, and checks their history. */
import { startLockmgr } from '@windlass/testkit';
import { startClientAuth } from './client-auth.ts';
import { type FaultRun, runUnderFaults } from './fault-run.ts';
import { networkFaults } from './network-faults.ts';
import { logProblems } from './node-logs.ts';
import { openNetwork } from './one-way-network.ts';
import { processFaults } from './process-faults.ts';

/** Where the faults are: in the processes, in the network between them, or both. */
export const faultTargets = ['processes', 'network', 'all'] as const;

export type FaultyClusterOptions = {
  readonly target: (typeof faultTargets)[number];
  readonly seed: number;
  readonly durationMs: number;
  /** A bundle to run instead of the app's source. */
  readonly program?: string;
};

/** Rejects if a client saw something impossible, or if a node didn't exit normally. */
export async function runFaultyCluster(options: FaultyClusterOptions): Promise<FaultRun> {
  const { durationMs, target, program, seed } = options;
  await using auth = await startClientAuth(seed);
  const { credentials, env } = auth;
  const network = await openNetwork();
  const cluster = await startLockmgr({
    nodes: 3,
    env,
    ...(program === undefined ? {} : { program }),
    ...(target === 'processes' ? {} : { nodeEnv: network.getEnv }),
  });
  const faults = [
    ...(target === 'network' ? [] : processFaults(cluster)),
    ...(target === 'processes' ? [] : networkFaults(cluster, network)),
  ];
  const { addresses } = cluster;
  try {
    const run = await runUnderFaults({ addresses, credentials, faults, seed, durationMs });
    const [bug] = await logProblems(cluster.nodes);
    return { ...run, problem: run.problem ?? bug ?? null };
  } finally {
    await cluster.stop();
    await network.close();
  }
}
