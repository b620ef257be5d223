/** Takes examples/shop through its guide, with CloudNativePG. The tests build on each other. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Pod } from '@windlass/kube-model';
import { eventually, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { apply, kubectl } from './cluster.ts';
import { buildImage, cleanUp, podman, pullBase } from './podman.ts';
import { images, root, settings } from './settings.ts';
import { connectMember, installForTeams } from './teams.test-support.ts';
import type { Windlass } from './windlass.ts';

const namespace = 'shop-staging';
const staging = ['-n', namespace];
const repository = `${settings.registry}/shop`;
/** Each version adds a migration. That of 1.1 is slow, so that early pods would be noticed. */
const migrations = {
  '1.0': null,
  '1.1': ['003-notes.sql', 'SELECT pg_sleep(8); ALTER TABLE orders ADD note text;'],
  '1.2': ['004-typo.sql', 'ALTER TABLE ordres ADD total numeric;'],
} as const;
const folder = temporaryFolder();
let shop: Windlass;

installForTeams(
  [namespace],
  '--set=settings.INGRESS_CLASS=nginx,settings.CERTIFICATE_ISSUER=acme,settings.IGNORE_MISSING_METRICS=true',
);
beforeAll(async () => {
  cpSync(join(root, 'examples/shop'), folder.path, { recursive: true });
  edit('shop.yaml', 'ghcr.io/acme/shop', repository);
  await kubectl('annotate', 'namespace', namespace, 'windlass.dev/hosts=*.shop.example.com');
  await pushImages();
  shop = await connectMember(namespace);
});
afterAll(() => folder.remove());

it('deploys the file: a database, its schema, a web server and a worker', async () => {
  await shop.pipe('sesame', 'secret', 'set', 'shop', 'API_KEY', ...staging);
  const { exitCode, stdout, stderr } = await deploy('1.0');
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  expect(stdout + stderr).toContain('Applying 001-orders.sql');

  const order = "{method: 'POST', headers: {authorization: 'Bearer sesame'}}";
  expect(await eventually(() => fetchWeb('/orders', order))).toBe('Order 1 placed');
  await eventually(async () => expect(await fetchWeb()).toContain('1 orders, 1 shipped'));
});

it('has an autoscaler, and an Ingress with a certificate', async () => {
  expect((await get('hpa/web')).spec).toMatchObject({ minReplicas: 2, maxReplicas: 10 });
  expect((await get('deployment/web')).status.readyReplicas).toBe(2);
  expect(await get('ingress/web')).toMatchObject({
    metadata: { annotations: { 'cert-manager.io/cluster-issuer': 'acme' } },
    spec: { ingressClassName: 'nginx', tls: [{ hosts: ['staging.shop.example.com'] }] },
  });
});

it('changes nothing when the file is applied again', async () => {
  const before = await listNames('pods,jobs,configmaps');
  expect((await deploy('1.0')).stdout.match(/ unchanged/g)).toHaveLength(3);
  expect(await listNames('pods,jobs,configmaps')).toBe(before);
});

it('runs a migration once, before the new version starts', async () => {
  edit('shop.toml', 'The Windlass shop', 'The new shop');
  const { exitCode, stdout, stderr } = await deploy('1.1');
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  expect((stdout + stderr).match(/Applying .*/g)).toEqual(['Applying 003-notes.sql']);

  const pods = Object.groupBy(await listPods('1.1'), (pod) => (isRelease(pod) ? 'release' : 'app'));
  expect(pods.release).toHaveLength(1);
  expect(pods.app).toHaveLength(3);
  const end = pods.release?.[0]?.status?.containerStatuses?.[0]?.state?.terminated?.finishedAt;
  for (const { metadata } of pods.app ?? [])
    expect(Date.parse(metadata.creationTimestamp ?? '')).toBeGreaterThanOrEqual(
      Date.parse(end ?? ''),
    );
  await eventually(async () => expect(await fetchWeb()).toContain('The new shop'));
});

