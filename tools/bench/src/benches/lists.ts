/** Lists over 10,000 deployments of 200 teams, against a bare Fastify route with one query. */
import { eventually } from '@windlass/testkit';
import type { Pool } from 'pg';
import { readBenchOptions } from '../parts/bench-options.ts';
import { buildCreateRequest } from '../parts/create-request.ts';
import { type HttpRequest, httpLoad, type LoadOutcome } from '../parts/http-load.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult, printTable } from '../parts/report.ts';
import { startBareRoute } from '../parts/start-bare-route.ts';
import { percentile } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';

const teams = 200;
const deployments = 10_000;
/** Each team has a developer, who is also a member of the next two teams. */
const teamsPerDeveloper = 3;
const poolMax = 10;

const lists = {
  deployments: '/api/v1/deployments',
  requests: '/api/v1/deployments/requests',
  audit: '/api/v1/audit',
} as const;
const parts = ['deployments', 'requests', 'audit', 'filters'] as const;

/** The worst case: few rows match, or none, so the page is never full. */
const filters = [
  'deployments?search=app-9999',
  'deployments?health=Degraded&health=Missing',
  'deployments?health=Degraded&health=Healthy&search=app-9999',
  'deployments?namespace=team-0&search=app-9999',
  'deployments?user=nobody',
  'databases?search=db-9999',
  'databases?health=degraded&health=unknown',
  'audit?user=nobody',
  'audit?target=app-0',
  'audit?since=2000-01-01T00:00:00Z',
  'overview',
];
/** Filters get fewer requests, because there are many of them. */
const filterRequestsDivisor = 10;
const options = {
  calls: { default: '2000', min: 1, max: 1_000_000 },
  clients: { default: '4', min: 1, max: 256 },
};

export async function benchLists(argv: readonly string[]): Promise<void> {
  const read = readBenchOptions(argv, parts, options);
  if (!read.ok) throw new Error(read.error.join('\n'));
  const [calls = 0] = read.value.numbers.calls;
  const [clients = 0] = read.value.numbers.clients;
  await using platform = await startPlatform();
  const { database } = platform;
  using bare = await startBareRoute(platform.databaseUrl, poolMax);
  await platform.stopControllers();
  await database.query(teamRows);
  const api = await platform.startApp('api', {
    ...unlimited,
    DATABASE_POOL_MAX: String(poolMax),
    ADMIN_USERS: 'admin',
  });
  await fill(api.url, database);
  const measure = async (list: string, caller: string, url: string, build: RequestFactory) => {
    await checkPage(url, build(0));
    return { list, caller, ...(await measureWarm(url, calls, clients, build)) };
  };
  const peer = await measure('deployments', 'peer', bare.url, (index) =>
    get('admin', `/list?namespace=${getTeam(index)}`),
  );
  const rows = [];
  for (const list of read.value.parts.filter((part) => part !== 'filters')) {
    for (const [caller, build] of Object.entries(getCallers(list))) {
      rows.push(await measure(list, caller, api.url, build));
    }
  }
  printTable(`Pages of 50 with ${clients} in flight, ${calls} requests each`, [peer, ...rows]);
  if (read.value.parts.includes('filters')) {
    await measureFilters(api.url, Math.ceil(calls / filterRequestsDivisor), clients);
  }
  if (rows.length === 0) return;
  const slowestMs = Math.max(...rows.map(({ p99Ms }) => p99Ms));
  printResult({ name: 'lists.p99Ms', ours: slowestMs, peer: peer.p99Ms });
}

type RequestFactory = (index: number) => HttpRequest;

async function measureFilters(url: string, calls: number, clients: number): Promise<void> {
  const users = { member: getDeveloper, admin: () => 'admin' };
  const rows = [];
  for (const filter of filters) {
    for (const [caller, getUser] of Object.entries(users)) {
      const build: RequestFactory = (index) => get(getUser(index), `/api/v1/${filter}`);
      rows.push({ filter, caller, ...(await measureWarm(url, calls, clients, build)) });
    }
  }
  printTable(`Filters with ${clients} in flight, ${calls} requests each`, rows);
}

async function measureWarm(url: string, calls: number, clients: number, build: RequestFactory) {
  await httpLoad(url, Math.ceil(calls / 2), clients, build);
  return computeFigures(await httpLoad(url, calls, clients, build), 200);
}

const getTeam = (index: number) => `team-${index % teams}`;
const getDeveloper = (index: number) => `developer-${index % teams}`;

function get(user: string, path: string): HttpRequest {
  return { method: 'GET', path, headers: { 'x-user-id': user }, body: '' };
}

