/** What a member can't do inside her team's namespace: use what is reserved, or exceed its ResourceQuota. */
import {
  eventually,
  type KubeRequester,
  kubeRequester,
  testAuthority,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startPod } from './testing/pod.ts';
import { runWindlass } from './testing/run.ts';

const patience = { deadlineMs: 90_000 };
const cleanups = new AsyncDisposableStack();
let kube: KubeRequester;
let [url, namespace] = ['', ''];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes({ kubedb: true })]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  kube = cleanups.adopt(kubeRequester(cluster.kubeconfigPath), ({ close }) => close());
  const annotations = {
    'windlass.dev/users': 'eve',
    'windlass.dev/hosts': 'shop.boundaries.test',
    'windlass.dev/reserved-secrets': 'wildcard*,orders-*',
    'windlass.dev/reserved-service-accounts': 'ci',
  };
  const labels = { 'windlass.dev/team': namespace };
  await send('PATCH', '', { metadata: { labels, annotations } });
  const settings = {
    KUBECONFIG: cluster.kubeconfigPath,
    POD_FIELDS_ALLOWED: 'csi',
    RATE_LIMIT_MAX: '0',
  };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await eventually(async () => (await apply('a', {}, '--dry-run')).startsWith('0 '), patience);
});

afterAll(() => cleanups.disposeAsync());

/** Returns the exit code, followed by all output. */
async function run(line: string, stdin?: string, user = 'eve') {
  const env = { WINDLASS_URL: url, WINDLASS_USER: user, WINDLASS_NAMESPACE: namespace };
  const { code, stdout, stderr } = await runWindlass(line, env, stdin);
  return `${code} ${stdout}${stderr}`;
}

function apply(deployment: string, fields: object, ...flags: string[]) {
  const file = JSON.stringify({ deployment, image: 'shop:1', ...fields });
  return run(['apply -f -', ...flags].join(' '), file);
}

