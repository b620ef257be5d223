/** One process or four: the memory of each while idle, and how fast they apply deployments. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { acceptBurst, untilSucceeded } from '../parts/burst.ts';
import type { AppName, Platform, RunningApp } from '../parts/platform.ts';
import { cpuSeconds, processMemory } from '../parts/process-usage.ts';
import { printResult, printTable, type Row } from '../parts/report.ts';
import { average, sum } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';

const idleMs = 30_000;
/** Size of the warm-up, as a fraction of the burst. New processes still compile their code. */
const warmUpFraction = 0.25;
/** The modes alternate, because the speed of the machine changes from minute to minute. */
const roundsPerVariant = 2;

const separateApps: readonly AppName[] = ['api', 'worker', 'watcher', 'reconciler'];

export async function measureIdleMemory(platform: Platform): Promise<void> {
  const [single = 0] = await measureIdleMebibytes(platform, ['single-pod']);
  const separate = await measureIdleMebibytes(platform, separateApps);
  const total = sum(separate);
  printTable('Resident memory, idle for 30 s (MiB)', [
    { what: 'single pod', mebibytes: single },
    ...separateApps.map((what, index) => ({ what, mebibytes: separate[index] ?? 0 })),
    { what: 'separate processes together', mebibytes: total },
  ]);
  printResult({ name: 'databases.idle-mib', ours: single, peer: total });
}

async function measureIdleMebibytes(
  platform: Platform,
  names: readonly AppName[],
): Promise<readonly number[]> {
  return withApps(platform, names, async (apps) => {
    await sleep(idleMs);
    return apps.map(({ pid }) => processMemory(pid).mebibytes);
  });
}

type Burst = { readonly perSecond: number; readonly cpuMs: number };

/** @param count requests per burst; there are four bursts */
export async function measureDeployments(platform: Platform, count: number): Promise<void> {
  await platform.stopControllers();
  const { database } = platform;
  const rows: Row[] = [];
  const rates = { single: [] as number[], separate: [] as number[] };
  const measure = async (mode: keyof typeof rates, names: readonly AppName[]) => {
    const prefix = `${mode}-${rates[mode].length}`;
    const burst = await withApps(platform, names, (apps) => drain(apps, database, prefix, count));
    rates[mode].push(burst.perSecond);
    rows.push({ what: names.join(' + '), ...burst });
  };
  for (let round = 0; round < roundsPerVariant; round += 1) {
    await measure('single', ['single-pod']);
    await measure('separate', ['api', 'worker', 'watcher']);
  }
  printTable(`Deployments per second, ${count} from the first POST to the last SUCCESS`, rows);
  printResult({ name: 'databases', ours: average(rates.single), peer: average(rates.separate) });
}

/** @param apps the first one serves the API */
async function drain(
  apps: readonly RunningApp[],
  database: Pool,
  prefix: string,
  count: number,
): Promise<Burst> {
  const url = apps[0]?.url ?? '';
  const pids = apps.map(({ pid }) => pid);
  const run = async (name: string, requests: number) => {
    await acceptBurst(url, name, requests);
    await untilSucceeded(database, name, requests);
  };
  await run(`warm-${prefix}`, Math.ceil(count * warmUpFraction));
  const cpuBefore = cpuSeconds(pids);
  const startedMs = performance.now();
  await run(prefix, count);
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpuMs = ((cpuSeconds(pids) - cpuBefore) * 1_000) / count;
  return { perSecond: count / seconds, cpuMs };
}

async function withApps<Value>(
  platform: Platform,
  names: readonly AppName[],
  use: (apps: readonly RunningApp[]) => Promise<Value>,
): Promise<Value> {
  const apps: RunningApp[] = [];
  for (const name of names) apps.push(await platform.startApp(name, unlimited));
  const value = await use(apps);
  await Promise.all(apps.map((app) => app.stop()));
  return value;
}
