/**
 * Tests the chart of the lease consumer: the rendered objects, the permissions of its account, a
 * release on a real cluster with both versions of Helm, and the image's program with the variables
 * and files of the rendered pod.
 */
import { join } from 'node:path';
import {
  eventually,
  freePorts,
  locateServers,
  ownServer,
  startDynamodb,
  startKinesis,
  succeed,
  temporaryFolder,
  testKubernetes,
  testNats,
} from '@windlass/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AccessRequest, listDeniedRequests, of } from './testing/access-reviews.ts';
import {
  chartDir,
  helmNames,
  render,
  repositoryDir,
  testedHelm,
  tryRender,
} from './testing/charts.ts';
import { startContainer } from './testing/container.ts';
import { buildWithoutDocker, readDockerfile } from './testing/dockerfile.ts';
import { createKubectl } from './testing/kubectl.ts';
import { getContainer, getEnvironment, getPodSpec, only } from './testing/manifest.ts';
import { missingMetrics } from './testing/scraped-metrics.ts';

const chart = 'lease-consumer';
const name = 'windlass-lease-consumer';

describe(`with ${testedHelm} the chart`, () => {
  const helm = testedHelm;
  it('renders its defaults and the example of a region', async () => {
    const kinds = (await render(chart, { helm })).map(({ kind }) => kind).sort();
    expect(kinds).toEqual([
      'Pod',
      'PodDisruptionBudget',
      'Role',
      'RoleBinding',
      'Service',
      'ServiceAccount',
      'StatefulSet',
    ]);
    const regional = await render(chart, { helm, region: true });
    expect(regional.map(({ kind }) => kind)).toContain('NetworkPolicy');
    for (const { metadata } of regional) {
      expect(metadata.labels).toMatchObject({ 'windlass.dev/region': 'eu-west-1' });
    }
    // EKS Pod Identity serves credentials on this port.
    const plain = expect.objectContaining({ port: 80 });
    const ports = expect.arrayContaining([plain]);
    const { spec } = only(regional, 'NetworkPolicy');
    expect(spec).toMatchObject({ egress: [{ ports }] });
    const { annotations } = only(regional, 'ServiceAccount').metadata;
    expect(annotations).toHaveProperty(['eks.amazonaws.com/role-arn']);
  });

  it('starts all pods in parallel, with their names and their StatefulSet', async () => {
    const set = only(
      await render(chart, { helm, set: ['consumer.replicaCount=5'] }),
      'StatefulSet',
    );
    expect(set.spec).toMatchObject({ replicas: 5, podManagementPolicy: 'Parallel' });
    const fieldRef = (fieldPath: string) => ({ valueFrom: { fieldRef: { fieldPath } } });
    expect(getContainer(set).env).toEqual(
      expect.arrayContaining([
        { name: 'WORKER_ID', ...fieldRef('metadata.name') },
        { name: 'STATEFULSET_NAME', value: name },
        { name: 'STATEFULSET_NAMESPACE', ...fieldRef('metadata.namespace') },
        { name: 'STREAM_NAME', value: 'test-stream' },
      ]),
    );
    expect(getPodSpec(set)).toMatchObject({
      automountServiceAccountToken: true,
      terminationGracePeriodSeconds: 25,
    });
    expect(getEnvironment(getContainer(set))['SHUTDOWN_GRACE_MS']).toBe('20s');
  });

  it('accepts the values of the original specification', async () => {
    const values = ['values-kds-test.yaml'];
    const manifests = await render(chart, { helm, values, complete: false });
    expect(new Set(manifests.map(({ metadata }) => metadata.namespace))).toEqual(
      new Set(['kds-test']),
    );
    const set = only(manifests, 'StatefulSet');
    expect(set.spec).toMatchObject({ replicas: 3 });
    expect(getEnvironment(getContainer(set))).toMatchObject({
      STREAM_NAME: 'test-stream',
      INITIAL_SHARD_COUNT: '30',
      ENABLE_DYNAMIC_MAX_LEASES: 'true',
    });
    // As in `kubectl scale statefulset kds-consumer`.
    expect(set.metadata.name).toBe('kds-consumer');
  });

  it('names the application after the release, unless it has a name', async () => {
    const nameWith = async (...more: readonly string[]) => {
      const set = ['consumer.stream.name=orders,global.localImages=true', ...more];
      const manifests = await render(chart, { helm, set, complete: false });
      return getEnvironment(getContainer(only(manifests, 'StatefulSet')))['APPLICATION_NAME'];
    };
    expect(await nameWith()).toBe(name);
    expect(await nameWith('settings.APPLICATION_NAME=orders-to-nats')).toBe('orders-to-nats');
  });

  it('mounts AWS credentials from a Secret, together with other files and variables', async () => {
    const set = [
      'aws.credentials.secret=aws,aws.credentials.key=credentials',
      'files.NATS_TLS_CA_FILE.configMap=ca,files.NATS_TLS_CA_FILE.key=ca.crt',
      'extraEnv[0].name=NODE_OPTIONS,extraEnv[0].value=--max-old-space-size=300',
    ];
    const workload = only(await render(chart, { helm, set }), 'StatefulSet');
    const file = '/etc/windlass/AWS_SHARED_CREDENTIALS_FILE';
    expect(getEnvironment(getContainer(workload))).toMatchObject({
      AWS_SHARED_CREDENTIALS_FILE: file,
      NATS_TLS_CA_FILE: '/etc/windlass/NATS_TLS_CA_FILE',
      NODE_OPTIONS: '--max-old-space-size=300',
      STATEFULSET_NAME: name,
    });
    expect(JSON.stringify(getPodSpec(workload).volumes)).toContain(
      '{"secret":{"name":"aws","items":[{"key":"credentials","path":"AWS_SHARED_CREDENTIALS_FILE"}]}}',
    );
  });
});

