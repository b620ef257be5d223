/**
 * Tests a release as in a cluster, but without Docker and a kubelet. It uses the build steps of the
 * images, the variables, files and probes of the rendered pods, and the permissions of their
 * service accounts. Then it runs a deployment through all apps.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { guidePaths } from '@windlass/base';
import {
  eventually,
  freePorts,
  run,
  type TemporaryFolder,
  type TestKubernetes,
  type TestNats,
  type TestPostgres,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { appCharts, render, repositoryDir } from './testing/charts.ts';
import { type RunningContainer, startContainer } from './testing/container.ts';
import { buildWithoutDocker, readDockerfile } from './testing/dockerfile.ts';
import { createKubectl, type Kubectl } from './testing/kubectl.ts';
import {
  getContainer,
  getEnvironment,
  getPodSpec,
  type Manifest,
  only,
} from './testing/manifest.ts';
import { missingMetrics } from './testing/scraped-metrics.ts';

type AppName = (typeof appCharts)[number];
type App = {
  readonly name: AppName;
  readonly url: string;
  readonly graceSeconds: number;
  /** The URLs that the kubelet would call. */
  readonly probes: readonly string[];
  readonly container: RunningContainer;
  /** The program that `helm test` runs. */
  readonly test: readonly string[];
};

/** The bundles take seconds, or four minutes on a busy machine. */
const bundlesDeadlineMs = 900_000;
/** On an overloaded machine, Node takes half a minute to start. */
const settlingMs = 180_000;

const dockerfile = readDockerfile(join(repositoryDir, 'Dockerfile'));

let folder: TemporaryFolder;
let database: TestPostgres;
let nats: TestNats;
let cluster: TestKubernetes;
let kubectl: Kubectl;
let permissions: readonly Manifest[] = [];
const apps = new Map<AppName, App>();

beforeAll(async () => {
  folder = temporaryFolder();
  [database, nats, cluster] = await Promise.all([
    testPostgres(),
    testNats(),
    testKubernetes({ kubedb: true }),
  ]);
  kubectl = createKubectl(cluster.kubeconfigPath);
  const [probesPort = 0, ...ports] = await freePorts(appCharts.length + 1);
  const rendered = await Promise.all(
    appCharts.map((name, index) =>
      render(name, {
        namespace: cluster.namespace,
        set: buildValues(name, ports[index] ?? 0, probesPort),
      }),
    ),
  );
  permissions = rendered.flat().filter(({ kind }) => /Role|^ServiceAccount$/.test(kind));
  await kubectl(['create', '-f', '-'], { items: permissions });
  for (const [index, name] of appCharts.entries()) {
    apps.set(name, await start(name, rendered[index] ?? [], ports[index] ?? 0));
  }
}, bundlesDeadlineMs);
afterAll(async () => {
  for (const { container } of apps.values()) container.terminate();
  await Promise.all([...apps.values()].map(({ container }) => container.exited));
  await kubectl(['delete', '--ignore-not-found', '-f', '-'], { items: permissions });
  await Promise.all([database.drop(), nats.drop(), cluster.drop()]);
  folder.remove();
});

function buildValues(name: AppName, port: number, probesPort: number): readonly string[] {
  const own = [
    `http.port=${port}`,
    'http.host=127.0.0.1',
    // Replaces the token that a kubelet would mount.
    'files.KUBECONFIG.secret=cluster,files.KUBECONFIG.key=kubeconfig',
  ];
  const common = [
    ...own,
    `settings.NATS_URL=${nats.url}`,
    `settings.NATS_SUBJECT_PREFIX=${nats.prefix}`,
    'rbac.databases=true',
  ];
  switch (name) {
    case 'api':
      return [
        ...common,
        `http.probesPort=${probesPort}`,
        `settings.DEFAULT_NAMESPACE=${cluster.namespace}`,
        'settings.TRUSTED_PROXIES={127.0.0.1/32}',
        `rbac.namespaces={${cluster.namespace}}`,
      ];
    case 'worker':
      return [
        ...common,
        'settings.BACKUP_ENCRYPTION_SECRET=default/backups',
        `rbac.namespaces={${cluster.namespace}}`,
      ];
    case 'watcher':
      return [...common, `settings.WATCH_NAMESPACE=${cluster.namespace}`];
    case 'reconciler':
      return [...own, 'settings.RECONCILE_INTERVAL=1'];
    default:
      return name satisfies never;
  }
}

