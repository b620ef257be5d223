/** Renders the charts with single changes, and with values that the schema rejects. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runExample, shellExamples } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import {
  appCharts,
  type ChartName,
  chartNames,
  parseManifests,
  render,
  repositoryDir,
  tryRender,
} from './testing/charts.ts';
import { getContainer, getEnvironment, getPodSpec, only } from './testing/manifest.ts';

const filesDir = '/etc/windlass';
const issuer = 'settings.JWT_ISSUERS[0].url=kubernetes,settings.JWT_ISSUERS[0].audience=a';

it.each(chartNames)('%s keeps names that look like numbers as strings', async (chart) => {
  const names = ['nameOverride', 'fullnameOverride'].map((name) => `${name}="2024"`);
  const objects = await render(chart, { namespace: '2024', setJson: names, region: true });
  expect(JSON.stringify(objects).match(/"[^"]*":2024\b/g)).toBeNull();
});

describe('the schema', () => {
  const rejections: readonly (readonly [ChartName, string, string])[] = [
    ['api', 'settings.AUTH_MODE=none', '/settings/AUTH_MODE'],
    ['api', 'settings.QUOTA_DEPLOYMENTS_MAX=-1', '/settings/QUOTA_DEPLOYMENTS_MAX'],
    ['api', 'settings.OPERATION_DEADLINE_MS=soon', '/settings/OPERATION_DEADLINE_MS'],
    ['api', 'settings.DATABASE_URL=postgres://a:b@c/d', "'DATABASE_URL'"],
    ['api', 'secrets.DATABASE_URL=null', "'DATABASE_URL'"],
    ['api', 'secrets.NATS_TOKEN.secret=nats', "'key'"],
    ['api', 'files.KUBECONFIG.key=config', '/files/KUBECONFIG'],
    ['worker', 'http.port=0', '/http/port'],
    ['worker', 'rbac.namespaces={Upper}', '/rbac/namespaces'],
    ['worker', 'rbac.namespaces={team-*}', '/rbac/namespaces'],
    ['watcher', 'settings.NATS_URL=http://nats:4222', '/settings/NATS_URL'],
    ['watcher', 'autoscaling.enabled=true', "'autoscaling'"],
    ['watcher', 'shutdown.graceSeconds=0', '/shutdown/graceSeconds'],
    ['migrations', 'settings.MIGRATIONS_DIR=/x', "'MIGRATIONS_DIR'"],
    ['migrations', 'image.digest=latest', '/image/digest'],
  ];

  it.each(rejections)('of %s rejects %s', async (chart, value, named) => {
    const { exitCode, stderr } = await tryRender(chart, { set: [value] });
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain(named);
  });
});

describe('the API', () => {
  it.each([
    [[], 'choose how users are identified'],
    [['settings.AUTH_MODE=jwt'], 'set settings.JWT_ISSUERS'],
    [[issuer, 'settings.TRUSTED_PROXIES=10.0.0.1'], 'set settings.AUTH_MODE=jwt'],
  ])('with %j does not render', async (set, message) => {
    const { exitCode, stderr } = await tryRender('api', {
      set: [...set, 'global.localImages=true'],
      complete: false,
    });
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain(message);
  });

  it.each([
    [['secrets.PROXY_SHARED_SECRET.secret=proxy', 'secrets.PROXY_SHARED_SECRET.key=secret']],
    [['settings.AUTH_MODE=jwt', issuer]],
  ])('with %j renders', async (set) => {
    expect(
      (await render('api', { set: [...set, 'global.localImages=true'], complete: false })).length,
    ).toBeGreaterThan(0);
  });
});

it('in jwt mode, the API gets its issuers as JSON, and no hosts, which it would reject', async () => {
  const set = ['settings.AUTH_MODE=jwt', issuer, 'ingress.hosts={windlass.example.com}'];
  const container = getContainer(only(await render('api', { set }), 'Deployment'));
  expect(getEnvironment(container)).not.toHaveProperty('ALLOWED_HOSTS');
  expect(getEnvironment(container)['JWT_ISSUERS']).toBe('[{"audience":"a","url":"kubernetes"}]');
});

it.each(['api', 'worker', 'single-pod'] as const)(
  '%s waits for databases with its own image, unless that needs a pull secret',
  async (chart) => {
    const read = async (...set: string[]) => {
      const container = getContainer(only(await render(chart, { set }), 'Deployment'));
      const image = getEnvironment(container)['DATABASE_WAIT_IMAGE'];
      return image === container.image ? 'own' : image;
    };
    expect(await read()).toBe('own');
    expect(await read('global.imagePullSecrets={login}')).toBeUndefined();
    expect(await read('settings.DATABASE_WAIT_IMAGE=bash:5')).toBe('bash:5');
  },
);

it('the API and the single pod know their own namespace', async () => {
  const file = join(repositoryDir, 'deploy/kubernetes/kubedb-dbaas.yaml');
  const installations = [
    await render('api'),
    await render('single-pod'),
    parseManifests(readFileSync(file, 'utf8')),
  ];
  const valueFrom = { fieldRef: { fieldPath: 'metadata.namespace' } };
  for (const manifests of installations) {
    const { env } = getContainer(only(manifests, 'Deployment'));
    expect(env).toContainEqual({ name: 'POD_NAMESPACE', valueFrom });
  }
});

it.each([
  ['http://prometheus.monitoring:8481/prefix', 8481],
  ['http://prometheus.monitoring', 80],
])("the API's NetworkPolicy allows the port of %s", async (url, port) => {
  const set = ['networkPolicy.enabled=true', `settings.PROMETHEUS_URL=${url}`];
  const { spec } = only(await render('api', { set }), 'NetworkPolicy');
  const ports = expect.arrayContaining([{ port, protocol: 'TCP' }]);
  expect(spec).toMatchObject({ egress: [{ ports }] });
});

describe('a pod', () => {
  const both = 'settings.LOCKS_ADDRESS=locks:9090,settings.LOCKMGR_ADDRESS=locks:9090';
  it.each([
    [both, ['LOCKMGR_TOKEN', 'LOCKS_TOKEN']],
    [`${both},secrets.LOCKS_TOKEN.secret=admin,secrets.LOCKS_TOKEN.key=token`, ['LOCKMGR_TOKEN']],
    [`${both},extraEnv[0].name=LOCKMGR_TOKEN_FILE,extraEnv[0].value=/mine`, ['LOCKS_TOKEN']],
    ['replicas=1', []],
  ])('with %s gets these lock tokens from the kubelet: %j', async (value, tokens) => {
    const deployment = only(await render('single-pod', { set: [value] }), 'Deployment');
    const volumes = JSON.stringify(getPodSpec(deployment).volumes);
    expect(volumes.match(/(?<="audience":"lockmgr","path":")\w+/g) ?? []).toEqual(tokens);
    expect(getEnvironment(getContainer(deployment))).toMatchObject(
      Object.fromEntries(tokens.map((name) => [`${name}_FILE`, `${filesDir}/${name}`])),
    );
  });

  it.each(appCharts)('of %s has a longer grace period than its app', async (chart) => {
    const set = ['shutdown.graceSeconds=90', 'shutdown.preStopSeconds=7'];
    for (const options of [{}, { set }]) {
      const deployment = only(await render(chart, options), 'Deployment');
      const { SHUTDOWN_GRACE_MS: grace = '' } = getEnvironment(getContainer(deployment));
      const { lifecycle } = getContainer(deployment) as {
        lifecycle?: { preStop: { sleep: { seconds: number } } };
      };
      const appSeconds = Number(grace.replace(/s$/, ''));
      const preStopSeconds = lifecycle?.preStop.sleep.seconds ?? 0;
      const { terminationGracePeriodSeconds } = getPodSpec(deployment);
      expect(terminationGracePeriodSeconds).toBe(appSeconds + preStopSeconds + 5);
    }
  });

  it.each(appCharts)('of %s has no service account token if it has a kubeconfig', async (chart) => {
    const set = ['files.KUBECONFIG.secret=west', 'files.KUBECONFIG.key=kubeconfig'];
    const given = getPodSpec(only(await render(chart, { set }), 'Deployment'));
    expect(given.automountServiceAccountToken).toBe(false);
    const own = getPodSpec(only(await render(chart), 'Deployment'));
    expect(own.automountServiceAccountToken).toBe(true);
  });

  it.each([
    ['image.tag=1.2.3', 'windlass/api:1.2.3'],
    [`image.digest=sha256:${'a'.repeat(64)}`, `windlass/api@sha256:${'a'.repeat(64)}`],
  ])('with %s has the image %s', async (value, image) => {
    const deployment = only(await render('api', { set: [value] }), 'Deployment');
    expect(getContainer(deployment).image).toBe(image);
  });

  it('count is controlled by the autoscaler if there is one', async () => {
    const manifests = await render('worker', { set: ['autoscaling.enabled=true'] });
    expect(only(manifests, 'Deployment').spec?.replicas).toBeUndefined();
    expect(only(manifests, 'HorizontalPodAutoscaler').spec).toMatchObject({ minReplicas: 2 });
  });
});

describe('every chart', () => {
  it.each(chartNames)("%s doesn't restart pods for a new chart version alone", async (chart) => {
    const workload = (await render(chart)).find(({ spec }) => spec?.template !== undefined);
    const labels = JSON.stringify(workload?.spec?.template?.metadata);
    expect(labels).toContain('app.kubernetes.io/name');
    expect(labels).not.toMatch(/helm\.sh|version/);
  });

  it.each(chartNames)('%s uses the global image registry', async (chart) => {
    const rendered = await render(chart, { set: ['global.imageRegistry=registry.example.com'] });
    const images = JSON.stringify(rendered).match(/"image":"[^"]+"/g) ?? [];
    expect(images.length).toBeGreaterThan(0);
    for (const image of images) expect(image).toContain('"registry.example.com/');
  });
});

it('the commands in the documentation match the charts', async () => {
  const documents = globSync(['deploy/README.md', 'deploy/charts/*/README.md'], {
    cwd: repositoryDir,
  });
  const commands = documents
    .flatMap(shellExamples)
    .flatMap(
      (example) => example.replaceAll(/\\\n/g, '').match(/^helm .*upgrade --install.*$/gm) ?? [],
    );
  expect(commands.length).toBeGreaterThan(chartNames.length);
  const script = commands.map((each) => each.replace('upgrade --install', 'template'));
  const manifests = await runExample(script.join('\n'), { cwd: repositoryDir });
  expect(manifests).toContain('nats://nats:4222');
  // Helm wouldn't notice a new image.
  expect(manifests).not.toContain(':latest');
  // Only the image is named after the app.
  expect(manifests).not.toMatch(/kubedb-dbaas|(?<!windlass\/)single-pod/);
});

