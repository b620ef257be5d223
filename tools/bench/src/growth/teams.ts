/** The data of `growth`. All teams are alike, so everything grows with the applications. */
import { required } from '@windlass/base';
import { type KubeClient, namespaces, secrets } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import type { Pool } from 'pg';
import { fieldManager, postgreses } from '../databases/cluster.ts';
import { type HttpRequest, httpLoad } from '../parts/http-load.ts';

export const applicationsPerTeam = 100;
const namespacesPerTeam = 5;
const applicationsPerNamespace = applicationsPerTeam / namespacesPerTeam;
const inFlight = 8;
const patience = { deadlineMs: 180_000 };

/** Each team also gets a pool with one namespace. */
export async function createNamespaces(kube: KubeClient, teams: number): Promise<void> {
  for (let team = 0; team < teams; team += 1) {
    const labels = { 'windlass.dev/team': `team${team}` };
    const annotations = {
      'windlass.dev/users': `owner${team}`,
      'windlass.dev/deployer-groups': `developers${team},pipelines${team}`,
      'windlass.dev/responder-groups': 'on-call',
      'windlass.dev/reader-groups': 'support',
      'windlass.dev/hosts': `*.team${team}.example.com`,
    };
    const ordinary = Array.from({ length: namespacesPerTeam }, (_, index) => ({
      name: `team${team}-${index}`,
      labels,
      annotations,
    }));
    const pool = {
      name: `pool${team}-1`,
      labels: { ...labels, 'windlass.dev/pool': `pool${team}` },
      annotations: {
        ...annotations,
        'windlass.dev/hosts': `*.pool${team}.example.net`,
        'windlass.dev/preview-hours': '72',
      },
    };
    const all = [...ordinary, pool];
    await Promise.all(
      all.map((metadata) => kube.create(namespaces, { metadata }, { fieldManager })),
    );
  }
}

/** One for each team. Needs a running worker. */
export async function openPreviews(url: string, database: Pool, teams: number): Promise<void> {
  await waitForRows(database, "previews WHERE state = 'free'", teams);
  const build = (team: number) => buildRequest(team, 'PUT', `previews/pool${team}/pr-1`, {});
  // The API may not have read the teams yet.
  await eventually(() => httpLoad(url, teams, inFlight, build), patience);
  await waitForRows(database, "previews WHERE state = 'open'", teams);
}

/** One in each team's first namespace. Needs a running worker, and does the operator's part. */
export async function createDatabases(
  url: string,
  database: Pool,
  kube: KubeClient,
  teams: number,
): Promise<void> {
  await httpLoad(url, teams, inFlight, (team) => {
    const fields = { name: `orders${team}`, namespace: `team${team}-0`, engine: 'postgres' };
    return buildRequest(team, 'POST', 'databases', fields);
  });
  const list = () => kube.listMetadata(postgreses, { namespace: null });
  await eventually(async () => (await list()).length === teams, patience);
  const status = { phase: 'Ready', observedGeneration: 1 };
  const patch = [{ op: 'add', path: '/status', value: status }] as const;
  const stringData = { username: 'postgres', password: 'bench' };
  for (const { metadata } of await list()) {
    const { namespace = '', name = '' } = metadata;
    const login = { metadata: { namespace, name: `${name}-auth` }, stringData };
    await kube.create(secrets, login, { fieldManager });
    await kube.jsonPatch(postgreses, { namespace, name }, patch, {
      fieldManager,
      subresource: 'status',
    });
  }
  await waitForRows(database, "databases WHERE health = 'healthy'", teams);
}

/** Resolves when the API has accepted all of them. */
export async function requestApplications(url: string, applications: number): Promise<void> {
  await httpLoad(url, applications, inFlight, buildApplication);
}

/** Kubernetes takes too long to create 10,000 Services on two cores, so only a tenth have one. */
function buildApplication(index: number): HttpRequest {
  const team = Math.floor(index / applicationsPerTeam);
  const namespaceIndex = Math.floor(index / applicationsPerNamespace) % namespacesPerTeam;
  const identifier = `app-${index}`;
  const web = {
    service: { ports: [{ port: 8080 }] },
    ingress: { host: `${identifier}.team${team}.example.com` },
    autoscale: { min: 1, max: 2, cpu: 70 },
  };
  const jobs = [{ name: 'yearly', schedule: '0 3 1 7 *', command: ['report'] }];
  const env = [{ name: 'DATABASE_URL', database: { name: `orders${team}`, key: 'url' } }];
  const usesDatabase = namespaceIndex === 0 && index % 2 === 0;
  return buildRequest(team, 'POST', 'deployments/requests/create', {
    identifier,
    namespace: `team${team}-${namespaceIndex}`,
    image: 'nginx:1.27',
    resources: { requests: { cpu: '100m' } },
    ...(index % 10 === 0 && web),
    ...(index % 10 === 1 && { jobs }),
    ...(index % 10 === 3 && { locks: true }),
    ...(usesDatabase && { env }),
  });
}

/** Gives a tenth of the applications the log of an earlier crash. There are no pods to crash. */
export async function addCrashLogs(database: Pool): Promise<void> {
  const at = new Date().toISOString();
  const lines = Array.from({ length: 100 }, (_, line) => ({ at, text: `at main.js:${line}` }));
  await database.query(
    `INSERT INTO crash_logs (identifier, revision, deployment_uid, team, pod, container, lines)
     SELECT identifier, revision, uid, team, identifier, 'app', $1
       FROM deployments JOIN team_namespaces USING (namespace) WHERE identifier LIKE '%5'`,
    [JSON.stringify(lines)],
  );
}

/** @throws Error unless the loops have checked everything, and have found it in order */
export async function checkRecords(database: Pool, applications: number): Promise<void> {
  const teams = applications / applicationsPerTeam;
  const inOrder = "deployments WHERE health = 'Healthy' AND drift = '[]' AND warnings = '[]'";
  await checkRows(database, inOrder, applications);
  await waitForRows(database, 'deployments WHERE cron_job_results IS NOT NULL', applications / 10);
  await checkRows(database, 'crash_logs', applications / 10);
  await checkRows(database, "previews WHERE state = 'open'", teams);
  await checkRows(database, "databases WHERE health = 'healthy'", teams);
}

async function waitForRows(database: Pool, source: string, expected: number): Promise<void> {
  await eventually(() => checkRows(database, source, expected).then(() => true), patience);
}

async function checkRows(database: Pool, source: string, expected: number): Promise<void> {
  const { rows } = await database.query<{ count: number }>(`SELECT count(*)::int FROM ${source}`);
  const { count } = required(rows[0], 'the count');
  if (count !== expected) throw new Error(`expected ${expected} ${source}, but found ${count}`);
}

function buildRequest(team: number, method: string, path: string, fields: object): HttpRequest {
  const headers = { 'content-type': 'application/json', 'x-user-id': `owner${team}` };
  return { method, path: `/api/v1/${path}`, headers, body: JSON.stringify(fields) };
}
