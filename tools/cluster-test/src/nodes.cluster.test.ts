/**
 * Turns off one of three nodes under the highly available installation. That node has something of
 * everything, so that one outage serves all tests. They build on each other.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { type ClientPod, createClientPod } from './client-pod.ts';
import type { ApiLoad } from './clients/api-load.ts';
import { installOperator } from './cloudnative-pg.ts';
import { apply, kubectl } from './cluster.ts';
import { runDocumented } from './install.ts';
import { listSchedulableNodes, runNodePower } from './node-faults.ts';
import { images, root, settings } from './settings.ts';
import { until } from './until.test-support.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

type Problem = { readonly name: string; readonly severity: string; readonly state: string };
type LockCluster = {
  readonly mayFail: number;
  readonly summary: string;
  readonly nodes: readonly { name: string; isVoter: boolean; kubernetesNode: string | null }[];
};

const page = 'docs/operations/high-availability.md';
const host = 'windlass-api.windlass.svc';
const own = ['-n', 'windlass'];
const users = ['-n', 'default'];
const critical = { severity: 'critical' };
const single = { replicas: 1, strategy: { type: 'Recreate' } };
const apiPods = 'app.kubernetes.io/component=api';

const schedulable = await listSchedulableNodes();
const [nodes, spare] = [schedulable.slice(0, 3), schedulable.slice(3)];
const skipReason =
  (settings.nodePower === '' && 'it needs NODE_POWER, a command that turns a node off and on') ||
  (nodes.length < 3 && `it needs 3 schedulable nodes, but the cluster has ${nodes.length}`);

const folder = temporaryFolder();
/** The node that is turned off. It has the primary of Windlass's PostgreSQL. */
let victim = '';
let isOff = false;
/** The name of the database's resource, which has a random suffix. */
let orders = '';
let client: ClientPod;
let load: { readonly finish: () => Promise<ApiLoad> };
/** Connected to the API's pod that survives. */
let windlass: Windlass;
let survivor = '';
let readySince = '';
let removeOperator: (() => Promise<void>) | undefined;

beforeEach(({ skip }) => {
  if (skipReason) skip(skipReason);
});

beforeAll(async () => {
  if (!skipReason) await installServers();
});
beforeAll(async () => {
  if (!skipReason) await installWindlass();
});
beforeAll(async () => {
  if (!skipReason) await deployWorkloads();
});

afterAll(async () => {
  folder.remove();
  if (skipReason || settings.keep) return;
  await kubectl('uncordon', ...schedulable);
  // The pods of a node that is off can't be deleted.
  if (isOff) await power('on');
  await removeOperator?.();
  await kubectl(
    'annotate',
    'namespace/default',
    'windlass.dev/users-',
    'windlass.dev/waived-boundaries-',
  );
  await kubectl('label', 'namespace/default', 'windlass.dev/team-');
  await kubectl(...users, 'delete', 'pvc/notes', '--ignore-not-found', '--wait=false');
});

it('has no issues, with synchronous standbys and each lock node on its own machine', async () => {
  await until(async () => {
    expect(await print('status')).toContain('No issues found');
    expect(await query('SELECT sync_state FROM pg_stat_replication')).toBe('quorum\nquorum');
    const { mayFail, nodes: members } = await readLocks();
    expect(members.map((each) => each.kubernetesNode)).toEqual(expect.arrayContaining(nodes));
    expect(mayFail).toBe(1);
  });
});

it('names PostgreSQL, and not the network, while its primary is lost', async () => {
  readySince = await readReadiness();
  expect(readySince).toContain('"status":"True"');
  load = await client.start<ApiLoad>('api-load', `http://${host}`, images.nginx);
  await until(async () => expect(await readAppliedChange()).toBeGreaterThan(10));
  await power('off');

  // Kubernetes needs at least 40 s to notice, so there is no failover yet.
  const [change] = await Promise.all([
    windlass.run('scale', 'spread', '3'),
    until(async () => expect(await findProblem('PostgreSQL')).toMatchObject(critical), 90_000),
  ]);
  expect(change).toMatchObject({ exitCode: 4, stderr: expect.stringContaining('PostgreSQL') });
  expect(change.stderr).not.toMatch(/network|WINDLASS_URL/);
});

