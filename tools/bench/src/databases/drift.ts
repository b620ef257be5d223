/**
 * How long the reconciler takes to compare thousands of databases with the cluster, and what that
 * costs.
 *
 * The dry run reports the differences that it found. Its time is that of the whole process. A
 * leading reconciler has metrics for each comparison: duration, requests, memory and event loop
 * lag. It repairs nothing here.
 */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findObject, type KubeClient } from '@windlass/kube';
import { eventually, plainEnv } from '@windlass/testkit';
import { watchEventLoopLag } from '../parts/event-loop-lag.ts';
import { imageProgram } from '../parts/image.ts';
import { readMetric } from '../parts/metrics.ts';
import type { Platform, RunningApp } from '../parts/platform.ts';
import { cpuSeconds, processMemory } from '../parts/process-usage.ts';
import { printResult, printTable, type Row } from '../parts/report.ts';
import { percentile } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';
import { createDatabase, getDatabase } from './api.ts';
import { type DatabaseResource, namespace, openCluster, postgreses, setPhase } from './cluster.ts';
import { addDatabases, countEdited } from './many-databases.ts';

/** Not counting the first one, which is the warm-up. */
const comparisonsCount = 5;
/**
 * Less than the second between two comparisons, so none is missed. Not much less, because each poll
 * costs the reconciler some time.
 */
const pollMs = 250;
const deadlineMs = 120_000;

/** The cost of one comparison, or the total so far. */
type Cost = {
  readonly seconds: number;
  readonly requests: number;
  /** Time spent waiting for responses from the API server. */
  readonly requestSeconds: number;
  readonly cpuSeconds: number;
};

export async function measureDrift(platform: Platform, counts: readonly number[]): Promise<void> {
  const kube = await openCluster(platform);
  const rows: Row[] = [];
  const seconds: number[] = [];
  try {
    const original = await makeOriginal(platform, kube);
    let present = 0;
    for (const count of counts) {
      await addDatabases(kube, platform.database, original, present, count);
      present = count;
      const dryRunSeconds = await timeDryRun(platform, countEdited(count));
      const leading = await measureLeader(platform);
      rows.push({ databases: count, ...leading, dryRunSeconds });
      seconds.push(leading.p50Seconds);
    }
    const resourceKb = await meanKilobytes(kube);
    printTable(`Comparing databases with resources of ${resourceKb} KB`, rows);
    for (const [index, count] of counts.entries()) {
      const ours = seconds[index] ?? Number.NaN;
      printResult({ name: `databases.drift-${count}-s`, ours, peer: null });
    }
  } finally {
    kube.close();
  }
}

/** All other databases are copies of this one. */
async function makeOriginal(platform: Platform, kube: KubeClient): Promise<DatabaseResource> {
  const pod = await platform.startApp('single-pod', unlimited);
  const { id, resourceName: name } = await createDatabase(pod.url, 'original');
  const key = { namespace, name };
  // The worker creates the resource. The benchmark then sets its status, and the API shows it.
  await eventually(async () => (await findObject(kube, postgreses, key)) !== null, { deadlineMs });
  await setPhase(kube, name, 'Ready');
  const isHealthy = async () => (await getDatabase(pod.url, id)).healthStatus === 'healthy';
  await eventually(isHealthy, { deadlineMs });
  await pod.stop();
  return kube.get(postgreses, key);
}

async function timeDryRun(platform: Platform, edited: number): Promise<number> {
  const program = await imageProgram('reconciler');
  const env = {
    ...plainEnv(),
    DATABASE_URL: platform.databaseUrl,
    KUBECONFIG: platform.kubeconfigPath,
  };
  const startedMs = performance.now();
  const options = { env, timeout: deadlineMs, maxBuffer: 2 ** 26 };
  const { stdout } = await promisify(execFile)(process.execPath, [program, '--dry-run'], options);
  const seconds = (performance.now() - startedMs) / 1_000;
  const found = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as { readonly report: number };
  if (found.report !== edited)
    throw new Error(`${edited} databases were edited, but it found ${JSON.stringify(found)}`);
  return seconds;
}

async function measureLeader(platform: Platform) {
  const reconciler = await platform.startApp('reconciler', {
    RECONCILE_INTERVAL: '1',
    // As in production: one log line per difference.
    LOG_LEVEL: 'info',
  });
  const { url, pid } = reconciler;
  let before = await readCostAfter(reconciler, 1);
  const firstSeconds = before.seconds;
  const lag = watchEventLoopLag([url]);
  // Ignores the lag during startup.
  await lag.longestMs();
  const found: Cost[] = [];
  for (let number = 2; number < comparisonsCount + 2; number += 1) {
    const after = await readCostAfter(reconciler, number);
    found.push(difference(before, after));
    before = after;
  }
  const [longestLagMs = 0] = await lag.longestMs();
  await lag.stop();
  const { highestMebibytes } = processMemory(pid);
  await reconciler.stop();
  const p50 = (name: keyof Cost) =>
    percentile(
      found.map((each) => each[name]),
      0.5,
    );
  return {
    firstSeconds,
    p50Seconds: p50('seconds'),
    maxSeconds: Math.max(...found.map(({ seconds }) => seconds)),
    kubeRequestSeconds: p50('requestSeconds'),
    ownCpuSeconds: p50('cpuSeconds'),
    kubeRequests: p50('requests'),
    longestLagMs,
    highestMebibytes,
  };
}

/** Waits for the end of a comparison, counted from 1. @returns the total cost so far */
async function readCostAfter({ url, pid }: RunningApp, number: number): Promise<Cost> {
  const timeoutAtMs = performance.now() + deadlineMs;
  // The metric appears with the first comparison.
  while ((await readMetric(url, 'windlass_reconcile_seconds_count').catch(() => 0)) < number) {
    if (performance.now() > timeoutAtMs)
      throw new Error(`comparison ${number} timed out after ${deadlineMs / 1_000} s`);
    await sleep(pollMs);
  }
  return {
    seconds: await readMetric(url, 'windlass_reconcile_seconds_sum'),
    requests: await readMetric(url, 'windlass_kube_request_duration_seconds_count'),
    requestSeconds: await readMetric(url, 'windlass_kube_request_duration_seconds_sum'),
    cpuSeconds: cpuSeconds([pid]),
  };
}

function difference(before: Cost, after: Cost): Cost {
  return {
    seconds: after.seconds - before.seconds,
    requests: after.requests - before.requests,
    requestSeconds: after.requestSeconds - before.requestSeconds,
    cpuSeconds: after.cpuSeconds - before.cpuSeconds,
  };
}

async function meanKilobytes(kube: KubeClient): Promise<number> {
  const { items } = await kube.list(postgreses, { namespace, limit: 100 });
  return Math.round(JSON.stringify(items).length / items.length / 1_000);
}
