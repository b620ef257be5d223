/**
 * Sends the charts and the plain manifests to a real API server. It must accept all objects, the
 * pods must meet the strictest Pod Security Standard, and the permissions must be those that the
 * apps use.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  freePorts,
  locateServers,
  type TestKubernetes,
  temporaryFolder,
  testKubernetes,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type AccessRequest, listDeniedRequests, of } from './testing/access-reviews.ts';
import {
  appCharts,
  type ChartName,
  chartNames,
  parseManifests,
  render,
  repositoryDir,
} from './testing/charts.ts';
import { createKubectl, type Kubectl } from './testing/kubectl.ts';
import { getContainer, getPodSpec, type Manifest, only } from './testing/manifest.ts';

const manifestsDir = join(repositoryDir, 'deploy/kubernetes');

let cluster: TestKubernetes;
let kubectl: Kubectl;
beforeAll(async () => {
  cluster = await testKubernetes();
  kubectl = createKubectl(cluster.kubeconfigPath);
  const level = 'pod-security.kubernetes.io/enforce=restricted';
  await kubectl(['label', 'namespace', cluster.namespace, level]);
});
afterAll(() => cluster.drop());

/** All options, except those that need resources which the cluster doesn't have. */
const allOptions = {
  api: [
    'autoscaling.enabled=true',
    'networkPolicy.enabled=true',
    'ingress.enabled=true,ingress.className=traefik,ingress.hosts={windlass.example.com}',
    'ingress.tls[0].secretName=windlass-tls,ingress.tls[0].hosts={windlass.example.com}',
  ],
  worker: ['autoscaling.enabled=true', 'networkPolicy.enabled=true'],
  watcher: ['networkPolicy.enabled=true'],
  reconciler: ['networkPolicy.enabled=true'],
  'single-pod': [
    'networkPolicy.enabled=true',
    'ingress.enabled=true,ingress.hosts={windlass.example.com}',
  ],
  migrations: [],
  lockmgr: [
    'networkPolicy.enabled=true',
    'networkPolicy.clientsFrom[0].namespaceSelector.matchLabels.locks=yes',
    'region.peers[0].regionId=us-west,region.peers[0].host=lockmgr.west,region.peers[0].port=9091',
    'secrets.ADMIN_TOKEN.secret=lockmgr-admin,secrets.ADMIN_TOKEN.key=token',
  ],
  'lease-consumer': [
    'networkPolicy.enabled=true',
    'aws.credentials.secret=aws,aws.credentials.key=credentials',
  ],
};

function workloadKind(chart: ChartName): string {
  if (chart === 'migrations') return 'Job';
  return chart === 'lockmgr' || chart === 'lease-consumer' ? 'StatefulSet' : 'Deployment';
}

/** The API server checks the objects, with its admission plugins, but doesn't store them. */
function dryRun(manifests: readonly Manifest[]): Promise<string> {
  return kubectl(['apply', '--server-side', '--dry-run=server', '-f', '-'], { items: manifests });
}

/** The pod that a workload would create from its template. */
function podFrom(workload: Manifest): Manifest {
  const { serviceAccountName: _, ...spec } = getPodSpec(workload);
  const metadata = { name: workload.metadata.name, namespace: cluster.namespace };
  const claims = (workload.spec?.volumeClaimTemplates ?? []).map(
    ({ metadata: { name = '' } = {} }) => ({
      name,
      persistentVolumeClaim: { claimName: `${name}-${workload.metadata.name}-0` },
    }),
  );
  const volumes = [...(spec.volumes ?? []), ...claims];
  // The Pod Security Standard doesn't require this, so check it here.
  expect(getContainer(workload).securityContext).toMatchObject({ readOnlyRootFilesystem: true });
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...spec, volumes } };
}

describe('the API server', () => {
  it.each(chartNames)('accepts all objects of %s', async (chart) => {
    const { namespace } = cluster;
    const manifests = await render(chart, { namespace, set: allOptions[chart] });
    const output = await dryRun(manifests);
    expect(output.trim().split('\n')).toHaveLength(manifests.length);
    const workload = only(manifests, workloadKind(chart));
    await dryRun([podFrom(workload)]);
  });

  const files = readdirSync(manifestsDir, { recursive: true, encoding: 'utf8' });
  it.each(files.filter((file) => file.endsWith('.yaml')))('accepts %s', async (file) => {
    const text = readFileSync(join(manifestsDir, file), 'utf8');
    const manifests = parseManifests(text.replaceAll(/dep-manager|kds-test/g, cluster.namespace));
    const output = await dryRun(manifests);
    expect(output.trim().split('\n')).toHaveLength(manifests.length);
    for (const workload of manifests.filter(({ spec }) => spec?.template !== undefined)) {
      await dryRun([podFrom(workload)]);
    }
  });
});

