/**
 * HTTPRoutes on an API server with Gateway API's real definitions, which aren't in this repository.
 * The test writes the statuses. It has its own cluster, because all others run without the definitions.
 */
import { join } from 'node:path';
import type { HttpRoute } from '@windlass/kube-model';
import {
  eventually,
  isSkipped,
  startKubernetes,
  succeed,
  temporaryFolder,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startPod } from './testing/pod.ts';
import { runWindlass } from './testing/run.ts';

const definitions = process.env['GATEWAY_CRDS'] ?? '';
const reason = 'Some tests need GATEWAY_CRDS: see libs/shared/testkit/README.md';
const cleanups = new AsyncDisposableStack();
const waitOptions = { deadlineMs: 60_000 };
let kubeconfig = '';
let url = '';

const gateway = (name: string) => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'Gateway',
  metadata: { namespace: 'default', name },
  spec: {
    gatewayClassName: 'test',
    listeners: [
      {
        name: 'shop',
        hostname: '*.shop.test',
        port: 443,
        protocol: 'HTTPS',
        tls: { certificateRefs: [{ name: 'shop' }] },
        allowedRoutes: { namespaces: { from: 'All' } },
      },
    ],
  },
});

const condition = (type: string, status: string, cause = type) => ({
  type,
  status,
  reason: cause,
  message: '',
  lastTransitionTime: '2027-01-01T00:00:00Z',
});

function kubectl(line: string, object?: object): Promise<string> {
  const program = join(import.meta.dirname, '../../../tools/bin/kubectl');
  const args = [`--kubeconfig=${kubeconfig}`, '--namespace=shop', ...line.split(' ')];
  return succeed(program, args, { input: JSON.stringify(object ?? {}) });
}

function patch(line: string, fields: object): Promise<string> {
  return kubectl(`patch ${line} --type=merge --patch=${JSON.stringify(fields)}`);
}

async function createGateway(name: string): Promise<void> {
  await kubectl('create -n default -f -', gateway(name));
  const status = {
    addresses: [{ value: '203.0.113.10' }],
    conditions: [condition('Programmed', 'True')],
  };
  await patch(`-n default gateway ${name} --subresource=status`, { status });
}

function createTeam(name: string, hosts: string): Promise<string> {
  const annotations = { 'windlass.dev/users': 'ada', 'windlass.dev/hosts': hosts };
  const metadata = { name, labels: { 'windlass.dev/team': name }, annotations };
  return kubectl('create -f -', { apiVersion: 'v1', kind: 'Namespace', metadata });
}

async function readRoute(name: string): Promise<HttpRoute> {
  return JSON.parse(await kubectl(`get httproute ${name} --output=json`));
}

function start(line: string, stdin?: string) {
  const env = { WINDLASS_URL: url, WINDLASS_USER: 'ada', WINDLASS_NAMESPACE: 'shop' };
  return runWindlass(line, env, stdin);
}