it('fails over with the API ready throughout, and loses no accepted change', async () => {
  const before = await readAppliedChange();
  // The API only keeps the newest 100 revisions, so the older ones must be read early.
  const stored = new Set<number>();
  const readStoredChanges = async () => {
    const field = `substring(spec::text FROM '"terminationGracePeriodSeconds": ([0-9]+)')`;
    const rows = await query(`SELECT ${field} FROM revisions WHERE identifier LIKE 'load%'`);
    for (const row of rows.split('\n')) stored.add(Number(row));
  };
  await until(async () => {
    expect((await findPrimary()).node).not.toBe(victim);
    await readStoredChanges();
    // Accepted by the new primary, and applied through the remaining servers of NATS.
    expect(await readAppliedChange()).toBeGreaterThan(before + 60);
  }, 420_000);
  const { accepted, changes, failures, slowestMs } = await load.finish();
  console.log(`${accepted.length} of ${changes} changes accepted, slowest ${slowestMs} ms`);

  await readStoredChanges();
  expect(accepted[0]).toBeLessThan(before);
  expect(accepted.filter((count) => !stored.has(count))).toEqual([]);
  await until(async () => expect(await readAppliedChange()).toBe(accepted.at(-1)));

  // The other requests went to the lost pod, before Kubernetes took it out of the Service.
  const responses = failures.filter((each) => /^\S+ \d{3} /.test(each));
  expect(responses.filter((each) => !/^\S+ 503 .*PostgreSQL/.test(each))).toEqual([]);
  expect(failures.join('\n')).not.toContain('ECONNREFUSED');
  expect(await readReadiness()).toBe(readySince);
  await until(async () => expect(await findProblem('PostgreSQL')).toBeUndefined());
  expect(await print('status')).not.toContain('lost changes');
});

it('reports an application that is down as critical, and names its node', async () => {
  const text = await explain('down', victim);
  expect(text).not.toMatch(/readiness gate/i);
});

it("doesn't blame the revision when its file is applied again", async () => {
  const { exitCode, stderr } = await windlass.apply(toDocument('down', single));
  expect(exitCode).not.toBe(0);
  expect(stderr).toContain('is applied, but not healthy');
});

it('names the pod that blocks a restart with Recreate, its node, and the way out', async () => {
  const pod = await findVictimPod(users, 'down');
  await windlass.succeed('restart', 'down', '--no-wait');
  const text = await explain('down', pod, victim, `kubectl delete pod ${pod}`, '--force');
  expect(text).not.toMatch(/rolling out/i);
});

it('says which local volume keeps a new pod from starting, and where it is', async () => {
  // As Kubernetes would after five minutes.
  await kubectl(...users, 'delete', 'pod', await findVictimPod(users, 'pinned'), '--wait=false');
  const text = await explain('pinned', 'notes', victim);
  expect(text).not.toMatch(/nodes are available|add (more )?nodes/i);
});

it('reads the log of a reachable pod, and names the one that it skips', async () => {
  const pod = await findVictimPod(users, 'spread');
  const { exitCode, stdout, stderr } = await windlass.run('logs', 'spread');
  expect({ exitCode, stdout, stderr }).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('serving'),
    stderr: expect.stringContaining(pod),
  });
  expect(await print('get', 'pods', 'spread')).toContain(victim);
});

it('reports a database as critical until it has a primary again', async () => {
  expect(await explain('orders', victim)).not.toMatch(/still (accepts|ready)/);
  await delayFailover(0);
  await until(async () => {
    expect((await findPrimary(users, orders)).node).not.toBe(victim);
    expect(await findProblem('orders')).toMatchObject({ severity: 'warning' });
  });
});

it("warns if the runbook's new lock node lands beside another", async () => {
  const pod = await findVictimPod(own, 'lockmgr');
  await replaceLockNode(pod);
  await kubectl(...own, 'delete', 'pod', pod, '--force', '--grace-period=0');
  await until(async () => {
    const { mayFail, summary, nodes: members } = await readLocks();
    const shared = required(members.find(({ name }) => name === pod)?.kubernetesNode, 'its node');
    expect(summary).toMatch(new RegExp(`^3 of 3 nodes are up.* ${shared} would lose the quorum`));
    expect(mayFail).toBe(0);
    const problem = await findProblem('REGIONAL locks');
    expect(problem).toMatchObject({ severity: 'warning', state: 'shared-kubernetes-node' });
  });

  await power('on');
  await until(async () => expect(await listSchedulableNodes()).toContain(victim));
  await replaceLockNode(pod);
  await until(async () => {
    expect(await readLocks()).toMatchObject({ mayFail: 1 });
    expect(await findProblem('REGIONAL locks')).toBeUndefined();
  });
});