it('NATS starts with the configuration of its manifest, and passes its probes', async () => {
  const manifests = parseManifests(readFileSync(join(manifestsDir, 'nats/nats.yaml'), 'utf8'));
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const [port, monitorPort] = await freePorts(2);
  const config = only(manifests, 'ConfigMap').data?.['nats.conf'] ?? '';
  const file = join(folder.path, 'nats.conf');
  // The ports and the folder may be in use on this machine.
  const adapted = [
    ['port: 4222', `port: ${port}`],
    ['http_port: 8222', `http_port: ${monitorPort}`],
    ['store_dir: /data', `store_dir: ${folder.path}/data`],
  ].reduce((text, [from = '', to = '']) => {
    expect(text).toContain(from);
    return text.replace(from, to);
  }, config);
  writeFileSync(file, adapted);
  const server = spawn(locateServers().path('nats-server'), ['--config', file, '-a', '127.0.0.1'], {
    env: { POD_NAME: 'nats-0' },
    stdio: 'ignore',
  });
  const exited = once(server, 'exit');
  try {
    const { startupProbe, livenessProbe, readinessProbe } = getContainer(
      only(manifests, 'StatefulSet'),
    );
    for (const probe of [startupProbe, livenessProbe, readinessProbe]) {
      const url = `http://127.0.0.1:${monitorPort}${probe?.httpGet?.path ?? ''}`;
      await eventually(async () => (await fetch(url)).status === 200);
    }
    const varz: unknown = await (await fetch(`http://127.0.0.1:${monitorPort}/varz`)).json();
    expect(varz).toMatchObject({ server_name: 'nats-0' });
  } finally {
    server.kill('SIGTERM');
    await exited;
  }
});

const forApplications = [
  ...[
    'configmaps',
    'jobs.batch',
    'cronjobs.batch',
    'horizontalpodautoscalers.autoscaling',
    'poddisruptionbudgets.policy',
  ].flatMap((resource) => of(resource, 'get', 'list', 'create', 'patch', 'delete')),
  ...of('serviceaccounts', 'get', 'create'),
  ...of('certificates.cert-manager.io', 'list'),
  ...of('certificaterequests.cert-manager.io', 'list'),
  ...of('challenges.acme.cert-manager.io', 'list'),
  ...of('persistentvolumeclaims', 'get', 'list', 'create', 'patch'),
];

const needed: Readonly<Record<(typeof appCharts)[number], readonly AccessRequest[]>> = {
  api: [
    ...of('deployments.apps', 'get', 'list', 'create', 'patch', 'delete'),
    ...of('services', 'get', 'create', 'patch'),
    ...of('ingresses.networking.k8s.io', 'get', 'create', 'patch', 'delete'),
    ...of('httproutes.gateway.networking.k8s.io', 'get', 'create', 'patch', 'delete'),
    ...of('replicasets.apps', 'list'),
    ...of('pods', 'list'),
    ...of('pods/log', 'get'),
    ...of('pods.metrics.k8s.io', 'list'),
    ...of('events', 'list'),
    ...forApplications,
  ],
  worker: [
    ...[
      'services',
      'ingresses.networking.k8s.io',
      'httproutes.gateway.networking.k8s.io',
      'serviceaccounts',
    ].flatMap((resource) => of(resource, 'list')),
    ...of('deployments.apps', 'get', 'list', 'create', 'patch', 'delete'),
    ...of('services', 'get', 'create', 'patch', 'delete'),
    ...of('ingresses.networking.k8s.io', 'get', 'create', 'patch', 'delete'),
    ...of('httproutes.gateway.networking.k8s.io', 'get', 'create', 'patch', 'delete'),
    ...of('replicasets.apps', 'list'),
    ...of('pods', 'list'),
    ...of('pods/log', 'get'),
    ...of('events', 'list'),
    ...forApplications,
  ],
  watcher: of('deployments.apps', 'list', 'watch'),
  reconciler: [
    ...of('postgreses.kubedb.com', 'get', 'list'),
    ...of('postgresopsrequests.ops.kubedb.com', 'list'),
    ...of('clusters.postgresql.cnpg.io', 'get', 'list'),
    ...of('backups.postgresql.cnpg.io', 'list'),
    ...of('objectstores.barmancloud.cnpg.io', 'list'),
    ...of('snapshots.storage.kubestash.com', 'list'),
  ],
};

