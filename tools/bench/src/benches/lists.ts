/** Lists over 10,000 deployments of 200 teams, against a bare Fastify route with one query. */

import type { Pool } from 'pg';
import { readBenchOptions } from '../parts/bench-options.ts';
import { buildCreateRequest } from '../parts/create-request.ts';
import { type HttpRequest, httpLoad } from '../parts/http-load.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult, printTable } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';
import { startBareRoute } from '../parts/start-bare-route.ts';
import { median, percentile } from '../parts/statistics.ts';
import { unlimited } from '../parts/unlimited.ts';

const teams = 200;
const deployments = 10_000;
/** Each team has a developer, who is also a member of the next two teams. */
const teamsPerDeveloper = 3;
const plan = { warmUps: 4, rounds: 24 };
const poolMax = 10;

const lists = {
  deployments: '/api/v1/deployments',
  requests: '/api/v1/deployments/requests',
  audit: '/api/v1/audit',
} as const;
const parts = ['deployments', 'requests', 'audit', 'overview', 'filters'] as const;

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
];
const options = {
  calls: { default: '200', min: 1, max: 1_000_000 },
  clients: { default: '4', min: 1, max: 256 },
};

export async function benchLists(argv: readonly string[]): Promise<void> {
  const read = readBenchOptions(argv, parts, options);
  const [calls = 0] = read.numbers.calls;
  const [clients = 0] = read.numbers.clients;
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
  const side =
    (build: RequestFactory, operations = calls, url = api.url) =>
    async () => {
      const timesMs = await httpLoad(url, operations, clients, build);
      return { operations, value: median(timesMs), p99Ms: percentile(timesMs, 0.99) };
    };
  const listBare: RequestFactory = (index) => get('admin', `/list?namespace=${getTeam(index)}`);
  await checkPage(bare.url, listBare(0));
  const measure = async (name: string, path: string, operations = calls) => {
    const { member, admin } = getCallers(path);
    for (const build of [member, admin]) await checkPage(api.url, build(0));
    const sides = {
      member: side(member, operations),
      peer: side(listBare, calls, bare.url),
      admin: side(admin, operations),
    };
    const turns = await alternate(sides, plan);
    printResult(compare(`lists.${name}.member`, turns.member, turns.peer));
    printResult(compare(`lists.${name}.admin`, turns.admin, turns.peer));
    const getP99 = (all: typeof turns.peer) => all.map(({ p99Ms }) => ({ value: p99Ms }));
    return [turns.member, turns.admin].map((all) =>
      compare('lists.p99Ms', getP99(all), getP99(turns.peer)),
    );
  };
  const tails = [];
  const fewer = Math.ceil(calls / 4);
  for (const part of read.parts) {
    if (part === 'overview') {
      await measure(part, '/api/v1/overview', fewer);
      await database.query(
        `UPDATE databases SET spec = '{"backupSchedule": null, "backupsDeclined": false}'`,
      );
      await database.query('VACUUM ANALYZE databases');
      await measure('overview-without-backups', '/api/v1/overview', fewer);
    } else if (part === 'filters') {
      const rows = [];
      for (const filter of filters) {
        const { member, admin } = getCallers(`/api/v1/${filter}`);
        rows.push({
          filter,
          member: (await side(member)()).p99Ms,
          admin: (await side(admin)()).p99Ms,
        });
      }
      printTable('Filters that match few rows: p99 in ms', rows);
      printResult({
        name: 'lists.filters.p99Ms',
        ours: Math.max(...rows.flatMap((row) => [row.member, row.admin])),
        peer: null,
      });
    } else {
      tails.push(...(await measure(part, lists[part])));
    }
  }
  const [slowest] = tails.toSorted((left, right) => right.ours - left.ours);
  if (slowest !== undefined) printResult(slowest);
}

type RequestFactory = (index: number) => HttpRequest;

const getTeam = (index: number) => `team-${index % teams}`;
const getDeveloper = (index: number) => `developer-${index % teams}`;

function get(user: string, path: string): HttpRequest {
  return { method: 'GET', path, headers: { 'x-user-id': user }, body: '' };
}

function getCallers(path: string): Readonly<Record<'member' | 'admin', RequestFactory>> {
  return { member: (index) => get(getDeveloper(index), path), admin: () => get('admin', path) };
}

/** No worker runs, so the rows that it would write come from here. */
const teamRows = `
INSERT INTO team_namespaces (namespace, team, members, hosts)
SELECT 'team-' || n, 'team-' || n,
       (SELECT jsonb_agg(jsonb_build_object('kind', 'user', 'role', 'owner',
                 'name', 'developer-' || (n + ${teams} - back) % ${teams}))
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
), leader AS (
  UPDATE reconciler_leadership SET instance_id = 'bench', leased_until = now() + interval '1 day'
)
INSERT INTO databases
       (id, name, namespace, resource_name, user_id, engine, operator, spec, status, storage_bytes,
        health, resource_version)
SELECT request_id, replace(identifier, 'app', 'db'), namespace, identifier, user_id, 'postgres',
       'kubedb', '{"backupSchedule": null, "backupsDeclined": true}', 'present', 0, 'healthy', 1
  FROM identifiers`;

/** For the overview: 100 deployments are degraded, and 100 databases have missed their backups. */
const problemStatements = [
  `UPDATE deployments SET health = 'Degraded' WHERE identifier LIKE '%00'`,
  `UPDATE databases SET spec = '{"backupSchedule": "0 3 * * *"}', backups_read_at = now() + interval '3 days'
    WHERE name LIKE '%00'`,
];

async function fill(url: string, database: Pool): Promise<void> {
  await httpLoad(url, deployments, 64, (index) => {
    const create = buildCreateRequest(`app-${index}`);
    return {
      ...create,
      headers: { ...create.headers, 'x-user-id': getDeveloper(index) },
      body: JSON.stringify({ ...JSON.parse(create.body), namespace: getTeam(index) }),
    };
  });
  await database.query(deploymentRows);
  await database.query(databaseRows);
  for (const statement of problemStatements) await database.query(statement);
  await database.query(`UPDATE revisions SET status = 'SUCCESS', ended_at = now()`);
  // Autovacuum would run during the first measurement.
  await database.query('VACUUM ANALYZE');
}

/** Checks that each side does the work: an empty page would be fast. */
async function checkPage(url: string, { path, headers }: HttpRequest): Promise<void> {
  const response = await fetch(`${url}${path}`, { headers: { ...headers, prefer: 'wait=5' } });
  type Page = { items?: unknown[]; problems?: unknown[]; changes?: Page };
  const { items, problems, changes } = (await response.json()) as Page;
  const isFull = (items ?? problems)?.length === 50 && changes?.items?.length !== 0;
  if (!isFull) throw new Error(`${path} has no full page`);
}