it('has no critical problem after the node is back', async () => {
  if (isOff) await power('on');
  await until(async () => {
    expect((await listProblems()).filter(({ severity }) => severity === 'critical')).toEqual([]);
  });
});

async function installServers(): Promise<void> {
  if (spare.length > 0) await kubectl('cordon', ...spare);
  removeOperator = await installOperator();
  await runDocumented(page, 'cnpg-controller-manager');
  const documented = 'deploy/high-availability/servers.yaml';
  const servers = join(folder.path, 'servers.yaml');
  const text = readFileSync(join(root, documented), 'utf8');
  writeFileSync(
    servers,
    text.replace(/(?<=image: )nats:\S+/, (image) => images.nats ?? image),
  );
  // The Service of the operator's webhook follows its pods a moment later.
  await until(() => kubectl(...users, 'apply', '--dry-run=server', '-f', servers));
  await runDocumented(page, documented, { replace: { [documented]: servers } });
  victim = (await findPrimary()).node;
}

async function installWindlass(): Promise<void> {
  // Only teams may have volume claims.
  await kubectl(
    'annotate',
    'namespace/default',
    'windlass.dev/users=admin',
    'windlass.dev/waived-boundaries=pod-security,quota,network-policy',
  );
  await kubectl('label', 'namespace/default', 'windlass.dev/team=nodes');
  const safe = nodes.find((node) => node !== victim);
  client = await createClientPod('load', undefined, safe);
  const api = {
    AUTH_MODE: 'header',
    JWT_ISSUERS: [],
    TRUSTED_PROXIES: ['127.0.0.1/32', `${client.ip}/32`],
    ACCEPTED_RISKS: ['trusted-addresses'],
    ALLOWED_HOSTS: [host],
    ADMIN_USERS: ['admin'],
  };
  const args = [
    `--set-json=api.settings=${JSON.stringify(api)}`,
    '--set=api.rbac.namespaces[0]=default,worker.rbac.namespaces[0]=default',
    // The chart's default. With `required`, no lock node could land beside another.
    '--set=lockmgr.antiAffinity=preferred',
    '--timeout=10m',
  ];
  await runDocumented(page, '$charts/windlass-platform', {
    helm: { windlass: args },
    replace: { '-f deploy/': `-f ${root}/deploy/` },
  });
  // A forwarded port stays with one pod, even if its node is off.
  const pods = await listPods(own, apiPods);
  survivor = required(
    pods.find(({ node }) => node !== victim),
    'an API pod on another node',
  ).name;
  await kubectl(...own, 'label', 'pod', survivor, 'survivor=true');
  await apply({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'survivor', namespace: 'windlass' },
    spec: { selector: { survivor: 'true' }, ports: [{ port: 80, targetPort: 'http' }] },
  });
  windlass = await connectWindlass('survivor');
}

async function deployWorkloads(): Promise<void> {
  // The pods themselves may run anywhere. Never cordon the victim: its primary would move.
  const others = nodes.filter((node) => node !== victim);
  await kubectl('cordon', ...others);
  const small = ['--engine=postgres', '--cpu=200m', '--memory=256Mi', '--storage=1Gi'];
  await Promise.all([
    deploy('down', single),
    deploy('pinned', {
      ...single,
      volumeClaims: [{ name: 'notes', size: '1Gi' }],
      volumes: [
        { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'notes' } },
      ],
    }),
    windlass.succeed('db', 'create', 'orders', '--backup-schedule=none', ...small),
  ]);
  await kubectl('uncordon', ...others);
  const name = '--output=jsonpath={.items[0].metadata.name}';
  orders = await kubectl(...users, 'get', 'clusters.postgresql.cnpg.io', name);
  const spread = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'DoNotSchedule',
    labelSelector: { matchLabels: { 'app.kubernetes.io/name': 'spread' } },
  };
  await Promise.all([
    deploy('spread', { replicas: 3, topologySpreadConstraints: [spread] }),
    windlass.succeed('db', 'scale', 'orders', '--replicas=2', '--synchronous=false'),
  ]);
  // Otherwise, its failover would be over before that of Windlass's own PostgreSQL.
  await delayFailover(3_600);
}