const everyVerb = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete'] as const;
const forbidden: readonly AccessRequest[] = [
  ...of('secrets', ...everyVerb),
  ...of('configmaps', ...everyVerb),
  ...of('serviceaccounts', 'list', 'update', 'patch', 'delete', 'impersonate'),
  ...of('serviceaccounts/token', 'create'),
  ...of('pods', 'get', 'watch', 'create', 'delete'),
  ...of('pods/exec', 'get', 'create'),
  ...of('pods/portforward', 'get', 'create'),
  ...of('nodes', 'get', 'list'),
  ...of('deployments.apps', 'update', 'deletecollection'),
  ...of('clusterroles.rbac.authorization.k8s.io', 'create', 'bind', 'escalate'),
  ...of('rolebindings.rbac.authorization.k8s.io', 'create'),
];

const elsewhere = 'kube-system';

describe('the permissions', { timeout: 180_000 }, () => {
  it.each(appCharts)('of %s are exactly those that it needs', async (chart) => {
    const { namespace } = cluster;
    const set = chart === 'api' || chart === 'worker' ? ['rbac.namespaces={*}'] : [];
    await bind(chart, await render(chart, { namespace, set }));
    await granted(chart, namespace, needed[chart]);
    await granted(chart, elsewhere, needed[chart]);
    const others = forbidden.filter(([verb, resource]) => !isNeeded(chart, verb, resource));
    expect(await listDenied(chart, namespace, others)).toEqual(others);
  });

  it.each(['api', 'worker'] as const)('of %s are limited to rbac.namespaces', async (chart) => {
    const { namespace } = cluster;
    const set = [`rbac.namespaces={default,${namespace}}`];
    await bind(chart, await render(chart, { namespace, set }));
    await granted(chart, namespace, needed[chart]);
    const still = chart === 'worker' ? of('deployments.apps', 'list') : [];
    const gone = needed[chart].filter(([, resource]) => resource !== 'deployments.apps');
    expect(await listDenied(chart, elsewhere, gone)).toEqual(gone);
    const storage = ['storageclasses.storage.k8s.io', 'persistentvolumes'].flatMap((each) =>
      of(each, 'list'),
    );
    const routing = [
      ...of('gateways.gateway.networking.k8s.io', 'get'),
      ...of('ingressclasses.networking.k8s.io', 'list'),
    ];
    await granted(chart, elsewhere, [...still, ...storage, ...routing]);
    const writes = of('deployments.apps', 'create', 'patch', 'delete');
    expect(await listDenied(chart, elsewhere, writes)).toEqual(writes);
  });

  it('of the watcher are limited to WATCH_NAMESPACE', async () => {
    const { namespace } = cluster;
    const set = [`settings.WATCH_NAMESPACE=${namespace}`];
    await bind('watcher', await render('watcher', { namespace, set }));
    await granted('watcher', namespace, needed.watcher);
    expect(await listDenied('watcher', elsewhere, needed.watcher)).toEqual(needed.watcher);
  });
});

function isNeeded(chart: (typeof appCharts)[number], verb: string, resource: string): boolean {
  return needed[chart].some((each) => each[0] === verb && each[1] === resource);
}

/** Creates the rendered service account and its permissions for this test. */
async function bind(
  chart: (typeof appCharts)[number],
  manifests: readonly Manifest[],
): Promise<void> {
  const permissions = manifests.filter(({ kind }) => /Role|^ServiceAccount$/.test(kind));
  onTestFinished(async () => {
    await kubectl(['delete', '--ignore-not-found', '-f', '-'], { items: permissions });
    // The next test uses the same account, so wait until the API server no longer grants these
    // permissions.
    for (const where of [cluster.namespace, elsewhere]) {
      await eventually(async () =>
        expect(await listDenied(chart, where, needed[chart])).toEqual(needed[chart]),
      );
    }
  });
  await kubectl(['create', '-f', '-'], { items: permissions });
}

/** The API server applies a new role after a short delay. */
async function granted(
  chart: string,
  namespace: string,
  requests: readonly AccessRequest[],
): Promise<void> {
  await eventually(async () => expect(await listDenied(chart, namespace, requests)).toEqual([]));
}

function listDenied(
  chart: string,
  namespace: string,
  requests: readonly AccessRequest[],
): Promise<readonly AccessRequest[]> {
  const account = `${cluster.namespace}:windlass-${chart}`;
  return listDeniedRequests(account, { kubectl, namespace, requests });
}
