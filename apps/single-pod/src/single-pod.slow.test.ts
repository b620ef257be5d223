/** Runs two single pods as processes, on real servers, with a stand-in for KubeDB. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getDriver, kubeStashKinds } from '@windlass/database-model';
import { connectKube, type KubeClient, namespaces } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';
import {
  eventually,
  isMissing,
  runExample,
  runTypescript,
  shellExamples,
  type TestKubernetes,
  type TestNats,
  type TestPostgres,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { Client } from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Pod, startPod } from './testing/pod.ts';

const longWait = { deadlineMs: 60_000 };

const folder = temporaryFolder();
let database: TestPostgres;
let nats: TestNats;
let cluster: TestKubernetes;
let kube: KubeClient;
let pods: readonly Pod[];

beforeAll(async () => {
  [database, nats, cluster] = await Promise.all([
    testPostgres(),
    testNats(),
    testKubernetes({ kubedb: true }),
  ]);
  const log = createLog({ app: 'test', level: 'error', format: 'text' });
  const { kubeconfigPath } = cluster;
  kube = await connectKube({ kubeconfigPath, context: null, log, metrics: createMetrics('test') });
  pods = [
    startPod('pod-a', { database, nats, cluster }),
    startPod('pod-b', { database, nats, cluster }),
  ];
  await Promise.all(pods.map((pod) => pod.url()));
}, 240_000);

afterAll(async () => {
  for (const pod of pods) pod.signal('SIGTERM');
  await Promise.all(pods.map((pod) => pod.exited));
  kube.close();
  await Promise.all([nats.drop(), cluster.drop(), database.drop()]);
  folder.remove();
});

async function call(method: string, path: string, body?: unknown, user = 'alice') {
  const running = pods.find((pod) => !killed.has(pod)) ?? pods[0];
  const url = await running?.url();
  const response = await fetch(`${url}/api/v1${path}`, {
    method,
    headers: { 'x-user-id': user, 'content-type': 'application/json' },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  // oxlint-disable-next-line typescript/no-explicit-any -- tests read any response
  const parsed: any = text === '' ? null : JSON.parse(text);
  return { status: response.status, body: parsed, text };
}

const killed = new Set<Pod>();

async function done(id: string) {
  const { operation } = await eventually(async () => {
    const { body } = await call('GET', `/operations/${id}`);
    if (body.status === 'queued' || body.status === 'running')
      throw new Error(JSON.stringify(body));
    return { operation: body };
  }, longWait);
  return operation;
}

async function createDatabase(name: string): Promise<void> {
  const { status, body } = await call('POST', '/databases', { name, engine: 'postgres' });
  expect(status).toBe(202);
  expect(await done(body.operation.id)).toMatchObject({ status: 'done' });
}

/** The pods that say that they lead, in the order of their start. */
function leaders(): readonly Pod[] {
  return pods.filter(
    (pod) => !killed.has(pod) && count(pod, 'leadership_acquired') > count(pod, 'leadership_ended'),
  );
}

function count(pod: Pod, event: string): number {
  return pod.output().split(`${event} `).length - 1;
}

