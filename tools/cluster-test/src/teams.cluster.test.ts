/** Two teams from the platform chart's values alone. The tests build on each other. */
import { required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ClientPod, createClientPod, lockTokenFile } from './client-pod.ts';
import type { LockLoad, LockLoadOptions } from './clients/lock-load.ts';
import type { LockProbe } from './clients/lock-probe.ts';
import { installOperator } from './cloudnative-pg.ts';
import { apply, createNamespace, helm, kubectl, podTimeout } from './cluster.ts';
import { installPlatform } from './install.ts';
import { images, settings } from './settings.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const shop = {
  owners: { accounts: ['ada'] },
  responders: { accounts: ['ken'] },
  hosts: ['shop.example.com'],
};
const blog = {
  deployers: { accounts: ['linus'] },
  hosts: ['blog.example.com'],
  quota: { 'requests.memory': '512Mi' },
  allowFrom: ['shop'],
};
/** Kubernetes turns `$$` in a variable into `$`. */
const admins = 'a$$b@example.com,jürgen@example.com';
const locksAddress = 'lockmgr.windlass.svc:9090';
/** Has no team, like the namespace of an ingress controller. */
const infrastructure = 'windlass-clients';
const slowly = { timeout: 60_000, interval: 1_000 };

let ada: Windlass;
let ken: Windlass;
let linus: Windlass;
let shopPod: ClientPod;
let blogPod: ClientPod;
let removeOperator: (() => Promise<void>) | undefined;

beforeAll(async () => {
  removeOperator = await installOperator();
  await install({ shop });
});

afterAll(async () => {
  if (!settings.keep) await removeOperator?.();
});

it('adds a team without replacing a pod', async () => {
  const uids = '--output=jsonpath={.items[*].metadata.uid}';
  const listPods = () => kubectl('-n', 'windlass', 'get', 'pods', '--selector=!job-name', uids);
  const before = await listPods();
  await install({ shop, blog });
  [ada, ken, linus] = await Promise.all([
    logIn('ada', 'shop'),
    logIn('ken', 'shop'),
    logIn('linus', 'blog'),
  ]);
  expect(await listPods()).toBe(before);
  await helm('test', 'windlass', '-n', 'windlass');
});

it("passes the admins' IDs to the API unchanged", async () => {
  const inApi = ['-n', 'windlass', 'exec', 'deployment/windlass-api', '--'];
  expect(await kubectl(...inApi, 'node', '--print', 'process.env.ADMIN_USERS')).toContain(admins);
});

it('lets each team deploy with its domain, and only to its own namespace', async () => {
  const deployed = await Promise.all([deploy(ada, 'shop', '1'), deploy(linus, 'blog', '1')]);
  expect(deployed).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }]);
  expect((await deploy(linus, 'shop', 'stolen')).exitCode).not.toBe(0);
  expect(await readVersions()).toBe('1');
});

it('lets a responder roll back, but neither deploy nor delete', async () => {
  expect(await deploy(ada, 'shop', '2')).toMatchObject({ exitCode: 0 });
  await expect.poll(readVersions, slowly).toBe('2');
  await ken.succeed('rollback', 'web', '-n', 'shop', '--yes');
  await expect.poll(readVersions, slowly).toBe('1');

  const { stdout, stderr } = await deploy(ken, 'shop', '3');
  expect(stdout + stderr).toContain('needs the role deployer');
  const deletion = ken.succeed('delete', 'web', '-n', 'shop', '--yes');
  await expect(deletion).rejects.toThrow('needs the role owner');
  expect(await readVersions()).toBe('1');
});

it('has Kubernetes enforce the default requests, the quota and Pod Security', async () => {
  const tryPod = (fields: object) => {
    const spec = { containers: [{ name: 'probe', image: images.nginx, ...fields }] };
    const run = [
      'run',
      'probe',
      `--image=${images.nginx}`,
      `--overrides=${JSON.stringify({ spec })}`,
    ];
    return kubectl('-n', 'blog', ...run, '--dry-run=server', '--output=jsonpath={..requests}');
  };
  expect(JSON.parse(await tryPod({}))).toEqual({ cpu: '50m', memory: '64Mi' });
  const securityContext = { capabilities: { add: ['SYS_ADMIN'] } };
  await expect(tryPod({ securityContext })).rejects.toThrow('PodSecurity');

  const large = {
    deployment: 'large',
    image: images.nginx,
    resources: { requests: { memory: '1Gi' } },
  };
  const { exitCode, stdout, stderr } = await linus.apply(large, '-n', 'blog', '--timeout=30s');
  expect(exitCode).not.toBe(0);
  expect(stdout + stderr).toMatch(/quota/i);
  expect(await kubectl('-n', 'blog', 'get', 'pods', '--output=name')).not.toContain('large');
});

it('runs a database within the boundaries, which a responder cannot delete', async () => {
  const small = ['--engine=postgres', '--cpu=200m', '--memory=256Mi', '--storage=1Gi'];
  await ada.succeed('db', 'create', 'orders', '-n', 'shop', '--backup-schedule=none', ...small);
  const deletion = ken.succeed('db', 'delete', 'orders', '-n', 'shop', '--yes');
  await expect(deletion).rejects.toThrow('needs the role owner');
  const used = String.raw`--output=jsonpath={.status.used.requests\.storage}`;
  expect(await kubectl('-n', 'shop', 'get', 'quota/windlass-team', used)).toBe('1Gi');
});

