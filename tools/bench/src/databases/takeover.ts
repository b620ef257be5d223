/** How long the reconciliation has no leader after the leading pod is killed or stopped. */
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import type { Pool } from 'pg';
import type { Platform, RunningApp } from '../parts/platform.ts';
import { printResult, printTable } from '../parts/report.ts';
import { percentile } from '../parts/statistics.ts';

const podNames = ['pod-a', 'pod-b'] as const;
const pollMs = 2;
const deadlineMs = 60_000;
/** Longer than the interval at which a standby tries to take over, so that a new one is ready. */
const settleMs = 1_000;

type Leader = { readonly term: string; readonly instance_id: string | null };

export async function measureTakeover(platform: Platform, rounds: number): Promise<void> {
  const { database } = platform;
  const pods = new Map<string, RunningApp>();
  const start = async (name: string) => {
    const pod = await platform.startApp('single-pod', { HOSTNAME: name });
    pods.set(name, pod);
    // `/ready` only needs the API. `/health` also needs the reconciler.
    await eventually(async () => (await fetch(`${pod.url}/health`)).ok, { deadlineMs });
    await sleep(settleMs);
  };
  const timeOne = async (how: 'kill' | 'stop'): Promise<number> => {
    const { term, instance_id: name } = await readLeader(database);
    const pod = required(pods.get(name ?? ''), 'the leader pod');
    const sentMs = performance.now();
    const exited = pod[how]();
    while ((await readLeader(database)).term === term) {
      if (performance.now() - sentMs > deadlineMs)
        throw new Error(`no pod took over within ${deadlineMs / 1_000} s`);
      await sleep(pollMs);
    }
    const takenMs = performance.now() - sentMs;
    await exited;
    await start(name ?? '');
    return takenMs;
  };
  for (const name of podNames) await start(name);
  const killed: number[] = [];
  const stopped: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    killed.push(await timeOne('kill'));
    stopped.push(await timeOne('stop'));
  }
  printTable('Reconciler failover to the other pod (milliseconds)', [
    toRow('leader killed (SIGKILL)', killed),
    toRow('leader stopped (SIGTERM)', stopped),
  ]);
  printResult({ name: 'databases.killed-max-ms', ours: Math.max(...killed), peer: null });
  printResult({ name: 'databases.ended-max-ms', ours: Math.max(...stopped), peer: null });
}

/** The row that fences all writes of a leader. A new leader increases its term. */
async function readLeader(database: Pool): Promise<Leader> {
  const { rows } = await database.query<Leader>(
    'SELECT term, instance_id FROM reconciler_leadership',
  );
  return required(rows[0], 'the leadership row');
}

function toRow(what: string, values: readonly number[]) {
  return { what, rounds: values.length, p50: percentile(values, 0.5), max: Math.max(...values) };
}
