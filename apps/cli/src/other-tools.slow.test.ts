/** Cases with other tools, and with bad input, that search.slow.test.ts doesn't generate. */
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  testAuthority,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startPod } from './testing/pod.ts';
import { runWindlass } from './testing/run.ts';
import { type Admission, startWebhook } from './testing/search/admission.ts';
import { type Kind, toPath } from './testing/search/objects.ts';

const cleanups = new AsyncDisposableStack();
const storageClassName = 'other-tools';
const admission: Admission = { active: new Set(), writes: [] };
let kube: KubeRequester;
let [url, namespace] = ['', ''];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes()]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  kube = cleanups.adopt(kubeRequester(cluster.kubeconfigPath), ({ close }) => close());
  const annotations = {
    'windlass.dev/users': 'ada',
    'windlass.dev/hosts': '*.example.com,tls.tools.test',
  };
  await kube.send('PATCH', `/api/v1/namespaces/${namespace}`, {
    metadata: { labels: { 'windlass.dev/team': namespace }, annotations },
  });
  cleanups.defer(await startWebhook(kube, namespace, new Map([[namespace, admission]])));
  const classes = '/apis/storage.k8s.io/v1/storageclasses';
  await kube.send('POST', classes, {
    metadata: { name: storageClassName },
    provisioner: 'example.com/none',
    allowVolumeExpansion: true,
  });
  cleanups.defer(async () => void (await kube.send('DELETE', `${classes}/${storageClassName}`)));
  // No periodic check runs, so each command must look for itself.
  const settings = {
    KUBECONFIG: cluster.kubeconfigPath,
    RATE_LIMIT_MAX: '0',
    STATUS_SYNC_INTERVAL: '86400',
    CERTIFICATE_ISSUER: 'acme',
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

function apply(deployment: string, spec: object = {}, options = '') {
  const base = { deployment, image: 'shop:1.0', readinessProbe: { tcpSocket: { port: 80 } } };
  return run(`apply -f - ${options}`.trim(), JSON.stringify({ ...base, ...spec }));
}

async function send(method: string, kind: Kind, name: string, body?: object) {
  return JSON.parse(
    (await kube.send(method, toPath({ kube, namespace, name }, kind, name), body)).text,
  );
}

const exposed = (name: string, more = {}) => ({
  service: { ports: [{ port: 80 }] },
  ingress: { host: `${name}.example.com`, ...more },
});
const stored = (name: string, more = {}) => ({
  strategy: { type: 'Recreate' },
  volumeClaims: [{ name, size: '2Gi', storageClassName, ...more }],
  volumes: [{ name, mountPath: '/data', persistentVolumeClaim: { claimName: name } }],
  labels: { volumes: 'simulated' },
});
const awaitHealth = (name: string, health: string) =>
  eventually(async () => expect(await run(`why ${name}`)).toContain(health));

it('recreates an Ingress with apply, but with no other change', async () => {
  await apply('door', exposed('door'));
  await send('DELETE', 'ingresses', 'door');
  expect(await apply('door', exposed('door'))).toMatch(/^0 .*updated: revision 2 is healthy/);
  expect(
    (await send('GET', 'deployments', 'door')).metadata.annotations[
      'deployment.kubernetes.io/revision'
    ],
  ).toBe('1');
  await send('DELETE', 'ingresses', 'door');
  expect(await run('deploy door --image shop:1.1')).toMatch(
    /^3 .*not healthy. The Ingress door was deleted/s,
  );
  for (const line of ['why door', 'status'])
    expect(await run(line)).toContain('The Ingress door is missing');
  expect(await send('GET', 'ingresses', 'door')).toMatchObject({ code: 404 });
});

it('only warns of minor drift', async () => {
  await apply('minor', { disruptionBudget: { maxUnavailable: 1 } });
  await send('DELETE', 'poddisruptionbudgets', 'minor');
  expect(await run('restart minor')).toMatch(
    /^0 .* restarted\n.*warning: The PodDisruptionBudget minor/s,
  );
});

it.each([
  [
    'variable',
    (value: string) => ({
      spec: { containers: [{ name: 'variable', env: [{ name: 'STAKATER_A', value }] }] },
    }),
  ],
  [
    'annotation',
    (value: string) => ({
      metadata: { annotations: { 'reloader.stakater.com/last-reloaded-from': value } },
    }),
  ],
])("rolls back past Reloader's %s", async (name, toTemplate) => {
  for (const image of ['shop:1.0', 'shop:1.1']) {
    await apply(name, { image });
    const { metadata } = await send('PATCH', 'deployments', name, {
      spec: { template: toTemplate(image) },
    });
    await eventually(async () =>
      expect(await run(`get deployment ${name} -o json`)).toContain(
        `"generation": ${metadata.generation}`,
      ),
    );
    await awaitHealth(name, 'Healthy');
  }
  expect(await run(`rollback ${name}`)).toMatch(/^0 /);
  expect((await send('GET', 'deployments', name)).spec.template.spec.containers[0].image).toBe(
    'shop:1.0',
  );
});

it('lets Reloader restart the pods, but no job', async () => {
  const name = 'reloaded';
  const spec = {
    annotations: { 'reloader.stakater.com/auto': 'true' },
    env: [{ name: 'MODE', value: 'fast' }],
    jobs: [{ name: 'nightly', schedule: '@yearly', command: ['report'] }],
  };
  expect(await apply(name, spec)).toMatch(/^0 /);
  const template = {
    metadata: { annotations: { 'reloader.stakater.com/last-reloaded-from': '1' } },
    spec: { containers: [{ name, env: [{ name: 'STAKATER_KEYS_SECRET', value: '1' }] }] },
  };
  const reloaded = await send('PATCH', 'deployments', name, { spec: { template } });
  await eventually(async () =>
    expect(await run(`get deployment ${name} -o json`)).toContain(
      `"generation": ${reloaded.metadata.generation}`,
    ),
  );
  expect(await apply(name, spec)).toMatch(/^0 .*unchanged/);
  expect(await apply(name, { ...spec, replicas: 2 })).toMatch(/^0 .*revision 2 is healthy/);
  expect((await send('GET', 'deployments', name)).spec.template).toEqual(reloaded.spec.template);

  const runs = `${url}/api/v1/deployments/${name}.${namespace}/runs`;
  const headers = { 'x-user-id': 'ada', 'content-type': 'application/json' };
  const body = JSON.stringify({ job: 'nightly' });
  expect((await fetch(runs, { method: 'POST', headers, body })).status).toBe(202);
  const list = async (kind: string) =>
    (await kube.send('GET', `/apis/batch/v1/namespaces/${namespace}/${kind}`)).text;
  for (const text of [await list('jobs'), await list('cronjobs')]) {
    expect(text).toContain(name);
    expect(text).not.toContain('reloader.stakater.com');
  }
  // The run never ends, and later tests expect no other Jobs.
  await run(`delete ${name} --yes`);
  await eventually(async () => expect(await list('jobs')).not.toContain(name));
});

it('fails if the pods are stopped during the wait, but not if they were stopped before', async () => {
  const waiting = apply('keda', { minReadySeconds: 300 });
  await awaitHealth('keda', 'Progressing');
  await send('PATCH', 'deployments', 'keda', { spec: { replicas: 0 } });
  expect(await waiting).toMatch(/^3 .*scaled to 0/s);
  expect(await run('deploy keda --image shop:1.1')).toMatch(/^0 .*not verified/);
});

it.each([
  [{ ...stored('a'), strategy: undefined }, 'strategy.type must be Recreate'],
  [{ ...stored('a'), replicas: 2 }, 'replicas must be at most 1'],
  [stored('a', { size: '10' }), 'volumeClaims[0].size must be a quantity'],
  [{ disruptionBudget: { minAvailable: 1 } }, 'minAvailable must be fewer pods than replicas (1)'],
  [{ disruptionBudget: {} }, 'must set exactly one of maxUnavailable, minAvailable'],
  [{ jobs: [{ name: 'a', schedule: '@daily' }] }, 'jobs[0].command is required, unless args'],
  [
    exposed('a', { annotations: { 'nginx.ingress.kubernetes.io/server-snippet': '' } }),
    'must be in INGRESS_ANNOTATION_ALLOW_LIST',
  ],
  [
    exposed('a', { annotations: { 'nginx.org/client-max-body-size': '1m; root /' } }),
    'must be a number',
  ],
])('rejects %j', async (spec, message) => {
  expect(await apply('bad', spec)).toContain(message);
});

it('rejects a volume claim in a shared namespace', async () => {
  const output = await apply('bad', stored('a'), '-n default');
  expect(output).toContain('can only be set in a namespace of your team');
});

it('resizes a volume claim as far as Kubernetes allows, and never shares or deletes it', async () => {
  await apply('disk');
  await apply('disk', stored('disk'));
  const status = { phase: 'Bound', capacity: { storage: '2Gi' } };
  await send('PATCH', 'persistentvolumeclaims', 'disk/status', { status });
  expect(await apply('disk', stored('disk', { size: '9000Gi' }))).toMatch(/^0 /);
  for (const options of ['--dry-run', '']) {
    expect(await apply('disk', stored('disk'), options)).toContain('size must be more than 2Gi');
    expect(await apply('disk', stored('disk', { size: '3Gi' }), options)).toMatch(/^0 /);
  }
  const smallest = { spec: { resources: { requests: status.capacity } } };
  expect((await send('PATCH', 'persistentvolumeclaims', 'disk', smallest)).code).toBe(422);
  expect(await run('scale disk 2')).toContain('<replicas> must be at most 1');
  for (const line of ['rollback disk 1 --accept-risk', 'delete disk --yes'])
    expect(await run(line)).toMatch(/^0 /);
  const { metadata, spec } = await send('GET', 'persistentvolumeclaims', 'disk');
  expect([metadata.ownerReferences, spec.resources.requests.storage]).toEqual([undefined, '3Gi']);
  await send('PATCH', 'persistentvolumeclaims', 'disk', { metadata: { labels: null } });
  expect(await apply('disk', stored('disk', { size: '4Gi' }))).toContain(
    "Windlass didn't create it",
  );
});

it('corrects an unbound volume claim, and deletes it with its last user', async () => {
  const remove = (name: string) => run(`delete ${name} --delete-data --yes`);
  const read = () => send('GET', 'persistentvolumeclaims', 'photos');
  const shared = (size: string) => stored('photos', { size, accessMode: 'ReadWriteMany' });
  await apply('album', shared('2000Gi'));
  expect(await apply('album', shared('2Gi'))).toMatch(/^0 /);
  expect((await read()).spec.resources.requests.storage).toBe('2Gi');
  await apply('gallery', shared('2Gi'));
  expect(await remove('album')).toMatch(
    /^0 .*photos stays, because deployment gallery.*was not deleted/s,
  );
  await apply('gallery');
  expect(await run('delete gallery --yes')).toMatch(/^0 .*photos stays\./s);
  expect(await run('delete -f - --delete-data --yes', 'deployment: gallery')).toMatch(
    /^0 (?!.*stays).*photos will be deleted/s,
  );
  expect((await read()).code).toBe(404);
}, 240_000);

it('returns to three rolling pods if a release with a volume fails, and deletes its claim later', async () => {
  await apply('trio', { replicas: 3 });
  const stuck = { nodeSelector: { pool: 'none' }, progressDeadlineSeconds: 1 };
  const release = { ...stored('trio'), ...stuck, replicas: 1 };
  const rolling = { spec: { replicas: 3, strategy: { type: 'RollingUpdate' } } };
  expect(await apply('trio', release, '--rollback-on-failure')).toContain('was rolled back');
  expect(await send('GET', 'deployments', 'trio')).toMatchObject(rolling);
  expect(await run('rollback trio 2')).toMatch(/Revision 4 .* failed/);
  expect((await send('GET', 'deployments', 'trio')).spec.strategy).toEqual({ type: 'Recreate' });
  // This keeps the short progress deadline, which a busy machine could exceed.
  await run('rollback trio --no-wait');
  await eventually(async () =>
    expect(await send('GET', 'deployments', 'trio')).toMatchObject(rolling),
  );
  await run('delete trio --yes --no-wait');
  expect(await run('delete trio --delete-data --yes')).toMatch(/^0 .*trio will be deleted/s);
  expect((await send('GET', 'persistentvolumeclaims', 'trio')).code).toBe(404);
}, 240_000);

it("runs a command without a webhook's limit, and keeps its result under a TTL of 0", async () => {
  admission.active.add('limits');
  await apply('brief').finally(() => admission.active.clear());
  const list = async (path: string) =>
    JSON.parse((await kube.send('GET', `${path}?labelSelector=windlass.dev/job-type`)).text).items;
  const listJobs = () => list(`/apis/batch/v1/namespaces/${namespace}/jobs`);
  expect(await run('run brief -- exit 7')).toMatch(/^7 /);
  await eventually(async () => (await list(`/api/v1/namespaces/${namespace}/pods`)).length === 0);
  expect(await run('get runs brief -o json')).toContain('"exitCode": 7');
  expect((await listJobs())[0].spec.template.spec.containers[0].resources).toEqual({});
  await run('delete brief --yes');
  await eventually(async () => expect(await listJobs()).toEqual([]));
}, 240_000);

it('keeps the pods that keep a deleted volume claim alive', async () => {
  await apply('doomed', stored('doomed'));
  await send('PATCH', 'persistentvolumeclaims', 'doomed', {
    metadata: { finalizers: ['example.com/in-use'] },
  });
  await send('DELETE', 'persistentvolumeclaims', 'doomed');
  expect(await apply('doomed', stored('doomed'))).toMatch(/^3 .*is being deleted/s);
  expect(await run('why doomed')).toContain('Copy its data now');
  expect(await run('restart doomed')).toMatch(/^3 .*would lose its data/s);
  await send('PATCH', 'persistentvolumeclaims', 'doomed', { metadata: { finalizers: null } });
});

it('repairs a Service that points elsewhere, and reports forged files', async () => {
  const spec = { ...exposed('forged'), files: [{ path: '/a', content: 'ours' }] };
  await apply('forged', spec);
  await send('PATCH', 'services', 'forged', {
    spec: { type: 'ExternalName', externalName: 'a.test' },
  });
  await apply('forged', spec);
  expect((await send('GET', 'services', 'forged')).spec.type).toBe('ClusterIP');
  const [{ metadata }] = (await send('GET', 'configmaps', '?labelSelector=windlass.dev/files'))
    .items;
  await send('DELETE', 'configmaps', metadata.name);
  await send('POST', 'configmaps', '', {
    metadata: { ...metadata, resourceVersion: '' },
    data: { 'file-0': 'theirs' },
  });
  expect(await apply('forged', spec)).toMatch(/^3 .*was replaced/s);
});

it('makes pull secrets and TLS secrets, and keeps cert-manager away from them', async () => {
  const authority = await testAuthority('test');
  // The teams of other test files share *.example.com, so it allows no certificate.
  const host = 'tls.tools.test';
  const [own, other] = [await authority.issue(host, [host]), await authority.issue('b')];
  const setPair = (key: string, name = 'cert') =>
    run(`secret set ${name} --from-env-file -`, `tls.crt="${own.certificate}"\ntls.key="${key}"`);
  expect(await setPair(other.key)).toContain('must be the unencrypted key of the certificate');
  await run('secret set opaque A', 'value');
  expect(await setPair(other.key, 'opaque')).toContain('must be the unencrypted key');
  expect(await setPair(own.key)).toMatch(/^0 /);
  await run('secret set pull --registry ci@example.com', 'password');
  expect(await run('secret list')).toMatch(/kubernetes.io\/tls.*kubernetes.io\/dockerconfigjson/s);
  expect(await run('secret set cert --registry ci@example.com', 'password')).toContain(
    'needs a new secret',
  );
  expect(await run('secret set pull .dockerconfigjson', '{"auths": {"a": {}}}')).toContain(
    'credential helper',
  );

  const applyWith = async (more: object) => {
    await apply('tls', exposed('tls', { host, ...more }));
    const { metadata, spec } = await send('GET', 'ingresses', 'tls');
    return [metadata.annotations['cert-manager.io/cluster-issuer'], spec.tls[0].secretName];
  };
  expect(await applyWith({})).toEqual(['acme', 'tls-windlass-tls']);
  const shows = (kind: string, text: RegExp) =>
    eventually(async () => expect(await run(`get ${kind} tls`)).toMatch(text));
  await shows('deployment', /^URL +https:.*\nDNS target +unknown.*\nCertificate +pending/m);
  await shows('pods', /^0 .*CPU +MEMORY.*usage is unknown/s);
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
  await send('PATCH', 'ingresses', 'tls/status', { status });
  expect(await apply('tls', exposed('tls', { tlsSecret: 'pull' }))).toMatch(
    /^3 .*with a certificate/s,
  );
  expect(await applyWith({ tlsSecret: 'cert' })).toEqual([undefined, 'cert']);
  await shows('deployment', /192.0.2.1 \(A record\)\nCertificate +valid \(expiry: \d{4}-/);
  expect(await run('secret delete cert --yes')).toContain('is used by tls');
  expect(await applyWith({})).toEqual(['acme', 'tls-windlass-tls']);
});

it('deletes finished Jobs that fill the quota', { timeout: 120_000 }, async () => {
  await send('POST', 'resourcequotas', '', {
    metadata: { name: 'jobs' },
    spec: { hard: { 'count/jobs.batch': 1 } },
  });
  await eventually(async () =>
    expect((await send('GET', 'resourcequotas', 'jobs')).status.used).toBeDefined(),
  );
  for (const name of ['first', 'second'])
    expect(await apply(name, { release: { args: ['migrate'] } })).toMatch(/^0 /);
  expect(await run('run second -- report')).toMatch(/^0 /);
});