it('keeps the old version serving after a failed migration, and shows its log', async () => {
  const before = await listNames('replicasets');
  const { exitCode, stdout, stderr } = await deploy('1.2', '--rollback-on-failure');
  expect(exitCode).toBe(1);
  const line = '004-typo.sql failed: relation "ordres" does not exist';
  expect(stdout + stderr).toContain(line);

  expect((await listPods('1.2')).map(isRelease)).toEqual([true]);
  expect(await listNames('replicasets')).toBe(before);
  expect(await fetchWeb()).toContain('The new shop');
  const dump = ['exec', 'postgres-0', '--', 'pg_dump', '-U', 'windlass', 'windlass'];
  expect(await kubectl('-n', 'dep-manager', ...dump)).not.toContain('ordres');
});

it('restores the config file in a rollback, and names the migrations that stay', async () => {
  const jobs = await listNames('jobs');
  const { exitCode, stderr } = await shop.run('rollback', 'web', '1', '--yes', ...staging);
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  expect(stderr).toMatch(/Revision 3 may have changed the database orders: .* code 1/);
  expect(stderr).toMatch(/Revision 2 may have changed .*schema version 2 -> 3/);

  await eventually(async () => expect(await fetchWeb()).toContain('The Windlass shop'));
  expect(await listNames('jobs')).toBe(jobs);
  expect(await query('SELECT count(note) FROM orders')).toBe('0');
});

it('runs the nightly job on request, and on its schedule', async () => {
  expect(await shop.succeed('run', 'worker', '--job', 'nightly', ...staging)).toContain('Report 1');

  edit('shop.yaml', '0 3 * * *', '* * * * *');
  expect(await deploy('1.1')).toMatchObject({ exitCode: 0 });
  await eventually(
    async () => expect(await query('SELECT orders FROM reports WHERE id = 2')).toBe('1'),
    {
      deadlineMs: 120_000,
    },
  );
  await eventually(
    async () =>
      expect(await shop.succeed('get', 'jobs', ...staging)).toMatch(/nightly.*succeeded/i),
    { deadlineMs: 120_000 },
  );
});

it('returns the log and the exit code of a command', async () => {
  const failed = await shop.run('run', 'web', ...staging, '--', 'sh', '-c', 'echo one; exit 42');
  expect(failed).toMatchObject({ exitCode: 42, stdout: 'one\n' });
  const file = await shop.succeed('run', 'web', ...staging, '--', 'cat', '/etc/shop.toml');
  expect(file).toBe(readFileSync(join(folder.path, 'shop.toml'), 'utf8'));
  const missing = await shop.run('run', 'web', ...staging, '--entrypoint=bin/missing');
  expect(missing.exitCode).not.toBe(0);
  expect(missing.stderr).toContain('bin/missing');
});

it('fails a command that exits with 0 when it times out', async () => {
  const command = ['sh', '-c', 'trap "echo bye; exit 0" TERM; sleep 600 & wait'];
  const result = await shop.run('run', 'web', '--timeout=10s', ...staging, '--', ...command);
  expect(result).toMatchObject({ exitCode: 125, stdout: 'bye\n' });
  expect(result.stderr).toContain('timed out after 10 s');
});

/** Has a sidecar, and a label that the pods of its Jobs keep. */
const pair = {
  deployment: 'pair',
  image: images.busybox,
  command: ['httpd', '-f', '-p', '8080'],
  labels: { tier: 'pair' },
  terminationGracePeriodSeconds: 1,
  containers: [{ name: 'proxy', image: images.busybox, command: ['sleep', '3600'] }],
  service: { ports: [{ port: 8080 }] },
};

it('ends the sidecars of a release with its command', async () => {
  const created = await shop.apply({ ...pair, release: { command: ['true'] } }, ...staging);
  expect(created).toMatchObject({ exitCode: 0 });
  await eventually(async () => {
    const { items } = await get('pods', '--selector=tier=pair,windlass.dev/job-type=release');
    expect(items).toMatchObject([{ status: { phase: 'Succeeded' } }]);
  });
});