describe('two single pods', { timeout: 600_000 }, () => {
  it('match the health and the log lines in the setup guide', async () => {
    for (const pod of pods) {
      const response = await fetch(`${await pod.url()}/health`);
      expect(response.status).toBe(200);
      expect(await response.json()).toEqual({
        status: 'healthy',
        components: {
          api: 'running',
          reconciler: 'running',
          watcher: 'running',
          workers: 'running',
        },
      });
      await eventually(() => expect(pod.output()).toContain('operation_workers_started count=3'));
    }
    await eventually(() => expect(leaders()).toHaveLength(1));
    expect(leaders()[0]?.output()).toContain('leadership_acquired instance_id=pod-');
  });

  it("report the loops of all their apps, and the reconciler's only on the leader", async () => {
    await eventually(async () => {
      expect(leaders()).toHaveLength(1);
      for (const pod of pods) {
        const metrics = await (await fetch(`${await pod.url()}/metrics`)).text();
        const lines = metrics.matchAll(/^windlass_loop_overdue_seconds\{loop="(.+?)"/gm);
        const loops = [...lines].map(([, name]) => name);
        expect(loops).toEqual(expect.arrayContaining(['restore tests', 'drift', 'database kinds']));
        expect(loops.includes('comparison')).toBe(leaders().includes(pod));
      }
    }, longWait);
  });

  it('become ready while the cluster is unreachable, because they accept requests', async () => {
    const movedPath = join(folder.path, 'unreachable');
    const kubeconfig = readFileSync(cluster.kubeconfigPath, 'utf8');
    writeFileSync(movedPath, kubeconfig.replaceAll(/127\.0\.0\.1:\d+/g, '127.0.0.1:1'));
    const pod = startPod('pod-no-cluster', { database, nats, cluster }, { KUBECONFIG: movedPath });
    onTestFinished(async () => {
      pod.signal('SIGTERM');
      await pod.exited;
    });
    const url = await pod.url();
    await eventually(async () => {
      const response = await fetch(`${url}/ready`);
      const { dependencies }: { dependencies: object } = JSON.parse(await response.text());
      expect(response.status).toBe(200);
      expect(dependencies).toMatchObject({ 'kubernetes-watch': 'unavailable' });
    }, longWait);
  });

  it.each([
    { documents: ['docs/getting-started/quick-start.md'], user: 'ada', isRepeatable: true },
    { documents: ['docs/deployments/README.md', 'docs/deployments/applications.md'], user: 'eve' },
    { documents: ['docs/deployments/api.md', 'docs/deployments/events.md'], user: 'alice' },
    {
      // The runbooks' examples use the database that the guide creates.
      documents: [
        'docs/databases/changes.md',
        'docs/reference/databases.md',
        'docs/runbooks/drift-storm.md',
        'docs/runbooks/operation-stuck.md',
        'docs/runbooks/dead-letters.md',
      ],
      user: 'alice',
    },
  ])('run the examples of $documents', async ({ documents, user, isRepeatable }) => {
    const { namespace, kubeconfigPath } = cluster;
    const url = `${await pods[0]?.url()}`;
    const env = {
      KUBECONFIG: kubeconfigPath,
      api: `${url}/api/v1`,
      WINDLASS_URL: url,
      WINDLASS_USER: user,
      as: 'X-User-ID: alice',
      json: 'Content-Type: application/json',
    };
    documents.forEach(saveExampleFiles);
    const examples = documents
      .flatMap(shellExamples)
      .filter((each) => /curl|kubectl|windlass /.test(each))
      .filter((each) => !/examples\/shop|helm install|kind: ObjectStore/.test(each));
    const deletions = examples.filter((example) => /-X DELETE|windlass (db )?delete/.test(example));
    const steps = examples.filter((example) => !deletions.includes(example));
    // Users repeat the guide, with or without deleting what they have created.
    const repeated = isRepeatable ? [...steps, ...steps, ...deletions] : [];
    for (const example of [...steps, ...deletions, ...repeated]) {
      const operations = await call('GET', '/databases/orders/operations?type=scale');
      const requests = [...operations.text.matchAll(/"requestName":"([^"]+)/g)];
      const { body: orders } = await call('GET', '/databases/orders');
      const script = example
        .replace(/^api=.*$/m, '')
        // `windlass status` exits with 1 if anything else has a problem.
        .replace(/^windlass status$/m, '$& || [ $? = 1 ]')
        .replaceAll('http://localhost:8000', url)
        .replaceAll('localhost:8000', url)
        .replaceAll(/X-User-ID: (…|admin)/g, 'X-User-ID: alice')
        .replaceAll('.windlass/default/data/kubernetes/kubeconfig', kubeconfigPath)
        .replaceAll(' -n shop', '')
        .replaceAll(/^kubectl/gm, `kubectl -n ${namespace}`)
        .replaceAll('orders-x7k2p-0123456789ab', `${requests.at(-1)?.[1]}`)
        .replaceAll('orders-x7k2p', `${orders.resourceName}`);
      const output = await runExample(script, { cwd: folder.path, env });
      expect(output.match(/"status":"(?:failed|deadline)".{0,600}/)).toBeNull();
      await eventually(async () => {
        const { body } = await call('GET', '/deployments', undefined, user);
        for (const { health } of body.items) expect(health).toBe('Healthy');
      }, longWait);
    }
    // The next test uses the name again.
    await eventually(async () => {
      await call('DELETE', '/databases/orders?data=delete', undefined, user);
      expect((await call('GET', '/databases/orders', undefined, user)).status).toBe(404);
    }, longWait);
  });

  it('run the guide of examples/shop', async () => {
    const name = `${cluster.namespace}-shop`;
    const labels = { 'windlass.dev/team': 'shop' };
    const annotations = {
      'windlass.dev/users': 'joan',
      'windlass.dev/hosts': '*.shop.example.com',
      'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
    };
    const metadata = { name, labels, annotations };
    await kube.create(namespaces, { metadata }, { fieldManager: 'test' });
    onTestFinished(async () => void (await kube.delete(namespaces, { namespace: null, name })));
    await eventually(async () =>
      expect((await call('GET', '/me', undefined, 'joan')).text).toContain(name),
    );

    const steps = shellExamples('examples/shop/README.md').filter((each) => /-n shop/.test(each));
    const script = `exec 2>&1\n${steps.join('')}`
      .replaceAll('-n shop', `-n ${name}`)
      .replaceAll(/^windlass (apply .*exit-1|why ).*$/gm, '$& || echo "exit code $?"');
    const env = { WINDLASS_URL: `${await pods[0]?.url()}`, WINDLASS_USER: 'joan' };
    // A copy, because Git rejects a checkout that belongs to another user.
    const example = join(import.meta.dirname, '../../../examples/shop');
    cpSync(example, join(folder.path, 'examples/shop'), { recursive: true });
    const output = await runExample(script, { cwd: folder.path, env });
    expect(output).toMatch(/release exited with code 1.*exit code 1.*Revision 2 may have changed/s);
  });

  it('pick up changes to the labels and annotations of team namespaces within 10 s', async () => {
    const prefix = cluster.namespace;
    const [changed, lost] = [`${prefix}-a`, `${prefix}-b`];
    const write = { fieldManager: 'test' };
    const toKey = (name: string) => ({ namespace: null, name });
    for (const name of [changed, lost]) {
      const labels = { 'windlass.dev/team': 'shop' };
      const annotations = { 'windlass.dev/users': 'ada,grace' };
      await kube.create(namespaces, { metadata: { name, labels, annotations } }, write);
    }
    onTestFinished(async () => {
      for (const name of [changed, lost]) await kube.delete(namespaces, toKey(name));
    });
    const expectNamespaces = (user: string, expected: readonly string[]) =>
      eventually(
        async () => {
          const { body } = await call('GET', '/me', undefined, user);
          const names: string[] = body.namespaces.map(({ name }: { name: string }) => name);
          expect(names.filter((name) => name.startsWith(`${prefix}-`))).toEqual(expected);
        },
        { deadlineMs: 10_000 },
      );
    await expectNamespaces('ada', [changed, lost]);

    const examples = shellExamples('docs/reference/teams.md');
    const example = examples.find((each) => each.includes('localhost:8000')) ?? '';
    const script = example
      .replace('http://localhost:8000', `${await pods[0]?.url()}`)
      .replace('"shop"', `"${changed}"`);
    expect(await runExample(script, { cwd: folder.path })).toContain('"userId":"grace"');
    const body = { identifier: 'left-behind', namespace: lost, image: 'nginx:1.27' };
    const { body: made } = await call('POST', '/deployments/requests/create', body, 'ada');
    const read = () => call('GET', `/deployments/requests/${made.id}`, undefined, 'ada');
    expect((await read()).status).toBe(200);

    const unlabel = { metadata: { labels: { 'windlass.dev/team': null } } };
    await kube.mergePatch(namespaces, toKey(lost), unlabel, write);
    const annotate = { metadata: { annotations: { 'windlass.dev/users': 'grace' } } };
    await kube.mergePatch(namespaces, toKey(changed), annotate, write);
    await expectNamespaces('ada', []);
    await expectNamespaces('grace', [changed]);
    expect((await read()).status).toBe(404);
  });

  it('run the example of the TypeScript client', async () => {
    const url = `${await pods[0]?.url()}`;
    const complete = (deploy = '', more = '') =>
      deploy.replace('http://127.0.0.1:8000', url).replace('ada', 'grace') + more;
    const output = await runTypescript('libs/shared/api-client/README.md', complete);
    expect(output).toMatch(/^healthy\n\S+ \{/);
    const { body } = await call('GET', '/deployments/web', undefined, 'grace');
    expect(body.replicas).toBe(3);
  });

  // The package brings psql.
  it.skipIf(isMissing('postgresql-15'))('run the guides to databases and restores', async () => {
    const documents = ['README', 'restore', 'restore-tests'].map(
      (page) => `docs/databases/${page}.md`,
    );
    documents.forEach(saveExampleFiles);
    const script = documents.flatMap(shellExamples).join('').replaceAll(' -n shop', '');
    const env = { WINDLASS_URL: `${await pods[0]?.url()}`, WINDLASS_USER: 'barbara' };
    const output = await runExample(script, { cwd: folder.path, env });
    expect(output).toMatch(/Emma.*DROP TABLE.*Emma.*books verified.*every 7 days/s);
  });

  it('return the connection of a database, and store its password nowhere', async () => {
    await createDatabase('orders');
    const { body: connection } = await call('GET', '/databases/orders/connection');
    const { body: credentials } = await call('GET', '/databases/orders/credentials');
    const { host, port } = connection.external;
    const { username: user, password } = credentials;
    const client = new Client({ host, port, user, password, database: connection.database });
    await client.connect();
    expect((await client.query('SELECT 1 AS one')).rows).toEqual([{ one: 1 }]);
    await client.end();

    const rotated = await call('POST', '/databases/orders/operations', {
      type: 'rotate-credentials',
    });
    expect(await done(rotated.body.operation.id)).toMatchObject({ status: 'done' });
    const { body: changed } = await call('GET', '/databases/orders/credentials');
    expect(changed.password).not.toBe(password);

    const paths = ['', '/orders', '/orders/connection', '/orders/operations', '/orders/events'];
    const responses = await Promise.all(paths.map((path) => call('GET', `/databases${path}`)));
    const audit = await call('GET', '/audit');
    const outputs = [
      ...responses.map(({ text }) => text),
      audit.text,
      ...pods.map((pod) => pod.output()),
    ];
    const haystack = [...outputs, await everyRow(database.url)].join('\n');
    expect(haystack).toContain('database.credentials');
    for (const secret of [password, changed.password]) expect(haystack).not.toContain(secret);
    const foreign = await call('GET', '/databases/orders/credentials', undefined, 'bob');
    expect(foreign.status).toBe(404);
  });

  it('apply all differences of a PUT', async () => {
    const put = (fields: object) =>
      call('PUT', '/databases/stock?wait=ended&timeoutSeconds=120', {
        engine: 'postgres',
        ...fields,
      });
    expect((await put({ version: '16' })).status).toBe(202);
    const compared = { replicas: 3, cpu: '1', memory: '2Gi', storage: '20Gi' };
    const others = { config: { max_connections: '200' }, backupSchedule: '0 3 * * *' };
    const expected = { ...compared, ...others, version: '17' };
    const { body } = await put(expected);
    const statuses = body.operations.map(({ status }: { status: string }) => status);
    expect(statuses).toEqual(Array.from({ length: 6 }, () => 'done'));
    const driver = getDriver('postgres', 'kubedb');
    const key = { namespace: cluster.namespace, name: body.database.resourceName };
    const resource = await kube.get(driver.resource, key);
    expect(driver.read(resource).spec).toEqual({
      ...compared,
      version: '17.2',
      halted: false,
      synchronous: false,
      readOnlyLogin: false,
    });
    expect(JSON.stringify(resource)).toMatch(/max_connections\W+200/);
    const backups = await kube.get(kubeStashKinds.configurations, key);
    expect(JSON.stringify(backups)).toContain(others.backupSchedule);
    expect(await put(expected)).toMatchObject({ status: 200, body: { operations: [] } });
  });

  it('show the time of the last backup', async () => {
    await call('POST', '/databases/stock/operations?wait=ended', { type: 'backup' });
    await eventually(async () => {
      // The schedule's first backup may finish later.
      const [backup] = (await call('GET', '/databases/stock/backups')).body.items;
      expect((await call('GET', '/databases/stock')).body.lastBackupAt).toBe(backup.createdAt);
    });
  });

  it("reject a deployment that reads another user's password", async () => {
    const { body } = await call('GET', '/databases/orders/connection');
    const secretKeyRef = { name: body.secret.name, key: body.secret.passwordKey };
    const spy = { identifier: 'spy', image: 'nginx:1.27', env: [{ name: 'P', secretKeyRef }] };
    const rejected = await call('POST', '/deployments/requests/create', spy, 'bob');
    expect(rejected).toMatchObject({
      status: 422,
      body: { code: 'policy-violation', errors: [{ field: 'env[0].secretKeyRef.name' }] },
    });
    const own = { ...spy, identifier: 'shop' };
    expect((await call('POST', '/deployments/requests/create', own)).status).toBe(202);
  });

  it('repair a direct edit once, even if the leader is killed or paused', async () => {
    await createDatabase('ledger');
    const drift = async () => {
      const { body } = await call('GET', '/databases/ledger');
      const name = body.resourceName;
      const patch = [{ op: 'add', path: '/spec/replicas', value: 3 }] as const;
      const key = { namespace: cluster.namespace, name };
      const { resource } = getDriver('postgres', 'kubedb');
      await kube.jsonPatch(resource, key, patch, { fieldManager: 'other-tool' });
    };
    const repairs = async () => {
      const { body } = await call('GET', '/databases/ledger/operations');
      return body.items.filter(({ origin }: { origin: string }) => origin === 'drift');
    };
    await drift();
    await eventually(
      async () => expect(await repairs()).toMatchObject([{ status: 'done' }]),
      longWait,
    );
    expect((await call('GET', '/databases/ledger/drift')).body).toEqual({ items: [] });

    // After a pause of the machine, there is briefly no leader.
    const leader = await eventually(() => {
      const [found] = leaders();
      if (found === undefined) throw new Error('there is no leader');
      return found;
    }, longWait);
    leader.signal('SIGSTOP');
    killed.add(leader);
    await eventually(() => expect(leaders()).toHaveLength(1), longWait);
    leader.signal('SIGCONT');
    killed.delete(leader);
    // The paused leader notices that its term has ended, and changes nothing before that.
    await eventually(() => expect(leaders()).toHaveLength(1), longWait);
    expect(await repairs()).toHaveLength(1);
    // Its last counts would keep alerts firing.
    await eventually(async () => {
      const text = await (await fetch(`${await leader.url()}/metrics`)).text();
      const leads = /^windlass_reconciler_leads\S* 1$/m.test(text);
      expect(text.includes('windlass_database_differences{')).toBe(leads);
    }, longWait);
  });
});

/** All rows of the database, as text. */
async function everyRow(url: string): Promise<string> {
  const client = new Client({ connectionString: url });
  await client.connect();
  try {
    const { rows: tables } = await client.query<{ name: string }>(
      `SELECT quote_ident(tablename) AS name FROM pg_tables WHERE schemaname = 'public'`,
    );
    const texts: string[] = [];
    for (const { name } of tables) {
      const { rows } = await client.query<{ text: string }>(
        `SELECT t::text AS text FROM ${name} t`,
      );
      texts.push(...rows.map(({ text }) => text));
    }
    return texts.join('\n');
  } finally {
    await client.end();
  }
}

/** Writes each block that follows "Save this as `NAME`" into the folder where the examples run. */
function saveExampleFiles(document: string): void {
  const text = readFileSync(new URL(`../../../${document}`, import.meta.url), 'utf8');
  const files = text.matchAll(/Save this as `([^`]+)`.*?^```\w+\n(.*?)^```$/gms);
  for (const [, name = '', content = ''] of files) writeFileSync(join(folder.path, name), content);
}