describe('the chart', () => {
  it.each([
    ['consumer.stream.name=null', 'name'],
    ['nameOverride=orders-to-the-nats-of-eu-west-1', 'at most 52'],
    ['settings.WORKER_ID=me', "'WORKER_ID'"],
    ['settings.LEASE_POLICY=greedy', '/settings/LEASE_POLICY'],
    ['settings.FAILOVER_MS=soon', '/settings/FAILOVER_MS'],
    ['aws.credentials.secret=aws', '/aws/credentials'],
    ['autoscaling.enabled=true', "'autoscaling'"],
    ['rbac.namespaces={shop}', "'namespaces'"],
  ])('rejects %s', async (value, named) => {
    const { exitCode, stderr } = await tryRender(chart, { set: [value] });
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain(named);
  });
});

describe('a release', () => {
  it.each(helmNames)(
    'of %s creates its pods, can only read StatefulSets of its namespace, scales, and can be uninstalled',
    { timeout: 300_000 },
    async (helm) => {
      const cluster = await testKubernetes();
      onTestFinished(cluster.drop);
      const { kubeconfigPath, namespace } = cluster;
      const kubectl = createKubectl(kubeconfigPath);
      const run = (...args: readonly string[]) =>
        succeed(locateServers().path(helm), [
          `--kubeconfig=${kubeconfigPath}`,
          `--namespace=${namespace}`,
          ...args,
        ]);
      const values = ['--set', 'consumer.stream.name=test-stream,global.localImages=true'];
      const upgrade = (...more: readonly string[]) =>
        run('upgrade', '--install', name, chartDir(chart), '--wait', ...values, ...more);
      const ready = ['get', `statefulset/${name}`, '-n', namespace];
      const readyReplicas = () => kubectl([...ready, '-o', 'jsonpath={.status.readyReplicas}']);
      await upgrade();
      await eventually(async () => expect(await readyReplicas()).toBe('3'));
      const listDenied = (where: string, requests: readonly AccessRequest[]) =>
        listDeniedRequests(`${namespace}:${name}`, { kubectl, namespace: where, requests });
      const reads = ['get', 'list', 'watch'];
      const needed = of('statefulsets.apps', ...reads);
      const others = [
        ...of('statefulsets.apps', 'patch', 'update', 'delete', 'create'),
        ...['secrets', 'pods', 'deployments.apps'].flatMap((each) => of(each, ...reads)),
      ];
      await eventually(async () => expect(await listDenied(namespace, needed)).toEqual([]));
      expect(await listDenied(namespace, others)).toEqual(others);
      expect(await listDenied('kube-system', needed)).toEqual(needed);
      await upgrade('--set', 'consumer.replicaCount=5');
      await eventually(async () => expect(await readyReplicas()).toBe('5'), { deadlineMs: 60_000 });
      // `kubectl scale` survives upgrades, until the value in the chart changes.
      await kubectl(['scale', `statefulset/${name}`, '--replicas=4', '-n', namespace]);
      await upgrade('--set', 'consumer.replicaCount=5', '--set', 'settings.LOG_LEVEL=debug');
      expect(await kubectl([...ready, '-o', 'jsonpath={.spec.replicas}'])).toBe('4');
      await run('uninstall', name, '--wait');
      await eventually(
        async () => {
          const kinds = 'all,role,rolebinding';
          expect(await kubectl(['get', kinds, '-n', namespace, '-o', 'name'])).not.toContain(name);
        },
        { deadlineMs: 60_000 },
      );
    },
  );
});