async function start(name: AppName, manifests: readonly Manifest[], port: number): Promise<App> {
  const deployment = only(manifests, 'Deployment');
  const container = getContainer(deployment);
  const root = join(folder.path, name);
  const build = { args: { APP: name }, root: repositoryDir, folder: root };
  const image = await buildWithoutDocker(dockerfile, build);
  const running = startContainer({
    image,
    folder: root,
    env: getEnvironment(container),
    files: {
      '/etc/windlass/DATABASE_URL': database.url,
      '/etc/windlass/KUBECONFIG': await createKubeconfig(only(manifests, 'ServiceAccount')),
    },
  });
  const probes = [container.livenessProbe, container.readinessProbe].map((probe) => {
    const probed = container.ports?.find((each) => each.name === probe?.httpGet?.port);
    return `http://127.0.0.1:${probed?.containerPort}${probe?.httpGet?.path}`;
  });
  const { command = [], args = [] } = only(manifests, 'Pod').spec?.containers?.[0] ?? {};
  return {
    name,
    test: [...command.slice(1), ...args.slice(0, -1)],
    url: `http://127.0.0.1:${port}`,
    graceSeconds: getPodSpec(deployment).terminationGracePeriodSeconds ?? 0,
    probes,
    container: running,
  };
}

/** A kubeconfig for the test's cluster, with the permissions of a service account. */
async function createKubeconfig({ metadata: { name } }: Manifest): Promise<string> {
  const token = await kubectl(['create', 'token', name, '-n', cluster.namespace]);
  const admin = parse(readFileSync(cluster.kubeconfigPath, 'utf8')) as {
    readonly clusters: readonly { readonly name: string }[];
  };
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: admin.clusters,
    users: [{ name, user: { token: token.trim() } }],
    contexts: [{ name, context: { cluster: admin.clusters[0]?.name, user: name } }],
    'current-context': name,
  });
}

function getApp(name: AppName): App {
  const app = apps.get(name);
  if (app === undefined) throw new Error(`${name} was not started`);
  return app;
}

async function call(method: string, path: string, body?: object) {
  const response = await fetch(`${getApp('api').url}/api/v1${path}`, {
    method,
    headers: {
      'x-user-id': 'alice',
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    },
    body: body === undefined ? null : JSON.stringify(body),
  });
  const text = await response.text();
  const isJson = response.headers.get('content-type')?.includes('json') === true;
  const parsed: Readonly<Record<string, unknown>> = isJson ? JSON.parse(text) : {};
  return { status: response.status, body: parsed };
}

async function operate(method: string, path: string, body?: object): Promise<void> {
  const wait = `${path.includes('?') ? '&' : '?'}wait=ended`;
  const { body: response } = await call(method, `${path}${wait}`, body);
  expect(response).toMatchObject({ operation: { status: 'done' } });
}

async function untilSuccess(id: unknown): Promise<void> {
  await eventually(
    async () => {
      const { body } = await call('GET', `/deployments/requests/${String(id)}`);
      expect(body).toMatchObject({ status: 'SUCCESS' });
    },
    { deadlineMs: settlingMs },
  );
}

