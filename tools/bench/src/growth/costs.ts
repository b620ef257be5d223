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

/** A row of the table. A result reports the highest growth among the costs of its `group`, if any. */
export type Cost = {
  readonly label: string;
  readonly value: number;
  readonly group: string | null;
};

/** What an installation has consumed in `seconds`. `cpu` is in seconds, by program. */
type Usage = {
  readonly seconds: number;
  readonly cpu: ReadonlyMap<string, number>;
  readonly requests: number;
  readonly statements: readonly Statement[];
};

type Statement = { query: string; calls: number; rows: number; ms: number };

export const metricsToken = 'the-token-of-the-growth-benchmark-0123456789';
/** A usual setting of Prometheus. */
const scrapeIntervalSeconds = 30;

export function toBacklogCosts({ seconds, cpu, requests, statements }: Usage): Cost[] {
  const sweeps = sumStatements(statements, 'SELECT identifier AS key');
  return [
    ...toCosts('backlog', { 'backlog: seconds until all are healthy': seconds }),
    ...toCosts(null, { 'backlog: Kubernetes requests': requests }),
    ...[...cpu].map(([name, used]) => ({
      label: `backlog: CPU seconds, ${name}`,
      value: used,
      group: null,
    })),
    ...toCosts('sweeper', {
      'sweepers: rows per second': sweeps.rows / seconds,
      'sweepers: query ms per second': sweeps.ms / seconds,
    }),
    ...toCosts('sweeper-total', { 'sweepers: query ms for the whole backlog': sweeps.ms }),
  ];
}

/**
 * What a backlog adds to the cost of being idle for the same time. The API and the reconciler have
 * no part in it, so their difference would only be noise.
 */
export function toNetCosts(backlog: Usage, idle: Usage): Cost[] {
  const getNet = (read: (usage: Usage) => number) =>
    read(backlog) - (read(idle) / idle.seconds) * backlog.seconds;
  return [
    ...toCosts('backlog-requests', {
      'backlog minus idle: Kubernetes requests': getNet(({ requests }) => requests),
    }),
    ...['workers', 'watcher', 'NATS', 'PostgreSQL'].map((name) => ({
      label: `backlog minus idle: CPU seconds, ${name}`,
      value: getNet(({ cpu }) => required(cpu.get(name), name)),
      group: name === 'NATS' ? 'backlog-nats' : 'backlog-cpu',
    })),
  ];
}

export function measureIdle(platform: Platform, apps: Apps, idleSeconds: number): Promise<Usage> {
  return measure(platform, apps, async () => {
    const scrapes = Math.round(idleSeconds / scrapeIntervalSeconds);
    for (let index = 0; index < scrapes; index += 1) {
      await Promise.all([scrape(apps), sleep((idleSeconds * 1_000) / scrapes)]);
    }
  });
}

/** Includes the memory that the apps use now. */
export function readIdleCosts({ seconds, cpu, requests, statements }: Usage, apps: Apps): Cost[] {
  const minutes = seconds / 60;
  const lists = sumStatements(statements, 'SELECT DISTINCT namespace FROM deployments');
  const checks = sumStatements(statements, 'AS "cronJobResults"');
  console.log(`\nThe workers checked ${Math.round(checks.calls / minutes)} namespaces per minute.`);
  return [
    ...[...cpu].map(([name, used]) => ({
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

function toCosts(group: string | null, values: Readonly<Record<string, number>>): Cost[] {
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
export async function measure(
  platform: Platform,
  apps: Apps,
  work: () => Promise<void>,
): Promise<Usage> {
  await platform.database.query('SELECT pg_stat_statements_reset()');
  const cpuBefore = await readCpuSeconds(platform, apps);
  const startedAtMs = performance.now();
  const requestsBefore = await countRequests(apps);
  await work();
  const seconds = (performance.now() - startedAtMs) / 1_000;
  const cpu = new Map<string, number>();
  for (const [name, total] of await readCpuSeconds(platform, apps)) {
    cpu.set(name, total - required(cpuBefore.get(name), name));
  }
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

function sumStatements(statements: readonly Statement[], text: string): Omit<Statement, 'query'> {
  const found = statements.filter(({ query }) => query.includes(text));
  if (found.length === 0) throw new Error(`no statement contains ${text}`);
  return {
    calls: sum(found.map(({ calls }) => calls)),
    rows: sum(found.map(({ rows }) => rows)),
    ms: sum(found.map(({ ms }) => ms)),
  };
}
