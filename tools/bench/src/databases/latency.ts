/** How soon a request creates a resource in the cluster, and how soon the API shows its changes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type KubeClient, listAndWatch } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import type { Platform } from '../parts/platform.ts';
import { printResult, printTable } from '../parts/report.ts';
import { percentile } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';
import { createDatabase, type Database, getDatabase } from './api.ts';
import { namespace, openCluster, postgreses, setPhase } from './cluster.ts';

/** Pause between two measurements, so that one doesn't slow down the next. */
const pauseMs = 100;
const pollMs = 2;
const deadlineMs = 60_000;

export async function measureLatency(platform: Platform, samples: number): Promise<void> {
  const kube = await openCluster(platform);
  try {
    const { url } = await platform.startApp('single-pod', unlimited);
    const { databases, timesMs: created } = await timeCreations(kube, url, samples);
    const shown = await timeChanges(kube, url, databases);
    printTable(`One database at a time, ${samples} of each (milliseconds)`, [
      toRow('from POST to the resource in the cluster', created),
      toRow('from a new status of the resource to GET', shown),
    ]);
    printResult({ name: 'databases.create-p99-ms', ours: percentile(created, 0.99), peer: null });
    printResult({ name: 'databases.sync-p99-ms', ours: percentile(shown, 0.99), peer: null });
  } finally {
    kube.close();
  }
}

async function timeCreations(kube: KubeClient, url: string, samples: number) {
  const seenAtMs = new Map<string, number>();
  const stop = new AbortController();
  const watch = listAndWatch({
    client: kube,
    resource: postgreses,
    namespace,
    signal: stop.signal,
    onEvent: ({ type, name }) => {
      if (type !== 'deleted' && !seenAtMs.has(name)) seenAtMs.set(name, performance.now());
    },
  });
  await watch.synced;
  const databases: Database[] = [];
  const timesMs: number[] = [];
  for (let index = 0; index < samples; index += 1) {
    await sleep(pauseMs);
    const sentMs = performance.now();
    const database = await createDatabase(url, `latency-${index}`);
    const seenMs = await eventually(() => seenAtMs.get(database.resourceName) ?? false, {
      deadlineMs,
    });
    databases.push(database);
    timesMs.push(Number(seenMs) - sentMs);
    // Open operations would pile up, and the workers would check them during the next measurements.
    await setPhase(kube, database.resourceName, 'Ready');
    await untilHealth(url, database.id, 'healthy');
  }
  stop.abort();
  await watch.stopped;
  return { databases, timesMs };
}

async function timeChanges(
  kube: KubeClient,
  url: string,
  databases: readonly Database[],
): Promise<readonly number[]> {
  const timesMs: number[] = [];
  for (const { id, resourceName } of databases) {
    await sleep(pauseMs);
    const sentMs = performance.now();
    await setPhase(kube, resourceName, 'Critical');
    await untilHealth(url, id, 'degraded');
    timesMs.push(performance.now() - sentMs);
  }
  return timesMs;
}

async function untilHealth(url: string, id: string, health: string): Promise<void> {
  const timeoutAtMs = performance.now() + deadlineMs;
  while ((await getDatabase(url, id)).healthStatus !== health) {
    if (performance.now() > timeoutAtMs)
      throw new Error(`${id} isn't ${health} after ${deadlineMs / 1_000} s`);
    await sleep(pollMs);
  }
}

function toRow(what: string, values: readonly number[]) {
  const [p50, p99] = [percentile(values, 0.5), percentile(values, 0.99)];
  return { what, p50, p99, max: Math.max(...values) };
}
