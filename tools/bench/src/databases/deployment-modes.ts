/** One process or four: the memory of each while idle, and how fast they apply deployments. */

import { setTimeout as sleep } from 'node:timers/promises';
import { measureBurst } from '../parts/burst.ts';
import { type AppName, type Platform, startPlatform } from '../parts/platform.ts';
import { processMemory } from '../parts/process-usage.ts';
import { printResult, printTable } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';
import { sum } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';

const idleMs = 30_000;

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
  const apps = [];
  for (const name of names) apps.push(await platform.startApp(name));
  await sleep(idleMs);
  const mebibytes = apps.map(({ pid }) => processMemory(pid).mebibytes);
  await Promise.all(apps.map((app) => app.stop()));
  return mebibytes;
}

/** @param count requests per burst */
export async function measureDeployments(platform: Platform, count: number): Promise<void> {
  const start = async (own: Platform, front: AppName, others: readonly AppName[]) => {
    await own.stopControllers();
    for (const name of others) await own.startApp(name);
    const { url } = await own.startApp(front, unlimited);
    return (round: number) => measureBurst(url, own.database, `burst-${round}`, count);
  };
  await using second = await startPlatform();
  const sides = {
    single: await start(platform, 'single-pod', []),
    separate: await start(second, 'api', ['worker', 'watcher']),
  };
  const { single, separate } = await alternate(sides, { warmUps: 2, rounds: 10 });
  printResult(compare('databases', single, separate));
}