async function deploy(deployment: string, spec: object): Promise<void> {
  await windlass.pipe(JSON.stringify(toDocument(deployment, spec)), 'apply', '-f', '-');
}

function toDocument(deployment: string, spec: object): object {
  return {
    deployment,
    image: images.nginx,
    command: ['sh', '-c', 'echo serving; exec nginx -g "daemon off;"'],
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
    terminationGracePeriodSeconds: 1,
    // On a slow machine, the tests could otherwise be overtaken by the eviction.
    tolerations: [
      { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
    ],
    ...spec,
  };
}

async function delayFailover(seconds: number): Promise<void> {
  const patch = `--patch={"spec":{"failoverDelay":${seconds}}}`;
  await until(() =>
    kubectl(...users, 'patch', 'clusters.postgresql.cnpg.io', orders, '--type=merge', patch),
  );
}

async function power(state: 'off' | 'on'): Promise<void> {
  await runNodePower(state, victim);
  isOff = state === 'off';
}

function replaceLockNode(pod: string): Promise<string> {
  return runDocumented('docs/runbooks/lock-members.md', 'pvc/data-lockmgr-1', {
    replace: { $NS: 'windlass', 'lockmgr-1': pod },
  });
}

async function print(...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await windlass.run(...args);
  return stdout + stderr;
}

async function listProblems(): Promise<readonly Problem[]> {
  const { problems } = JSON.parse((await windlass.run('status', '--output=json')).stdout);
  return required(problems, 'the problems');
}

async function findProblem(name: string): Promise<Problem | undefined> {
  return (await listProblems()).find((each) => each.name.split('.')[0] === name);
}

/** Waits until `status` says critical, and `why` has all the texts. Returns the output of `why`. */
function explain(name: string, ...texts: readonly string[]): Promise<string> {
  return until(async () => {
    const text = await print('why', name);
    for (const each of texts) expect(text.replaceAll(/\s+/g, ' ')).toContain(each);
    expect(await findProblem(name)).toMatchObject(critical);
    console.log(text);
    return text;
  });
}

async function readLocks(): Promise<LockCluster> {
  return JSON.parse(await windlass.succeed('get', 'lock-nodes', '--output=json'));
}

/** The number of the newest change of the load that has reached Kubernetes. */
async function readAppliedChange(): Promise<number> {
  const path = '--output=jsonpath={.spec.template.spec.terminationGracePeriodSeconds}';
  return Number(await kubectl(...users, 'get', 'deployment/load', path));
}

/** Whether the surviving pod of the API is ready, and since when. */
function readReadiness(): Promise<string> {
  const path = '--output=jsonpath={.status.conditions[?(@.type=="Ready")]}';
  return kubectl(...own, 'get', 'pod', survivor, path);
}

/** Runs SQL on the primary of Windlass's PostgreSQL. */
async function query(statement: string): Promise<string> {
  const { name } = await findPrimary();
  const psql = ['--container=postgres', '--', 'psql', '-d', 'windlass', '-Atc', statement];
  return (await kubectl(...own, 'exec', name, ...psql)).trim();
}

async function listPods(namespace: readonly string[], selector = '') {
  const output = await kubectl(...namespace, 'get', 'pods', `--selector=${selector}`, '-o=json');
  const items: { metadata: { name: string }; spec: { nodeName: string } }[] =
    JSON.parse(output).items;
  return items.map(({ metadata, spec }) => ({ name: metadata.name, node: spec.nodeName }));
}

async function findPrimary(namespace = own, cluster = 'windlass-postgres') {
  const path = '--output=jsonpath={.status.currentPrimary}';
  const primary = await kubectl(...namespace, 'get', 'clusters.postgresql.cnpg.io', cluster, path);
  const found = (await listPods(namespace)).find(({ name }) => name === primary);
  return required(found, `the primary of ${cluster}`);
}

async function findVictimPod(namespace: readonly string[], workload: string): Promise<string> {
  const pods = await listPods(namespace);
  const found = pods.find(({ name, node }) => name.startsWith(`${workload}-`) && node === victim);
  return required(found, `a pod of ${workload} on ${victim}`).name;
}
