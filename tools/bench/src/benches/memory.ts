/**
 * Memory of the API and the worker over bursts of 2,500 creations, each from the first POST to the
 * last SUCCESS. The first burst is the warm-up. After that, the memory must not grow, although the
 * cluster and the database contain more after each burst.
 *
 * The heap is limited as in a small container. On a large machine, V8 only collects the old
 * generation after it has grown by gigabytes, so RSS would show nothing useful.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { acceptBurst, untilSucceeded } from '../parts/burst.ts';
import { startPlatform } from '../parts/platform.ts';
import { processMemory } from '../parts/process-usage.ts';
import { printResult, printTable } from '../parts/report.ts';
import { unlimited } from '../parts/unlimited.ts';

const burstCount = 2_500;
const bursts = 4;
const sampleEveryMs = 1_000;
const boundedHeap = { NODE_OPTIONS: '--max-old-space-size=128' };

export async function benchMemory(): Promise<void> {
  await using platform = await startPlatform();
  const { database } = platform;
  await platform.stopControllers();
  const api = await platform.startApp('api', { ...unlimited, ...boundedHeap });
  await platform.startApp('watcher');
  const worker = await platform.startApp('worker', boundedHeap);
  const rounds: PeakMemory[] = [];
  for (let round = 1; round <= bursts; round += 1) {
    const prefix = `memory-${round}`;
    const burst = async () => {
      await acceptBurst(api.url, prefix, burstCount);
      await untilSucceeded(database, prefix, burstCount);
    };
    rounds.push(await measurePeakMemory(burst, api.pid, worker.pid));
  }
  printTable(
    `Highest resident memory in MiB during a burst of ${burstCount} creations`,
    rounds.map((highest, index) => ({ burst: index + 1, ...highest })),
  );
  for (const app of ['api', 'worker'] as const) {
    const [second, last] = [rounds[1]?.[app] ?? 0, rounds.at(-1)?.[app] ?? 0];
    printResult({ name: `memory.${app}`, ours: last, peer: second });
  }
}

/** In MiB. */
type PeakMemory = { api: number; worker: number };

async function measurePeakMemory(
  work: () => Promise<void>,
  apiPid: number,
  workerPid: number,
): Promise<PeakMemory> {
  const highest = { api: 0, worker: 0 };
  const sample = () => {
    highest.api = Math.max(highest.api, processMemory(apiPid).mebibytes);
    highest.worker = Math.max(highest.worker, processMemory(workerPid).mebibytes);
  };
  const finished = work().then(() => true);
  do sample();
  while (!(await Promise.race([finished, sleep(sampleEveryMs, false)])));
  return highest;
}