it('the guide to regions installs the lock manager in two regions', async () => {
  const examples = shellExamples('docs/locks/try-regions.md');
  const example = examples.find((each) => each.includes('helm install lockmgr-us-east')) ?? '';
  const script = example
    .replaceAll('helm install', 'helm template')
    .replace(/^kubectl.*/m, '')
    .replaceAll(' $cluster', '');
  const manifests = parseManifests(await runExample(script, { cwd: repositoryDir }));
  const sets = manifests.filter(({ kind }) => kind === 'StatefulSet');
  expect(sets.map(({ metadata }) => metadata.namespace)).toEqual([
    'lockmgr-us-east',
    'lockmgr-us-west',
  ]);
});

describe('the single pod', () => {
  const file = join(repositoryDir, 'deploy/kubernetes/kubedb-dbaas.yaml');
  const plain = parseManifests(readFileSync(file, 'utf8'));

  it('is only restarted if it stops responding, not if one of its components fails', async () => {
    for (const manifests of [plain, await render('single-pod')]) {
      const { startupProbe, livenessProbe } = getContainer(only(manifests, 'Deployment'));
      expect(livenessProbe?.httpGet?.path).toBe('/info');
      expect(startupProbe?.httpGet?.path).toBe('/info');
    }
  });

  it('has five minutes to start, with or without Helm', async () => {
    for (const manifests of [plain, await render('single-pod')]) {
      const { startupProbe } = getContainer(only(manifests, 'Deployment'));
      const { periodSeconds = 0, failureThreshold = 0 } = startupProbe ?? {};
      expect(periodSeconds * failureThreshold).toBeGreaterThanOrEqual(300);
    }
  });

  it('loses at most one replica and no requests in a drain, with or without Helm', async () => {
    for (const manifests of [plain, await render('single-pod')]) {
      expect(only(manifests, 'PodDisruptionBudget').spec).toMatchObject({ maxUnavailable: 1 });
      const deployment = only(manifests, 'Deployment');
      expect(getPodSpec(deployment)['topologySpreadConstraints']).toContainEqual(
        expect.objectContaining({ topologyKey: 'kubernetes.io/hostname' }),
      );
      expect(getContainer(deployment)['lifecycle']).toEqual({ preStop: { sleep: { seconds: 5 } } });
    }
  });
});

