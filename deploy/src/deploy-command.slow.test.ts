/**
 * Tests `make deploy` and the commands after it on a real cluster, in which KWOK simulates the pods.
 */
import { readFileSync, rmSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { eventually, locateServers, succeed, testKubernetes } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { parseManifests, render, repositoryDir } from './testing/charts.ts';
import { createKubectl, type Kubectl } from './testing/kubectl.ts';

it('deploys, restarts and deletes only its own objects', async () => {
  const { drop, kubeconfigPath, namespace } = await testKubernetes();
  onTestFinished(drop);
  const kubectl = createKubectl(kubeconfigPath);
  // A separate stack, so that the developer's own commands never use the test's cluster.
  const record = join(repositoryDir, `.windlass/${namespace}.deployed`);
  onTestFinished(() => rmSync(record, { force: true }));
  const env = {
    ...process.env,
    STACK: namespace,
    PATH: [dirname(locateServers().path('kubectl')), process.env['PATH']].join(delimiter),
  };
  const make = (...args: readonly string[]) =>
    succeed('make', ['--no-print-directory', ...args], { cwd: repositoryDir, env });
  await Promise.all(['postgres', 'nats'].map((name) => giveVolume(kubectl, namespace, name)));
  await kubectl(['create', 'configmap', 'theirs', '-n', namespace]);
  await applyServers(kubectl, namespace);

  const target = [`NAMESPACE=${namespace}`, `KUBECONFIG=${kubeconfigPath}`];
  const deploy = (singlePod: number) => make('deploy', ...target, `SINGLE_POD=${singlePod}`);
  expect(await deploy(0)).toContain(`-n ${namespace} port-forward service/windlass-api 8000:80`);
  const deployed = await deploy(1);
  expect(deployed).toContain(`-n ${namespace} port-forward service/kubedb-dbaas 8000`);
  const permissions = () => kubectl(['get', 'rolebindings', '-n', 'default', '-o', 'name']);
  expect(await permissions()).toContain(`kubedb-dbaas.${namespace}`);
  const workloads = ['get', 'deployments,statefulsets', '-n', namespace];
  expect(await kubectl([...workloads, '-o', 'jsonpath={.items[*].metadata.name}'])).toBe(
    'dynamodb kinesis kubedb-dbaas kds-consumer nats postgres',
  );
  const ready = ['get', 'deployment/kubedb-dbaas', '-n', namespace, '-o', 'jsonpath={.status}'];
  expect(JSON.parse(await kubectl(ready))).toMatchObject({ readyReplicas: 2 });
  await deploy(0);
  await deploy(0);
  expect(await kubectl([...workloads, '-o', 'jsonpath={.items[*].metadata.name}'])).toBe(
    'dynamodb kinesis windlass-api windlass-reconciler windlass-watcher windlass-worker kds-consumer nats postgres',
  );
  const place = `In the namespace ${namespace} of `;
  const status = await make('status');
  expect(status.startsWith(place)).toBe(true);
  for (const app of ['windlass-api', 'postgres', 'nats']) expect(status).toContain(app);
  const logs = await make('logs');
  expect(logs.startsWith(place)).toBe(true);
  expect(logs).toMatch(/^\[pod\/postgres-0\/\S+ .*KWOK simulates this pod/m);
  expect(await make('logs', 'APP=nats-0')).not.toContain('postgres');
  expect(await make('logs', 'APP=nats')).not.toContain('postgres');
  await expect(make('logs', 'APP=none')).rejects.toThrow('there is no such pod or app');
  const restarted = await make('restart');
  expect(restarted).toContain('deployment.apps/windlass-api restarted');
  expect(restarted).not.toContain('postgres');
  await make('restart', 'APP=nats');
  await expect(make('restart', 'APP=none')).rejects.toThrow('Found nothing to restart');

  await make('clean');
  // Kubernetes deletes the pods in the background.
  await eventually(() =>
    expect(make('status')).rejects.toThrow('For this machine, add CLUSTER=local'),
  );
  const left =
    'deployments,statefulsets,jobs,services,networkpolicies,configmaps,secrets,roles,rolebindings,poddisruptionbudgets,pvc';
  const names = await kubectl(['get', left, '-n', namespace, '-o', 'name']);
  expect(names.trim().split('\n').toSorted()).toEqual([
    'configmap/kube-root-ca.crt',
    'configmap/theirs',
    'persistentvolumeclaim/data-nats-0',
    'persistentvolumeclaim/data-postgres-0',
  ]);
  const roles = await kubectl(['get', 'clusterroles,clusterrolebindings', '-o', 'name']);
  expect(roles).not.toContain(namespace);
  expect(await permissions()).not.toContain(namespace);
  await make('clean', 'DATA=delete');
  expect(await kubectl(['get', 'pvc', '-n', namespace, '-o', 'name'])).toBe('');
}, 900_000);

it.for([
  ['reconciler', 'reconciler', 'worker'],
  ['single-pod', 'windlass', 'lockmgr'],
] as const)(
  'shows the logs and the leader of the chart %s',
  { timeout: 120_000 },
  async ([chart, app, absent]) => {
    const { drop, kubeconfigPath, namespace } = await testKubernetes();
    onTestFinished(drop);
    const kubectl = createKubectl(kubeconfigPath);
    const items = (await render(chart, { namespace })).filter(({ kind }) =>
      ['Deployment', 'ServiceAccount'].includes(kind),
    );
    await kubectl(['create', '-f', '-'], { items });
    await kubectl(['rollout', 'status', 'deployment', '-n', namespace]);
    const env = {
      ...process.env,
      STACK: namespace,
      NAMESPACE: namespace,
      KUBECONFIG: kubeconfigPath,
      PATH: [dirname(locateServers().path('kubectl')), process.env['PATH']].join(delimiter),
    };
    const make = (...args: readonly string[]) =>
      succeed('make', ['--no-print-directory', ...args], { cwd: repositoryDir, env });

    expect(await make('logs', `APP=${app}`)).toContain('KWOK simulates this pod');
    await expect(make('logs', `APP=${absent}`)).rejects.toThrow('there is no such pod or app');
    // KWOK runs no commands, but its error names the container.
    await expect(make('leader')).rejects.toThrow(`container "${app}"`);
  },
);

/** As a user does who starts with `kubectl apply`. */
async function applyServers(kubectl: Kubectl, namespace: string): Promise<void> {
  const items = ['postgres', 'nats']
    .map((name) => join(repositoryDir, `deploy/kubernetes/${name}/${name}.yaml`))
    .map((file) => readFileSync(file, 'utf8').replaceAll('dep-manager', namespace))
    .flatMap(parseManifests);
  await kubectl(['apply', '-f', '-'], { items });
}

/** The test's cluster doesn't provision volumes. This creates one, already bound to its claim. */
async function giveVolume(kubectl: Kubectl, namespace: string, app: string): Promise<void> {
  const name = `${namespace}-${app}`;
  const spec = { accessModes: ['ReadWriteOnce'] };
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: `data-${app}-0`,
      namespace,
      labels: { 'app.kubernetes.io/name': app },
      annotations: { 'pv.kubernetes.io/bind-completed': 'yes' },
    },
    spec: { ...spec, volumeName: name, resources: { requests: { storage: '10Gi' } } },
  };
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: { ...spec, capacity: { storage: '10Gi' }, hostPath: { path: join('/', name) } },
  };
  await kubectl(['create', '-f', '-'], { items: [volume, claim] });
  onTestFinished(async () => {
    await kubectl(['delete', 'persistentvolume', name, '--wait=false']);
  });
}
