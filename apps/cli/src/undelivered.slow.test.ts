/** What was requested and never delivered appears in `status` and `why`. */
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startPod } from './testing/pod.ts';
import { runWindlass } from './testing/run.ts';
import { type Kind, toPath } from './testing/search/objects.ts';

const cleanups = new AsyncDisposableStack();
const service = { ports: [{ port: 80 }] };
const soon = { deadlineMs: 60_000 };
let kube: KubeRequester;
let [url, namespace] = ['', ''];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes()]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  kube = cleanups.adopt(kubeRequester(cluster.kubeconfigPath), ({ close }) => close());
  const annotations = { 'windlass.dev/users': 'ada' };
  await kube.send('PATCH', `/api/v1/namespaces/${namespace}`, {
    metadata: { labels: { 'windlass.dev/team': namespace }, annotations },
  });
  const classes = '/apis/storage.k8s.io/v1/storageclasses';
  await kube.send('POST', classes, {
    metadata: { name: namespace },
    provisioner: 'example.com/none',
    allowVolumeExpansion: true,
  });
  cleanups.defer(async () => void (await kube.send('DELETE', `${classes}/${namespace}`)));
  const settings = {
    KUBECONFIG: cluster.kubeconfigPath,
    RATE_LIMIT_MAX: '0',
    STATUS_SYNC_INTERVAL: '1',
  };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await eventually(async () => (await run('secret list')).startsWith('0 '));
}, 240_000);

afterAll(() => cleanups.disposeAsync());

/** Returns the exit code, followed by all output. */
async function run(line: string, stdin?: string) {
  const env = { WINDLASS_URL: url, WINDLASS_USER: 'ada', WINDLASS_NAMESPACE: namespace };
  const { code, stdout, stderr } = await runWindlass(line, env, stdin);
  return `${code} ${stdout}${stderr}`;
}

function apply(deployment: string, spec: object, ...flags: string[]) {
  const base = { deployment, image: 'shop:1', readinessProbe: { tcpSocket: { port: 80 } } };
  return run(['apply -f -', ...flags].join(' '), JSON.stringify({ ...base, ...spec }));
}

async function send(method: string, kind: Kind, name: string, body?: object) {
  const { text } = await kube.send(method, toPath({ kube, namespace, name }, kind, name), body);
  return JSON.parse(text);
}

async function expectDegraded(name: string, text: string) {
  await eventually(async () => {
    expect(await run(`why ${name}`)).toContain(text);
    expect(await run('status')).toContain(text);
    expect(await run('get deployments --health degraded')).toContain(name);
  }, soon);
}

it('shows a Service that is deleted during a migration', async () => {
  await apply('migrating', { service });
  const release = { command: ['migrate'] };
  await apply('migrating', { service, release, image: 'shop:2-sleep-600' }, '--no-wait');
  await eventually(async () => expect(await run('why migrating')).toContain('Releasing'), soon);

  await send('DELETE', 'services', 'migrating');
  await expectDegraded('migrating', 'The Service migrating is missing');
  expect(await run('why migrating')).toContain('wait until revision 2 has finished');
  expect(await run('delete migrating --yes')).toMatch(/^0 /);
});

it('shows a volume that does not grow, until it has grown', async () => {
  const sized = (size: string) => ({
    replicas: 0,
    strategy: { type: 'Recreate' },
    volumeClaims: [{ name: 'disk', size, storageClassName: namespace }],
    volumes: [{ name: 'disk', mountPath: '/data', persistentVolumeClaim: { claimName: 'disk' } }],
  });
  const deliver = (storage: string) =>
    send('PATCH', 'persistentvolumeclaims', 'disk/status', {
      status: { phase: 'Bound', capacity: { storage } },
    });
  await apply('growing', sized('1Gi'));
  await deliver('1Gi');
  expect(await apply('growing', sized('2Gi'))).toMatch(/^0 /);
  expect(await run('why growing')).toContain('Stopped');

  // Makes the request an hour old. Kubernetes ignores a write that only changes these times.
  const { metadata } = await send('GET', 'persistentvolumeclaims', 'disk');
  const time = new Date(Date.now() - 3_600_000).toISOString();
  const managedFields = metadata.managedFields.map((entry: object) => ({ ...entry, time }));
  const aged = { managedFields, annotations: { aged: 'true' } };
  await send('PATCH', 'persistentvolumeclaims', 'disk', { metadata: aged });
  await expectDegraded('growing', 'The PersistentVolumeClaim disk has not grown');
  expect(await apply('growing', sized('2Gi'))).toMatch(/^0 .*unchanged/);

  await deliver('2Gi');
  await eventually(async () => expect(await run('why growing')).toContain('Stopped'), soon);
});

it('shows a first creation that has failed halfway as degraded, until a change succeeds', async () => {
  // The quota admits each of the two jobs in its dry run.
  const spec = { hard: { 'count/cronjobs.batch': '1' } };
  await send('POST', 'resourcequotas', '', { metadata: { name: 'jobs' }, spec });
  await eventually(async () => Boolean((await send('GET', 'resourcequotas', 'jobs')).status.used));
  const jobs = ['a', 'b'].map((name) => ({ name, schedule: '0 4 29 2 *', args: [name] }));
  expect(await apply('halfway', { service, jobs })).toMatch(/^3 .*exceeded quota/s);

  await expectDegraded('halfway', 'The Deployment halfway is partly changed');
  expect(await apply('halfway', {})).toMatch(/^0 .*is healthy/s);
  expect(await send('GET', 'services', 'halfway')).toMatchObject({ code: 404 });
});