describe('the image', () => {
  it('runs like the rendered pod: passes its probes, has the metrics of the alerts, and stops within its grace period', {
    timeout: 300_000,
  }, async () => {
    const folder = temporaryFolder();
    onTestFinished(folder.remove);
    const [kinesis, dynamodb, nats] = await Promise.all([
      ownServer(startKinesis, {}),
      ownServer(startDynamodb, { inMemory: true }),
      testNats(),
    ]);
    onTestFinished(async () => {
      await Promise.all([kinesis.drop(), dynamodb.drop(), nats.drop()]);
    });
    const [port = 0] = await freePorts(1);
    const set = only(
      await render(chart, {
        set: [
          `http.port=${port},http.host=127.0.0.1,settings.AWS_REGION=us-east-1`,
          `settings.NATS_URL=${nats.url},settings.NATS_SUBJECT_PREFIX=${nats.prefix}`,
          'aws.credentials.secret=aws,aws.credentials.key=credentials',
          'settings.OUTPUT_BYTES_MAX=67108864,consumer.stream.initialShardCount=2',
        ],
      }),
      'StatefulSet',
    );
    const dockerfile = readDockerfile(join(repositoryDir, 'Dockerfile'));
    const build = { args: { APP: chart }, root: repositoryDir, folder: folder.path };
    const { STATEFULSET_NAMESPACE: _, ...env } = getEnvironment(getContainer(set));
    const container = startContainer({
      image: await buildWithoutDocker(dockerfile, build),
      folder: folder.path,
      env: {
        ...env,
        STATEFULSET_NAME: '',
        WORKER_ID: `${name}-0`,
        AWS_ENDPOINT_URL_KINESIS: kinesis.current().url,
        AWS_ENDPOINT_URL_DYNAMODB: dynamodb.current().url,
      },
      files: {
        '/etc/windlass/AWS_SHARED_CREDENTIALS_FILE':
          '[default]\naws_access_key_id = test\naws_secret_access_key = test\n',
      },
    });
    const { livenessProbe, readinessProbe } = getContainer(set);
    for (const probe of [livenessProbe, readinessProbe]) {
      const responds = async () =>
        (await fetch(`http://127.0.0.1:${port}${probe?.httpGet?.path}`)).status === 200;
      const outcome = await eventually(responds, { deadlineMs: 180_000 }).catch(() => false);
      expect({ outcome, log: container.output() }).toMatchObject({ outcome: true });
    }
    const urls = [`http://127.0.0.1:${port}`];
    await eventually(async () => expect(await missingMetrics(['streams'], urls)).toEqual([]), {
      deadlineMs: 60_000,
    });
    const startedMs = performance.now();
    container.terminate();
    expect({ code: await container.exited, log: container.output() }).toMatchObject({ code: 0 });
    const { terminationGracePeriodSeconds = 0 } = getPodSpec(set);
    expect(performance.now() - startedMs).toBeLessThan(terminationGracePeriodSeconds * 1_000);
  });
});