describe('a release', { timeout: 300_000 }, () => {
  it.each(appCharts)('%s passes the probes of its chart', async (name) => {
    const { url, probes, container } = getApp(name);
    for (const probe of [...probes, `${url}/metrics`]) {
      const responds = async () => (await fetch(probe)).status === 200;
      const outcome = await eventually(responds, { deadlineMs: settlingMs }).catch(() => false);
      expect({ probe, outcome, log: container.output() }).toMatchObject({ outcome: true });
    }
  });

  it('probes the API on a port that users have no reason to connect to', async () => {
    for (const probe of getApp('api').probes) {
      expect((await fetch(new URL('/api/v1/ping', probe))).status).toBe(404);
    }
  });

  it('has the licences of the API and of the console in the image of the API', () => {
    const notices = readFileSync(join(folder.path, 'api/app/THIRD-PARTY.txt'), 'utf8');
    expect(notices).toMatch(/^fastify /m);
    expect(notices).toContain('SIL OPEN FONT LICENSE');
  });

  it('creates, shows, changes and deletes a deployment, also as a dry run', async () => {
    const service = { ports: [{ port: 80 }] };
    const desired = { identifier: 'web', image: 'nginx:1.27', replicas: 1, service };
    const dryRun = await call('POST', '/deployments/requests/create?dryRun=server', desired);
    expect(dryRun).toMatchObject({ status: 200, body: { valid: true, problems: [] } });
    const created = await call('POST', '/deployments/requests/create', desired);
    expect(created.status).toBe(202);
    await untilSuccess(created.body['id']);
    await eventually(
      async () =>
        expect((await call('GET', '/deployments/web')).body).toMatchObject({ health: 'Healthy' }),
      { deadlineMs: settlingMs },
    );
    for (const part of ['pods', 'events']) {
      const { status, body } = await call('GET', `/deployments/web/${part}`);
      expect({ part, status }).toEqual({ part, status: 200 });
      expect(body['items']).toContainEqual(expect.anything());
    }
    // KWOK's pods have no logs of their own. This only checks that the cluster allowed the request.
    const log = await call('GET', '/deployments/web/logs');
    expect(JSON.stringify(log.body)).not.toContain('forbidden');
    const path = `/deployments/requests/${String(created.body['id'])}`;
    const change = { image: 'nginx:1.28', service: null };
    const shown = await call('PATCH', `${path}?dryRun=server`, change);
    expect(shown.body).toMatchObject({ valid: true, problems: [] });
    const changed = await call('PATCH', path, change);
    expect(changed.status).toBe(202);
    await untilSuccess(created.body['id']);
    await expect(kubectl(['get', 'service/web', '-n', cluster.namespace])).rejects.toThrow(
      'not found',
    );
    expect((await call('DELETE', `${path}?dryRun=server`)).body).toMatchObject({ valid: true });
    expect((await call('DELETE', path)).status).toBe(202);
    await eventually(
      async () => {
        const left = await kubectl(['get', 'deployments', '-n', cluster.namespace, '-o', 'name']);
        expect(left).toBe('');
      },
      { deadlineMs: settlingMs },
    );
  });

  it('creates, changes, backs up, restores and deletes a database', async () => {
    await operate('POST', '/databases', { name: 'orders', engine: 'postgres' });
    expect(await call('GET', '/databases/orders/credentials')).toMatchObject({ status: 200 });
    await operate('POST', '/databases/orders/operations', { type: 'scale', replicas: 2 });
    await operate('POST', '/databases/orders/operations', { type: 'backup' });
    const { body } = await call('GET', '/databases/orders/backups');
    const [{ name: backup }] = body['items'] as [{ readonly name: string }];
    const copy = { name: 'copy', engine: 'postgres', restore: { database: 'orders', backup } };
    const older = await call('POST', '/databases', { ...copy, version: '16.4' });
    const message = expect.stringContaining('must not be older than 17.2');
    expect(older).toMatchObject({ status: 400, body: { errors: [{ field: 'version', message }] } });
    await operate('POST', '/databases', copy);
    await operate('POST', '/databases/orders/operations', { type: 'halt' });
    await operate('DELETE', '/databases/copy?data=delete');
    await operate('DELETE', '/databases/orders?data=delete');
    const left = await kubectl(['get', 'pvc,secrets', '-n', cluster.namespace, '-o', 'name']);
    expect(left).not.toContain('orders');
  });

  // After the tests above, because some metrics only appear with the first change.
  it('has the metrics and labels that the alerts and the dashboard use', async () => {
    const urls = [...apps.values()].map(({ url }) => url);
    const areas = ['deployments', 'databases', 'windlass'] as const;
    await eventually(async () => expect(await missingMetrics(areas, urls)).toEqual([]), {
      deadlineMs: settlingMs,
    });
  });

  const documents = ['/runbooks/changes-not-applied', ...Object.values(guidePaths)];
  it.each(documents)('serves %s from the image, without a user', async (path) => {
    const response = await fetch(`${getApp('api').url}${path}`);
    expect([response.status, await response.text()]).toEqual([200, expect.stringContaining('<h1')]);
  });

  it.each(appCharts)('%s passes the test of its chart', async (name) => {
    const { test, url } = getApp(name);
    const { exitCode, stdout } = await run(process.execPath, [...test, `${url}/ready`]);
    expect({ exitCode, stdout }).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^200 /),
    });
  });

  it("never needs a permission that its chart doesn't grant", () => {
    for (const { name, container } of apps.values()) {
      const lines = container.output().split('\n');
      // Other tests create pools in the same cluster, which these apps aren't meant to manage.
      const own = lines.filter((line) => !line.includes('preview_not_checked'));
      const denied = own.filter((line) => line.includes('forbidden'));
      expect({ name, denied }).toEqual({ name, denied: [] });
    }
  });

  it.each(appCharts)('%s stops within its grace period, with exit code 0', async (name) => {
    const { container, graceSeconds } = getApp(name);
    const startedMs = performance.now();
    container.terminate();
    expect({ code: await container.exited, log: container.output() }).toMatchObject({ code: 0 });
    expect(performance.now() - startedMs).toBeLessThan(graceSeconds * 1_000);
  });
});