describe('options', () => {
  it('for the Ingress require a host', async () => {
    const { stderr } = await tryRender('api', { set: ['ingress.enabled=true'] });
    expect(stderr).toContain('set ingress.hosts');
  });

  it('for the pod add volumes, init containers, sidecars and labels', async () => {
    const manifests = await render('worker', {
      set: ['commonLabels.team=platform'],
      setJson: [
        'extraVolumes=[{"name":"ca","configMap":{"name":"ca"}}]',
        'extraVolumeMounts=[{"name":"ca","mountPath":"/ca"}]',
        'initContainers=[{"name":"first","image":"busybox"}]',
        'sidecars=[{"name":"beside","image":"busybox"}]',
      ],
    });
    const pod = getPodSpec(only(manifests, 'Deployment'));
    expect(pod.volumes).toContainEqual({ name: 'ca', configMap: { name: 'ca' } });
    expect(pod['initContainers']).toMatchObject([{ name: 'first' }]);
    const mount = { name: 'ca', mountPath: '/ca' };
    expect(pod.containers).toMatchObject([
      { name: 'worker', volumeMounts: [{ name: 'files' }, mount] },
      { name: 'beside' },
    ]);
    for (const { metadata } of manifests)
      expect(metadata.labels).toMatchObject({ team: 'platform' });
  });

  it('for monitoring create a ServiceMonitor that matches the Service and its port', async () => {
    const manifests = await render('watcher', { set: ['serviceMonitor.enabled=true'] });
    const { selector, endpoints } = only(manifests, 'ServiceMonitor').spec as {
      selector: { matchLabels: Record<string, string> };
      endpoints: readonly { port: string; path: string }[];
    };
    const service = only(manifests, 'Service');
    expect(service.metadata.labels).toMatchObject(selector.matchLabels);
    expect(service.spec).toMatchObject({ ports: [{ name: endpoints[0]?.port }] });
    expect(endpoints[0]?.path).toBe('/metrics');
  });

  it('for a single namespace give the watcher only a Role in that namespace', async () => {
    const manifests = await render('watcher', { set: ['settings.WATCH_NAMESPACE=shop'] });
    expect(manifests.filter(({ kind }) => kind.startsWith('Cluster'))).toEqual([]);
    expect(only(manifests, 'Role').metadata.namespace).toBe('shop');
  });

  it('for accounts can disable the service account and the permissions', async () => {
    const set = ['serviceAccount.create=false', 'serviceAccount.name=theirs', 'rbac.create=false'];
    const manifests = await render('worker', { set });
    expect(getPodSpec(only(manifests, 'Deployment')).serviceAccountName).toBe('theirs');
    const kinds = manifests.map(({ kind }) => kind).filter((kind) => /Role|Account/.test(kind));
    expect(kinds).toEqual([]);
  });
});