function getCallers(list: keyof typeof lists): Readonly<Record<string, RequestFactory>> {
  const path = lists[list];
  const byTeam: RequestFactory = (index) => get('admin', `${path}?team=${getTeam(index)}`);
  return {
    member: (index) => get(getDeveloper(index), path),
    admin: () => get('admin', path),
    ...(list === 'audit' ? {} : { 'admin, ?team=': byTeam }),
  };
}

/** No worker runs, so the rows that it would write come from here. */
const teamRows = `
INSERT INTO team_namespaces (namespace, team, groups, users, hosts)
SELECT 'team-' || n, 'team-' || n, '{}',
       ARRAY(SELECT 'developer-' || (n + ${teams} - back) % ${teams}
               FROM generate_series(0, ${teamsPerDeveloper - 1}) back), '{}'
  FROM generate_series(0, ${teams - 1}) n`;

const deploymentRows = `
INSERT INTO deployments
       (identifier, namespace, user_id, request_id, uid, resource_version, generation,
        observed_generation, revision, image, replicas, ready_replicas, updated_replicas,
        available_replicas, paused, health, health_reason, health_message, conditions, labels,
        created_at, first_revision, tombstone)
SELECT identifier, namespace, user_id, request_id, request_id, 1, 1, 1, 1, 'nginx:1.27', 1, 1, 1, 1,
       false, 'Healthy', 'AllReplicasReady', 'All replicas are ready.',
       (SELECT jsonb_agg(jsonb_build_object(
                 'type', type, 'status', 'True', 'reason', 'MinimumReplicasAvailable',
                 'message', 'Deployment has minimum availability.',
                 'lastTransitionTime', '2026-01-05T10:00:00Z'))
          FROM unnest(ARRAY['Available', 'Progressing']) type),
       '{"app.kubernetes.io/managed-by": "windlass"}', now(), 1, false
  FROM identifiers`;

const databaseRows = `
WITH reading AS (
  INSERT INTO cluster_readings VALUES ('postgres', 'kubedb', now(), 86400000)
)
INSERT INTO databases
       (id, name, namespace, resource_name, user_id, engine, operator, spec, status, storage_bytes,
        health, resource_version)
SELECT request_id, replace(identifier, 'app', 'db'), namespace, identifier, user_id, 'postgres',
       'kubedb', '{"backupsDeclined": true}', 'present', 0, 'healthy', 1
  FROM identifiers`;

/** For the overview: 100 deployments are degraded, and 100 databases have missed their backups. */
const problemStatements = [
  `UPDATE deployments SET health = 'Degraded' WHERE identifier LIKE '%00'`,
  `UPDATE databases SET spec = '{"backupSchedule": "0 3 * * *"}', backups_read_at = now() + interval '3 days'
    WHERE name LIKE '%00'`,
];

async function fill(url: string, database: Pool): Promise<void> {
  const outcome = await httpLoad(url, deployments, 64, (index) => {
    const create = buildCreateRequest(`app-${index}`);
    return {
      ...create,
      headers: { ...create.headers, 'x-user-id': getDeveloper(index) },
      body: JSON.stringify({ ...JSON.parse(create.body), namespace: getTeam(index) }),
    };
  });
  computeFigures(outcome, 202);
  await database.query(deploymentRows);
  await database.query(databaseRows);
  for (const statement of problemStatements) await database.query(statement);
  await database.query(`UPDATE revisions SET status = 'SUCCESS', ended_at = now()`);
  // The relay of the outbox, and then autovacuum, would run during the first measurement.
  await eventually(
    async () => (await database.query('SELECT FROM outbox WHERE sent_at IS NULL')).rowCount === 0,
    { deadlineMs: 60_000 },
  );
  await database.query('VACUUM ANALYZE');
}

/** Checks that each side does the work: an empty page would be fast. */
async function checkPage(url: string, { path, headers }: HttpRequest): Promise<void> {
  const page = (await (await fetch(`${url}${path}`, { headers })).json()) as { items?: unknown[] };
  if (page.items?.length !== 50) throw new Error(`${path} has no full page`);
}

/** @throws Error if a response has another status */
function computeFigures({ seconds, latenciesMs, statuses }: LoadOutcome, status: number) {
  if (statuses[status] !== latenciesMs.length) {
    throw new Error(`some requests failed; responses by status: ${JSON.stringify(statuses)}`);
  }
  return {
    perSecond: latenciesMs.length / seconds,
    p50Ms: percentile(latenciesMs, 0.5),
    p99Ms: percentile(latenciesMs, 0.99),
  };
}