it('sends no traffic to a job, and keeps its log after a timeout', async () => {
  await apply({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'tier', namespace },
    spec: { selector: pair.labels, ports: [{ port: 8080 }] },
  });
  const command = ['sh', '-c', 'echo serving; httpd -f -p 8080'];
  const applied = shop.apply({ ...pair, release: { command, timeoutSeconds: 20 } }, ...staging);
  await eventually(async () => {
    const { items } = await get('pods', '--selector=tier=pair');
    const isUp = ({ status }: Pod) => status?.containerStatuses?.[0]?.ready;
    expect(items.filter(isRelease).filter(isUp)).toHaveLength(1);
    // In the order of the Services' names: `pair`, `tier`.
    const slices = await get(
      'endpointslices',
      '--selector=kubernetes.io/service-name in (pair,tier)',
    );
    expect(slices.items.map(listReadiness)).toEqual([[true], [false, true]]);
  });

  const { exitCode, stdout, stderr } = await applied;
  expect(exitCode).toBe(1);
  expect(stdout + stderr).toMatch(/serving.*timed out after 20 s/s);
});

it('leaves nothing after a deletion', async () => {
  await kubectl(...staging, 'delete', 'service/tier');
  await shop.succeed('delete', 'pair', '--yes', ...staging);
  const file = join(folder.path, 'shop.yaml');
  await shop.succeed('delete', '-f', file, '--delete-data', '--yes', ...staging);
  await eventually(
    async () =>
      expect(await listNames('all,configmaps,ingresses')).toBe('configmap/kube-root-ca.crt\n'),
    { deadlineMs: 120_000 },
  );
});

async function pushImages(): Promise<void> {
  await pullBase();
  for (const [tag, migration] of Object.entries(migrations)) {
    if (migration) writeFileSync(join(folder.path, 'migrations', migration[0]), migration[1]);
    const image = await buildImage(join(folder.path, 'Dockerfile'), folder.path);
    await podman('push', `--tls-verify=${!settings.isPlainHttp}`, image, `${repository}:${tag}`);
  }
  await cleanUp();
}

function edit(file: string, before: string, after: string): void {
  const path = join(folder.path, file);
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(before);
  writeFileSync(path, text.replace(before, after));
}

function deploy(tag: string, ...args: readonly string[]) {
  const values = [`--set=TAG=${tag}`, '--set=HOST=staging.shop.example.com'];
  return shop.run('apply', '-f', join(folder.path, 'shop.yaml'), ...values, ...staging, ...args);
}

async function get(...args: readonly string[]) {
  return JSON.parse(await kubectl(...staging, 'get', ...args, '--output=json'));
}

function listNames(kinds: string): Promise<string> {
  return kubectl(...staging, 'get', kinds, '--output=name');
}

async function listPods(tag: string): Promise<readonly Pod[]> {
  const { items }: { items: Pod[] } = await get('pods');
  return items.filter(({ spec }) => spec?.containers[0]?.image === `${repository}:${tag}`);
}

function isRelease({ metadata }: Pod): boolean {
  return metadata.labels?.['windlass.dev/job-type'] === 'release';
}

function listReadiness(slice: { endpoints: { conditions: { ready: boolean } }[] }): boolean[] {
  return slice.endpoints.map(({ conditions }) => conditions.ready).sort((a, b) => +a - +b);
}

/** @param options of `fetch`, as JavaScript */
async function fetchWeb(path = '/', options = '{}'): Promise<string> {
  const script = `fetch('http://web:8080${path}', ${options}).then((r) => r.text()).then(console.log)`;
  return (
    await kubectl(...staging, 'exec', 'deployment/worker', '--', 'node', '-e', script)
  ).trim();
}

async function query(text: string): Promise<string> {
  const script = `import { database } from './shop.js';
    const { rows } = await database.query({ text: process.argv[1], rowMode: 'array' });
    console.log(rows.join());
    await database.end();`;
  const node = ['node', '--input-type=module', '-e', script, text];
  return (await kubectl(...staging, 'exec', 'deployment/worker', '--', ...node)).trim();
}