it("denies a pod another team's locks", async () => {
  [shopPod, blogPod] = await Promise.all([
    createClientPod('client', 'shop'),
    createClientPod('client', 'blog'),
  ]);
  const listOutcomes = async (pod: ClientPod, tokenFile: string) => {
    const probe = await pod.start<LockProbe>('lock-probe', locksAddress, 'shop/report', tokenFile);
    return [...new Set(Object.values(await probe.finish()))];
  };
  expect(await listOutcomes(shopPod, lockTokenFile)).toEqual(['ok']);
  expect(await listOutcomes(blogPod, lockTokenFile)).toEqual(['PermissionDenied']);
  expect(await listOutcomes(blogPod, '')).toEqual(['PermissionDenied']);
});

it("lets a responder see and force-release the team's locks", async () => {
  const options: LockLoadOptions = {
    scopes: ['regional'],
    prefix: 'shop/',
    tokenFile: lockTokenFile,
  };
  const holder = await shopPod.start<LockLoad>(
    'lock-load',
    locksAddress,
    '1',
    JSON.stringify(options),
  );
  const listed = await ken.succeed('get', 'locks', '--output=json');
  const key = required(/shop\/[-\w]+-held/.exec(listed)?.[0], `a held lock in ${listed}`);
  expect(await linus.succeed('get', 'locks', '--output=json')).not.toContain(key);
  await ken.succeed('lock', 'release', key, '--reason=test');
  expect((await holder.finish()).failures.join()).toContain('is no longer valid');
});

it('admits connections from the team, `allowFrom` and the infrastructure only', async ({
  skip,
}) => {
  await createClientPod('client', infrastructure);
  if (!(await enforcesNetworkPolicies())) {
    skip("NOT TESTED: this cluster doesn't enforce NetworkPolicies, so its teams aren't isolated");
  }
  const database = await readPodAddress('shop', 'cnpg.io/instanceRole=primary');
  const probe = async (namespace: string) => ({
    shop: await canConnect(namespace, 'web.shop', 80),
    database: await canConnect(namespace, database, 5432),
    blog: await canConnect(namespace, 'web.blog', 80),
  });
  for (const namespace of ['shop', infrastructure]) {
    await expect
      .poll(() => probe(namespace), slowly)
      .toEqual({ shop: true, database: true, blog: true });
  }
  expect(await probe('blog')).toEqual({ shop: false, database: false, blog: true });
});

/** Also upgrades. */
function install(teams: object): Promise<string> {
  const worker = { settings: { IGNORE_MISSING_METRICS: true } };
  const api = { settings: { ADMIN_USERS: admins } };
  return installPlatform({ global: { locks: true }, api, worker, teams });
}

async function logIn(account: string, namespace: string): Promise<Windlass> {
  const member = await connectAccount(account);
  await expect.poll(() => member.succeed('whoami'), slowly).toContain(namespace);
  return member;
}

function deploy(member: Windlass, namespace: string, version: string) {
  const web = {
    deployment: 'web',
    image: images.nginx,
    replicas: 1,
    terminationGracePeriodSeconds: 1,
    env: [{ name: 'VERSION', value: version }],
    service: { ports: [{ port: 80 }] },
    ingress: { host: `${namespace}.example.com` },
  };
  return member.apply(web, '-n', namespace);
}

/** Of the shop's pods, separated by spaces. */
function readVersions(): Promise<string> {
  const versions = '{.items[*].spec.containers[0].env[?(@.name=="VERSION")].value}';
  return kubectl('-n', 'shop', 'get', 'pods', `--output=jsonpath=${versions}`);
}

function readPodAddress(namespace: string, selector: string): Promise<string> {
  const address = '--output=jsonpath={.items[0].status.podIP}';
  return kubectl('-n', namespace, 'get', 'pods', `--selector=${selector}`, address);
}

/** Uses a policy of its own, so that a mistake in the chart's can't skip the test. */
async function enforcesNetworkPolicies(): Promise<boolean> {
  const namespace = 'closed';
  await createNamespace(namespace);
  await kubectl('-n', namespace, 'run', 'server', `--image=${images.nginx}`);
  await kubectl('-n', namespace, 'wait', 'pod/server', '--for=condition=Ready', podTimeout);
  const address = await readPodAddress(namespace, 'run=server');
  const isOpen = () => canConnect(infrastructure, address, 80);
  await eventually(isOpen);
  await apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'deny-all', namespace },
    spec: { podSelector: {}, policyTypes: ['Ingress'] },
  });
  const deadlineAtMs = performance.now() + slowly.timeout;
  while (performance.now() < deadlineAtMs) {
    if (!(await isOpen())) return true;
  }
  return false;
}

/** From the namespace's client pod. Network plugins drop or reject. Other errors are thrown. */
async function canConnect(namespace: string, host: string, port: number): Promise<boolean> {
  const script = `const report = (outcome) => process.exit(console.log(outcome));
    net.connect({ host: '${host}', port: ${port}, timeout: 5000 })
      .on('connect', () => report('open'))
      .on('timeout', () => report('timeout'))
      .on('error', ({ code }) => report(code))`;
  const outcome = await kubectl('-n', namespace, 'exec', 'client', '--', 'node', '-e', script);
  expect(['open', 'timeout', 'ECONNREFUSED']).toContain(outcome.trim());
  return outcome.trim() === 'open';
}