/** Calls the API directly, so that no dry run stops the change before the worker sees it. */
async function force(method: string, path: string, body: object): Promise<string> {
  const response = await fetch(`${url}/api/v1/deployments/${path}`, {
    method,
    headers: { 'x-user-id': 'eve', 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  return response.text();
}

function put(name: string, fields: object) {
  const path = `${name}.${namespace}?acceptRisk=all&wait=applied&timeoutSeconds=120`;
  return force('PUT', path, { image: 'shop:1', ...fields });
}

async function send(method: string, path: string, body?: object) {
  const group = path.startsWith('/deployments') ? 'apis/apps' : 'api';
  const { text } = await kube.send(method, `/${group}/v1/namespaces/${namespace}${path}`, body);
  return JSON.parse(text);
}

const reading = (name: string) => ({ envFrom: [{ secretRef: { name, optional: true } }] });
const mounting = (source: object) => ({ volumes: [{ name: 'a', mountPath: '/a', ...source }] });
const succeeds = /^0 /;

describe('reserved Secrets and accounts', () => {
  const name = 'wildcard';
  const other = { name: 'other', image: 'a:1', ...reading(name) };

  beforeAll(async () => {
    const { certificate, key } = await (await testAuthority('test')).issue('a', [
      '*.boundaries.test',
    ]);
    await send('POST', '/secrets', {
      metadata: { name, labels: { 'windlass.dev/secret': 'true' } },
      stringData: { 'tls.crt': certificate, 'tls.key': key },
    });
    const labels = { 'app.kubernetes.io/managed-by': 'cloudnative-pg' };
    await send('POST', '/serviceaccounts', { metadata: { name: 'postgres', labels } });
    await send('POST', '/secrets', { metadata: { name: 'handmade-ca', labels } });
    const annotations = { 'kubernetes.io/service-account.name': 'postgres' };
    const type = 'kubernetes.io/service-account-token';
    await send('POST', '/secrets', { metadata: { name: 'token', annotations }, type });
  });

  it.each(
    Object.entries({
      variable: { env: [{ name: 'A', secretKeyRef: { name, key: 'tls.key' } }] },
      'env-from': reading(name),
      volume: mounting({ secret: { secretName: name } }),
      projection: mounting({ projected: { sources: [{ secret: { name } }] } }),
      csi: mounting({ csi: { driver: 'a.test', nodePublishSecretRef: { name } } }),
      sidecar: { containers: [other] },
      'init-container': { initContainers: [other] },
      release: { ...reading(name), release: { command: ['env'] } },
      job: { ...reading(name), jobs: [{ name: 'a', schedule: '@daily', command: ['env'] }] },
      'future-secret': reading('wildcard-next'),
      'bucket-key': reading('windlass-backups'),
      'helm-release': reading('sh.helm.release.v1.shop.v1'),
      'issued-key': reading('shop-windlass-tls'),
      'operator-key': reading('handmade-ca'),
      'future-account': { serviceAccountName: 'ci', createServiceAccount: true },
      'database-account': { serviceAccountName: 'windlass-databases', createServiceAccount: true },
      'operator-account': { serviceAccountName: 'postgres' },
      token: reading('token'),
    }),
  )('never reach a pod: %s', async (attack, fields) => {
    expect(await put(attack, fields)).toMatch(/policy-violation.*is reserved/);
    expect((await send('GET', '/deployments')).items).toEqual([]);
    expect((await send('GET', '/pods')).items).toEqual([]);
    const trail = await run(`get audit deployment/${attack}.${namespace}`);
    expect(trail).toMatch(/eve +request.create .* policy-violation .*is reserved/);
  });

  it('can only be set or deleted by an admin', async () => {
    const writes = ['wildcard', 'wildcard-next', 'shop-windlass-tls', 'handmade-ca'].map(
      (each) => `set ${each} A`,
    );
    for (const line of [...writes, 'delete wildcard --yes'])
      expect(await run(`secret ${line}`, 'a')).toContain('only an admin');
    expect(await run('secret set wildcard A', 'a', 'admin')).toMatch(succeeds);
  });

  it("can't be adopted with a Deployment", async () => {
    const labels = { app: 'proxy' };
    const template = { metadata: { labels }, spec: { containers: [other] } };
    const spec = { selector: { matchLabels: labels }, template };
    await send('POST', '/deployments', { metadata: { name: 'proxy' }, spec });
    const path = `proxy.${namespace}/adopt?wait=applied&timeoutSeconds=120`;
    expect(await force('POST', path, { namespace })).toContain('is reserved');
    expect(await put('proxy', { image: 'thief:1' })).not.toContain('"SUCCESS"');
    expect(JSON.stringify(await send('GET', '/deployments/proxy'))).not.toContain('thief');
  });

  it("still work as a certificate, a pull secret and a database's login", async () => {
    expect(await run('db create orders --engine postgres')).toMatch(succeeds);
    const fields = {
      env: [{ name: 'URL', database: { name: 'orders', key: 'url' } }],
      imagePullSecrets: [name],
      service: { ports: [{ port: 80 }] },
      ingress: { host: 'shop.boundaries.test', tlsSecret: name },
    };
    expect(await put('shop', fields)).toContain('"SUCCESS"');
    const { resourceName } = JSON.parse((await run('get db orders -o json')).slice(2));
    expect(await apply('all', reading(`${resourceName}-auth`))).toContain('is reserved');
    const account = { serviceAccountName: `${resourceName}-backup`, createServiceAccount: true };
    expect(await apply('first', account)).toContain('is reserved');
  });

  it('that were reserved later only leave scaling, deleting, and removing them', async () => {
    const fields = { serviceAccountName: 'late', createServiceAccount: true };
    for (const each of ['early', 'doomed']) expect(await apply(each, fields)).toMatch(succeeds);
    const annotations = { 'windlass.dev/reserved-service-accounts': 'late' };
    await send('PATCH', '', { metadata: { annotations } });

    const refusal = /^3 .*ServiceAccount\/late is reserved/s;
    expect(await run('deploy early --image thief:1')).toMatch(refusal);
    for (const line of ['run early -- env', 'exec early -- env'])
      expect(await run(line)).toMatch(/^125 .*ServiceAccount\/late is reserved/s);
    const jobs = [{ name: 'a', schedule: '@daily', command: ['env'] }];
    expect(await apply('early', { ...fields, jobs })).toMatch(refusal);
    expect(await run('scale early 2')).toMatch(succeeds);
    await eventually(async () => {
      expect(await run('why early')).toContain('The ServiceAccount late is reserved');
    }, patience);
    expect(await run('delete doomed --yes')).toMatch(succeeds);
    expect(await apply('early', {})).toMatch(succeeds);
    expect(await run('rollback early --accept-risk')).toMatch(refusal);
  });
});

describe('a full ResourceQuota', () => {
  const advice = /^3 .*exceeded quota: team.*ask an admin to raise/s;

  async function setQuota(hard: object): Promise<void> {
    const { spec } = await send('PATCH', '/resourcequotas/team', { spec: { hard } });
    await eventually(async () => {
      const { status } = await send('GET', '/resourcequotas/team');
      expect(status.hard).toEqual(spec.hard);
      expect(Object.keys(status.used)).toEqual(Object.keys(spec.hard));
    }, patience);
  }

  beforeAll(async () => {
    await send('POST', '/resourcequotas', { metadata: { name: 'team' } });
    await setQuota({ 'requests.storage': '100Gi' });
  });

  it('rejects a volume claim, and accepts a smaller one', async () => {
    const claim = (size: string) => ({ volumeClaims: [{ name: 'data', size }] });
    await eventually(async () =>
      expect(await apply('files', claim('1Ti'), '--dry-run')).toMatch(advice),
    );
    expect(await put('files', claim('1Ti'))).toContain('ask an admin to raise');
    expect(await run('why files')).toContain('/runbooks/quota');
    expect(await apply('files', claim('1Gi'))).toMatch(succeeds);
  });

  it('fails the creation or growth of a database at once, and accepts a smaller one', async () => {
    const size = (storage: string) =>
      run('apply -f -', JSON.stringify({ database: 'big', engine: 'postgres', storage }));
    const failure = /^3 .*exceed the ResourceQuota team.*requests.storage.*Request less/s;
    expect(await size('1Ti')).toMatch(failure);
    expect(await size('1Gi')).toMatch(succeeds);
    expect(await size('1Ti')).toMatch(failure);
    expect(await run('db grow big --storage 1Ti')).toMatch(failure);
    expect(await run('why big')).toContain('ResourceQuota team');
    expect(await size('2Gi')).toMatch(succeeds);
  });

  it('rejects a new secret, but no change of one', async () => {
    expect(await run('secret set old A', 'a')).toMatch(succeeds);
    await setQuota({ secrets: '1' });
    // Admission reads the quota from a cache.
    let attempt = 0;
    await eventually(async () => {
      attempt += 1;
      expect(await run(`secret set new-${attempt} A`, 'a')).toMatch(advice);
    });
    expect(await run('secret set old B', 'b')).toMatch(succeeds);
  });
});
