/** Measures what an installation consumes while it applies a backlog, and while it is idle. */
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import type { Pool } from 'pg';
import { readMetric } from '../parts/metrics.ts';
import type { Platform, RunningApp } from '../parts/platform.ts';
import { cpuSeconds, familyCpuSeconds, processMemory } from '../parts/process-usage.ts';
import { printTable } from '../parts/report.ts';
import { sum } from '../parts/statistics.ts';

export type Apps = Readonly<
  Record<'API' | 'workers' | 'watcher' | 'reconciler', readonly RunningApp[]>
>;

/** A row of the table. A result reports the highest growth among the costs of its `group`. */
export type Cost = { readonly label: string; readonly value: number; readonly group: string };

type Statement = { query: string; calls: number; rows: number; ms: number };

export const metricsToken = 'the-token-of-the-growth-benchmark-0123456789';
/** A usual setting of Prometheus. */
const scrapeIntervalSeconds = 30;

/** @param drain resolves when all applications are healthy */
export async function measureBacklog(
  platform: Platform,
  apps: Apps,
  drain: () => Promise<void>,
): Promise<Cost[]> {
  const { seconds, cpu, requests, statements } = await measure(platform, apps, drain);
  const sweeps = findStatement(statements, 'SELECT identifier AS key');
  return [
    ...toCosts('backlog', {
      'backlog: seconds until all are healthy': seconds,
      'backlog: Kubernetes requests': requests,
    }),
    ...cpu.map(({ name, used }) => ({
      label: `backlog: CPU seconds, ${name}`,
      value: used,
      group: 'backlog-cpu',
    })),
    ...toCosts('sweeper', {
      'sweepers: rows per second': sweeps.rows / seconds,
      'sweepers: query ms per second': sweeps.ms / seconds,
    }),
    ...toCosts('sweeper-total', { 'sweepers: query ms for the whole backlog': sweeps.ms }),
  ];
}

export async function measureIdle(
  platform: Platform,
  apps: Apps,
  idleSeconds: number,
): Promise<Cost[]> {
  const { seconds, cpu, requests, statements } = await measure(platform, apps, async () => {
    const scrapes = Math.round(idleSeconds / scrapeIntervalSeconds);
    for (let index = 0; index < scrapes; index += 1) {
      await Promise.all([scrape(apps), sleep((idleSeconds * 1_000) / scrapes)]);
    }
  });
  const minutes = seconds / 60;
  const lists = findStatement(statements, 'SELECT DISTINCT namespace FROM deployments');
  const checks = findStatement(statements, 'AS "cronJobResults"');
  console.log(`\nThe workers checked ${Math.round(checks.calls / minutes)} namespaces per minute.`);
  return [
    ...cpu.map(({ name, used }) => ({
      label: `idle: millicores, ${name}`,
      value: (used * 1_000) / seconds,
      group: name === 'PostgreSQL' ? 'postgres' : 'cpu',
    })),
    ...toCosts('requests', { 'idle: Kubernetes requests per minute': requests / minutes }),
    ...toCosts('namespaces', { 'idle: query ms per list of namespaces': lists.ms / lists.calls }),
    ...readMemory(apps, 'idle: MiB', 'mebibytes'),
    ...readMemory(apps, 'peak MiB', 'highestMebibytes'),
  ];
}

function toCosts(group: string, values: Readonly<Record<string, number>>): Cost[] {
  return Object.entries(values).map(([label, value]) => ({ label, value, group }));
}

/** Of each app's largest process, because a limit applies to one pod. */
function readMemory(apps: Apps, label: string, field: 'mebibytes' | 'highestMebibytes'): Cost[] {
  return Object.entries(apps).map(([name, processes]) => ({
    label: `${label}, ${name}`,
    value: Math.max(...processes.map(({ pid }) => processMemory(pid)[field])),
    group: 'memory',
  }));
}

/** Also prints the most expensive statements, as a profile. */
async function measure(platform: Platform, apps: Apps, work: () => Promise<void>) {
  await platform.database.query('SELECT pg_stat_statements_reset()');
  const cpuBefore = await readCpuSeconds(platform, apps);
  const startedAtMs = performance.now();
  const requestsBefore = await countRequests(apps);
  await work();
  const seconds = (performance.now() - startedAtMs) / 1_000;
  const cpu = [...(await readCpuSeconds(platform, apps))].map(([name, total]) => ({
    name,
    used: total - required(cpuBefore.get(name), name),
  }));
  const requests = (await countRequests(apps)) - requestsBefore;
  const statements = await readStatements(platform.database);
  printTable(
    `The most expensive statements in ${Math.round(seconds)} s`,
    statements.slice(0, 12).map((each) => ({ ...each, query: each.query.slice(0, 100) })),
  );
  return { seconds, cpu, requests, statements };
}

async function readCpuSeconds({ database, natsPid }: Platform, apps: Apps) {
  const { rows } = await database.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
  const byName = new Map<string, number>();
  for (const [name, processes] of Object.entries(apps)) {
    byName.set(name, cpuSeconds(processes.map(({ pid }) => pid)));
  }
  byName.set('NATS', cpuSeconds([natsPid]));
  byName.set('PostgreSQL', familyCpuSeconds(required(rows[0], 'the session').pid));
  return byName;
}

async function countRequests(apps: Apps): Promise<number> {
  const counts = Object.values(apps)
    .flat()
    // The metric appears with the first request.
    .map(({ url }) =>
      readMetric(url, 'windlass_kube_request_duration_seconds_count').catch(() => 0),
    );
  return sum(await Promise.all(counts));
}

async function scrape(apps: Apps): Promise<void> {
  await countRequests(apps);
  for (const { url } of apps.API) {
    const headers = { authorization: `Bearer ${metricsToken}` };
    const response = await fetch(`${url}/metrics/problems`, { headers });
    const text = await response.text();
    if (!response.ok) throw new Error(`the problems can't be read: ${text}`);
  }
}

/** `ms` is elapsed time, so on a busy machine, it includes waits for a core. */
async function readStatements(database: Pool): Promise<Statement[]> {
  const { rows } = await database.query<Statement>(`
    SELECT regexp_replace(query, '\\s+', ' ', 'g') AS query, calls::int, rows::int, total_exec_time AS ms
      FROM pg_stat_statements ORDER BY ms DESC`);
  return rows;
}

function findStatement(statements: readonly Statement[], text: string): Statement {
  const found = statements.find(({ query }) => query.includes(text));
  return required(found, `a statement with ${text}`);
}
