/** Reads everything that must not keep growing. */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, kubeRequester } from '@windlass/testkit';
import type { Fleet, RunningMember } from '../fleet/fleet.ts';
import type { Servers } from '../fleet/servers.ts';
import { queryOnce } from '../workloads/query.ts';
import { activityRetentionMs } from './short-intervals.ts';
import { teamNamespaces } from './team.ts';

/** By subject, and then by measure. */
export type Sample = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** The probes need about 20 s of CPU together, on a machine that is already busy. */
const deadline = { deadlineMs: 180_000 };
const restMsMax = 60_000;

/** The history of each name, which is kept for longer than a soak runs. See docs/schema.md. */
const historyTables = [
  'users',
  'identifiers',
  'deployment_requests',
  'revisions',
  'idempotency_keys',
  'deployments',
  'dead_letters',
  'audit_log',
  'databases',
  'database_operations',
  // The last 50 of each request are kept.
  'working_specs',
];

/** All other tables count, so that a new table needs a retention, or an entry above. */
const rowsText = `
SELECT (SELECT count(*) FROM activity WHERE at < now() - $1 * interval '2 ms')
     + sum((xpath('//count/text()', query_to_xml(
             format('SELECT count(*) FROM %I', tablename), false, false, '')))[1]::text::int) AS rows
  FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'activity' AND tablename <> ALL ($2)`;

const openWorkText = `
SELECT FROM revisions WHERE status = 'OPEN'
UNION ALL SELECT FROM database_operations WHERE status IN ('queued', 'running')`;

/** Longer than the apps keep idle connections. */
const idleMs = 3_000;

export async function takeSample(servers: Servers, fleet: Fleet, data: string): Promise<Sample> {
  await waitForRest(servers);
  const apps = fleet.list().map(async (each) => [each.name, await measureApp(each, data)]);
  const statement = [rowsText, [activityRetentionMs, historyTables]] as const;
  const [[found] = []] = await queryOnce<{ rows: string }>(servers.databaseUrl, [statement]);
  const objects = await eventually(() => listObjects(servers), deadline);
  writeFileSync(join(data, 'logs/objects.txt'), objects.join('\n'));
  return {
    ...Object.fromEntries(await Promise.all(apps)),
    postgres: { 'rows past retention': Number(found?.rows) },
    kubernetes: { objects: objects.length },
  };
}

/** Work in flight has its own sockets and timers, which would be taken for growth. */
async function waitForRest({ databaseUrl, kubeconfigPath }: Servers): Promise<void> {
  const isIdle = async () => (await queryOnce(databaseUrl, [[openWorkText, []]]))[0]?.length === 0;
  const endMs = performance.now() + restMsMax;
  // The slopes ignore a single sample that was taken too early.
  while (performance.now() < endMs && !(await isIdle())) await sleep(1_000);
  // Kubernetes keeps events for an hour, and lists them ever more slowly until then.
  const { send, close } = kubeRequester(kubeconfigPath);
  const deleteEvents = (namespace: string) =>
    eventually(() => send('DELETE', `/api/v1/namespaces/${namespace}/events`), deadline);
  await Promise.all(['default', ...teamNamespaces].map(deleteEvents)).finally(close);
  await sleep(idleMs);
}

async function measureApp({ name, app, url, reportFile, process }: RunningMember, data: string) {
  rmSync(reportFile, { force: true });
  globalThis.process.kill(process.pid, 'SIGUSR2');
  const probed = await eventually<Record<string, number>>(
    () => JSON.parse(readFileSync(reportFile, 'utf8')),
    deadline,
  );
  const metrics = await eventually(async () => (await fetch(`${url}/metrics`)).text(), deadline);
  // Series can only keep growing with new values of a label. Rare combinations of known values, such
  // as an error on one more route, keep appearing for days. `le` names the buckets of a histogram.
  const labels = new Set(metrics.match(/\b(?!le=)\w+="[^"]*"/g));
  const files = app === 'lockmgr-node' ? measureFolder(join(data, name)) : {};
  return { ...probed, 'metric labels': labels.size, ...files };
}

function measureFolder(folder: string) {
  const sizes = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
    (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0,
  );
  return { files: sizes.length, 'disk MiB': sizes.reduce((sum, size) => sum + size, 0) / 2 ** 20 };
}

const resources = [
  ...['secrets', 'configmaps', 'services', 'persistentvolumeclaims'].map(
    (each) => `api/v1/${each}`,
  ),
  'apis/apps/v1/deployments',
  'apis/networking.k8s.io/v1/ingresses',
  'apis/batch/v1/jobs',
  'apis/batch/v1/cronjobs',
  ...['postgres', 'redis'].map((each) => `apis/ops.kubedb.com/v1alpha1/${each}opsrequests`),
];

/** What the apps or their operator create, and might leave behind after a deletion. */
async function listObjects({ kubeconfigPath }: Servers): Promise<readonly string[]> {
  const { send, close } = kubeRequester(kubeconfigPath);
  const lists = await Promise.all(resources.map((each) => send('GET', `/${each}`))).finally(close);
  return lists.flatMap(({ text }, index) => {
    const items: readonly { metadata: Record<string, string> }[] = JSON.parse(text).items;
    return items.map(
      ({ metadata }) => `${resources[index]} ${metadata.namespace}/${metadata.name}`,
    );
  });
}