/** Returns the exit code, followed by all output in one line. */
async function run(line: string, stdin?: string) {
  const { code, stdout, stderr } = await start(line, stdin);
  return `${code} ${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
}

function expectOutput(line: string, expected: RegExp) {
  return eventually(async () => expect(await run(line)).toMatch(expected), waitOptions);
}

function apply(deployment: string, fields = {}, options = '') {
  const ingress = { host: `${deployment}.shop.test`, ...fields };
  const service = { ports: [{ port: 80 }] };
  const file = { deployment, image: 'shop:1.0', replicas: 0, service, ingress };
  return run(`apply -f -${options}`, JSON.stringify(file));
}

async function applyExport(name: string) {
  return run('apply -f -', (await start(`export ${name}`)).stdout);
}

async function startWindlass(): Promise<void> {
  const folder = cleanups.adopt(temporaryFolder(), ({ remove }) => remove());
  const server = await startKubernetes({
    dataDir: join(folder.path, 'kubernetes'),
    logFile: join(folder.path, 'logs', 'kubernetes.log'),
    port: 0,
    durable: false,
    nodesCount: 1,
  });
  cleanups.defer(server.stop);
  kubeconfig = server.kubeconfigPath;
  for (const plural of ['gateways', 'httproutes'])
    await kubectl(`create -f ${join(definitions, `gateway.networking.k8s.io_${plural}.yaml`)}`);
  await createTeam('shop', '*.shop.test,other.test');
  await eventually(() => kubectl('get gateways,httproutes').then(() => true), waitOptions);
  await createGateway('public');

  const [database, nats] = await Promise.all([testPostgres(), testNats()]);
  for (const { drop } of [database, nats]) cleanups.defer(drop);
  const settings = {
    KUBECONFIG: kubeconfig,
    RATE_LIMIT_MAX: '0',
    STATUS_SYNC_INTERVAL: '1',
    GATEWAY: 'default/public',
    IGNORE_INGRESS_ADDRESS: 'false',
    INGRESS_ANNOTATION_ALLOW_LIST: 'example.com/auth',
  };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await expectOutput('secret list', /^0 /);
}

describe.skipIf(isSkipped(definitions === '', reason))('with GATEWAY', { timeout: 180_000 }, () => {
  beforeAll(startWindlass, 240_000);
  afterAll(() => cleanups.disposeAsync());

  it("creates a route that an export reproduces, and keeps an admin's filter", async () => {
    const fields = { aliases: ['www.shop.test'], path: '/shop', tlsSecret: 'absent' };
    expect(await apply('web', fields)).toMatch(/^0 .*ingress.tlsSecret has no effect/);
    expect(await kubectl('get ingresses --output=name')).toBe('');
    expect(await apply('web', fields)).toContain('unchanged');
    expect(await applyExport('web')).toContain('unchanged');
    expect(await run('get deployment web')).toMatch(
      /203.0.113.10 \(A record\) Certificate unknown/,
    );

    const [rule] = (await readRoute('web')).spec?.rules ?? [];
    const extensionRef = { group: 'example.com', kind: 'Login', name: 'sso' };
    const filters = [{ type: 'ExtensionRef', extensionRef }];
    await patch('httproute web', { spec: { rules: [{ ...rule, filters }] } });
    expect(await apply('web', fields)).toContain('unchanged');
    expect(await apply('web', { path: '/store' })).toMatch(/^0 /);
    expect((await readRoute('web')).spec).toMatchObject({
      parentRefs: [{ namespace: 'default', name: 'public', port: 443 }],
      hostnames: ['web.shop.test'],
      rules: [{ filters, matches: [{ path: { value: '/store' } }] }],
    });
  });

  it.each(['', ' --dry-run'])('rejects what a route would not serve safely%s', async (options) => {
    const name = `rejected${options.trim()}`;
    expect(await apply(name, { host: 'other.test' }, options)).toMatch(
      /^3 .*ingress.host.* no matching listener on port 443/,
    );
    expect(
      await apply(`${name}-2`, { annotations: { 'example.com/auth': 'on' } }, options),
    ).toMatch(/^3 .*an HTTPRoute ignores it/);
    expect(await kubectl('get deployments,httproutes --output=name')).not.toContain('rejected');
  });

  it('moves an Ingress when an admin asks, and reports each object that nothing serves', async () => {
    await apply('old');
    const { name, labels, annotations, ownerReferences } = (await readRoute('old')).metadata;
    const backend = { service: { name, port: { number: 80 } } };
    const http = { paths: [{ path: '/', pathType: 'Prefix', backend }] };
    // As an earlier version of Windlass has created it.
    await kubectl('create -f -', {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name, labels, annotations, ownerReferences },
      spec: { tls: [{ hosts: ['old.shop.test'] }], rules: [{ host: 'old.shop.test', http }] },
    });
    await kubectl('delete httproute old');
    await expectOutput('why old', /may not be served.*no default IngressClass/);
    expect(await apply('old')).toMatch(/unchanged.*Ingress old has no address/);

    await createGateway('second');
    await kubectl('annotate ingress old windlass.dev/gateway=default/second');
    await expectOutput('why old', /HTTPRoute old doesn't exist, although/);
    expect(await applyExport('old')).toMatch(/^0 /);
    await kubectl('delete ingress old');
    await expectOutput('why old', /^0 .*Stopped/);
    expect(await apply('old')).toContain('unchanged');

    const conditions = [condition('Accepted', 'False', 'NotAllowedByListeners')];
    const [parentRef] = (await readRoute('old')).spec?.parentRefs ?? [];
    const parents = [{ parentRef, controllerName: 'example.com/test', conditions }];
    await patch('httproute old --subresource=status', { status: { parents } });
    await expectOutput('status', /^1 .*The site is not served/);
    expect(await run('restart old')).toMatch(/^0 .*no listener admits routes from this namespace/);
    await kubectl('delete -n default gateway second');
    await expectOutput('why old', /the Gateway default\/second doesn't exist/);
  });

  it("doesn't publish a host again that the team has lost", async () => {
    await apply('lost');
    await kubectl('delete httproute lost');
    await expectOutput('why lost', /HTTPRoute or Ingress lost was deleted/);
    await createTeam('blog', 'lost.shop.test');
    const rejection = /^3 .*belongs to another namespace/;
    const tryIt = async () => expect(await apply('lost', {}, ' --dry-run')).toMatch(rejection);
    await eventually(tryIt, waitOptions);
    expect(await apply('lost')).toMatch(rejection);
    expect(await kubectl('get httproutes --output=name')).not.toContain('lost');
  });
});
