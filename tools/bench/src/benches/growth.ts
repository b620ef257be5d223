/** How the costs grow with the number of applications. Each size gets new servers. No peer. */

import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, startLockmgr } from '@windlass/testkit';
import type { Pool } from 'pg';
import { openCluster } from '../databases/cluster.ts';
import {
  type Cost,
  measure,
  measureIdle,
  metricsToken,
  readIdleCosts,
  toBacklogCosts,
  toNetCosts,
} from '../growth/costs.ts';
import { printCosts, printGrowth, type Size } from '../growth/factors.ts';
import { finishRollouts } from '../growth/rollouts.ts';
import {
  addCrashLogs,
  applicationsPerTeam,
  checkRecords,
  createDatabases,
  createNamespaces,
  openPreviews,
  requestApplications,
} from '../growth/teams.ts';
import { readBenchOptions, UsageError } from '../parts/bench-options.ts';
import { untilSucceeded } from '../parts/burst.ts';
import { readMetric } from '../parts/metrics.ts';
import { type Platform, type RunningApp, startPlatform } from '../parts/platform.ts';
import { sum } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';

const options = {
  applications: { default: '100,1000,10000', min: applicationsPerTeam, max: 20_000 },
  // One drift check of each namespace: it is due after 45 s, and then waits for a poll.
  seconds: { default: '46', min: 46, max: 3_600 },
};
/** Workers count as idle after this time without a message. */
const quietMs = 5_000;
const healthyDeadlineMs = 600_000;
/** Node.js limits its heap to half of the memory limit in the app's chart. */
const heapsMiB = { api: 256, worker: 256, watcher: 192, reconciler: 256 };

export async function benchGrowth(argv: readonly string[]): Promise<void> {
  const { numbers } = readBenchOptions(argv, [], options);
  const [seconds = 0] = numbers.seconds;
  if (numbers.applications.some((count) => count % applicationsPerTeam !== 0)) {
    throw new UsageError(`--applications: must be multiples of ${applicationsPerTeam}`);
  }
  // Each factor divides the last size's cost by that of the size before.
  if (!numbers.applications.every((count, index, all) => count > (all[index - 1] ?? 0))) {
    throw new UsageError('--applications: must be in ascending order');
  }
  const locks = await startLockmgr({ nodes: 1 });
  await using _locks = { [Symbol.asyncDispose]: locks.stop };
  const sizes: Size[] = [];
  for (const applications of numbers.applications) {
    await measureSize(applications, seconds, locks.addresses.join(), (costs) => {
      printCosts(`${applications} applications`, costs);
      sizes.push({ applications, costs });
      if (sizes.length === numbers.applications.length) printGrowth(sizes);
    });
  }
}

/** @param report is called before the last checks, so that a late failure loses no figures */
async function measureSize(
  applications: number,
  seconds: number,
  locksAddress: string,
  report: (costs: readonly Cost[]) => void,
): Promise<void> {
  await using platform = await startPlatform({ tracksStatements: true });
  const { database } = platform;
  await database.query('CREATE EXTENSION pg_stat_statements');
  const kube = await openCluster(platform);
  using _kube = { [Symbol.dispose]: kube.close };
  const start = (name: keyof typeof heapsMiB) => startApp(platform, name, locksAddress);

  const teams = applications / applicationsPerTeam;
  await createNamespaces(kube, teams);
  const firstWorker = await start('worker');
  const api = await start('api');
  const watcher = await start('watcher');
  await openPreviews(api.url, database, teams);
  await createDatabases(api.url, database, kube, teams);
  const reconciler = await start('reconciler');

  // Without a worker, all creations become one backlog.
  await firstWorker.stop();
  await requestApplications(api.url, applications);
  const workers = await Promise.all([start('worker'), start('worker')]);
  const apps = { API: [api], workers, watcher: [watcher], reconciler: [reconciler] };
  const backlog = await measure(platform, apps, async () => {
    await finishRollouts(kube, applications);
    await untilSucceeded(database, 'app', applications);
    await eventually(() => areRolloutsSettled(database), { deadlineMs: healthyDeadlineMs });
  });
  const backlogCosts = toBacklogCosts(backlog);
  printCosts(`A backlog of ${applications}`, backlogCosts);

  await addCrashLogs(database);
  // Otherwise, autovacuum would do this while the installation should be idle.
  await database.query('VACUUM ANALYZE');
  await eventually(() => areWorkersQuiet(workers), { deadlineMs: healthyDeadlineMs });
  const idle = await measureIdle(platform, apps, seconds);
  report([...readIdleCosts(idle, apps), ...backlogCosts, ...toNetCosts(backlog, idle)]);
  await checkRecords(database, applications);
}

function startApp(platform: Platform, name: keyof typeof heapsMiB, locksAddress: string) {
  return platform.startApp(name, {
    ...unlimited,
    NODE_OPTIONS: `--max-old-space-size=${heapsMiB[name]} --max-semi-space-size=1`,
    // On two cores, Kubernetes times out if both workers create 64 Services at a time.
    WORKER_REVISION_CONCURRENCY: '16',
    // No ingress controller runs, so no Ingress gets an address.
    IGNORE_INGRESS_ADDRESS: 'true',
    LOCKS_ADDRESS: locksAddress,
    METRICS_TOKEN: metricsToken,
  });
}

async function areRolloutsSettled(database: Pool): Promise<boolean> {
  const unsettled =
    'SELECT FROM deployments WHERE recheck_at IS NOT NULL ORDER BY recheck_at LIMIT 1';
  return (await database.query(unsettled)).rowCount === 0;
}

/** Rechecks can settle the rollouts while the workers still have messages from the watcher. */
async function areWorkersQuiet(workers: readonly RunningApp[]): Promise<boolean> {
  const readSyncs = ({ url }: RunningApp) => readMetric(url, 'windlass_sync_seconds_count');
  const countSyncs = async () => sum(await Promise.all(workers.map(readSyncs)));
  const before = await countSyncs();
  await sleep(quietMs);
  return (await countSyncs()) === before;
}