describe('the migrations', () => {
  it('are the same Job with and without Helm', async () => {
    const file = join(repositoryDir, 'deploy/kubernetes/migrations-job.yaml');
    const plain = only(parseManifests(readFileSync(file, 'utf8')), 'Job').spec;
    const set = [
      'secrets.DATABASE_URL.secret=windlass-database-owner',
      'secrets.APPS_DATABASE_URL.secret=windlass-database,secrets.APPS_DATABASE_URL.key=url',
    ];
    const chart = only(await render('migrations', { set }), 'Job').spec;
    const { template: plainTemplate, ...plainRest } = { ...plain };
    const { template, ...rest } = { ...chart };
    expect(plainRest).toEqual(rest);
    const { containers, ...pod } = template?.spec ?? {};
    const [container] = containers ?? [];
    expect(plainTemplate?.spec).toEqual({
      ...pod,
      containers: [{ ...container, imagePullPolicy: undefined }],
    });
  });

  it('include a non-hook object that changes with the Job, so that Argo CD syncs', async () => {
    const configMap = async (...set: string[]) =>
      only(await render('migrations', { set }), 'ConfigMap');
    const { metadata, data } = await configMap();
    expect(metadata).not.toHaveProperty('annotations');
    expect(data?.['version']).toBe(metadata.labels?.['app.kubernetes.io/version']);
    expect((await configMap('image.tag=9.0.0')).data?.['version']).toBe('9.0.0');
    for (const change of [`image.digest=sha256:${'0'.repeat(64)}`, 'allowDestructive=true']) {
      expect((await configMap(change)).data).not.toEqual(data);
    }
  });

  it('can only lose data if this is allowed explicitly', async () => {
    const job = only(await render('migrations', { set: ['allowDestructive=true'] }), 'Job');
    expect(getContainer(job).args).toEqual(['--allow-destructive']);
    expect(getContainer(only(await render('migrations'), 'Job')).args).toBeUndefined();
  });
});
