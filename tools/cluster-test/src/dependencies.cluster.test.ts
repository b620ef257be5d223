/** The shop's database is halted, and then broken by a resize. The tests build on each other. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { installApplicationTeam, shopImage } from './application-team.test-support.ts';
import { kubectl } from './cluster.ts';
import { query } from './database-objects.ts';
import { root } from './settings.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const namespace = 'dependencies';
const inNamespace = ['-n', namespace];
const slowly = { timeout: 300_000, interval: 8_000 };

let ada: Windlass;

installApplicationTeam(namespace);

/** examples/shop/shop.yaml, with fewer and smaller pods. */
function readShop(): string {
  const folder = join(root, 'examples/shop');
  return readFileSync(join(folder, 'shop.yaml'), 'utf8')
    .replace(/image: .*/, `image: ${shopImage}`)
    .replace(
      'from: ./shop.toml',
      `content: ${JSON.stringify(readFileSync(join(folder, 'shop.toml'), 'utf8'))}`,
    )
    .replace('cpu: 250m', 'cpu: 20m')
    .replace('engine: postgres', '$&\n    cpu: 200m\n    memory: 256Mi\n    storage: 1Gi')
    .replaceAll(/^ +(?:autoscale|ingress): .*\n/gm, '');
}

/** Without the database, which the file would otherwise restore. */
const readDeployments = () => readShop().replace(/ {2}- database:.*?(?= {2}- deployment)/s, '');

const apply = (file: string, ...args: readonly string[]) =>
  ada.pipe(file, 'apply', '-f', '-', ...args, ...inNamespace);
/** On a busy node, the API can miss its deadline. */
const why = (name: string) =>
  eventually(() => ada.succeed('why', name, ...inNamespace), { deadlineMs: 60_000 });
const readStatus = async () => (await ada.run('status', ...inNamespace)).stdout;

beforeAll(async () => {
  ada = await connectAccount('ada');
  await ada.pipe('sesame', 'secret', 'set', 'shop', 'API_KEY', ...inNamespace);
  await apply(readShop());
});

afterAll(() => ada.pipe(readShop(), 'delete', '-f', '-', '--delete-data', '--yes', ...inNamespace));

// Without the wait, this only fails where NetworkPolicies are enforced late, as by kube-router.
it('lets a release connect at its first attempt', async () => {
  const connect =
    'new (require("pg").Client)(process.env.URL).connect().then(() => process.exit())';
  const applyVersion = (version: number) => {
    const env = [{ name: 'URL', database: { name: 'orders', key: 'url' } }];
    const release = { command: ['node', '-e', connect, String(version)] };
    const fields = { image: shopImage, command: ['sleep', 'infinity'], env, release };
    return apply(JSON.stringify({ deployment: 'forge', replicas: 0, ...fields }));
  };
  for (const version of [1, 2, 3, 4]) await applyVersion(version);
  const runs = await ada.succeed('get', 'runs', 'forge', ...inNamespace);
  expect(runs).toContain('succeeded');
  expect(runs).not.toContain('failed');
  await ada.succeed('delete', 'forge', '--yes', ...inNamespace);
});

it("mentions the waits for a table's lock, until it is released", async () => {
  const orders = `orders.${namespace}`;
  // One session holds the lock, and the other waits for it.
  const hold = () => query(orders, 'LOCK TABLE reports; SELECT pg_sleep(600)').catch(String);
  const sessions = [hold(), hold()];
  try {
    await expect
      .poll(() => why('web'), slowly)
      .toMatch(
        /Healthy for.*Its database orders had queries waiting for locks.*why database\/orders/s,
      );
  } finally {
    await query(
      orders,
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'LOCK TABLE%'",
    );
    await Promise.all(sessions);
  }
  await expect.poll(() => why('web'), slowly).not.toContain('waiting for locks');
});

it('reports web within 30 s after a halt has cost it all its ready pods', async () => {
  await expect.poll(() => why('web'), slowly).toContain('Healthy for');
  await ada.succeed('db', 'halt', 'orders', ...inNamespace);
  const readReadyReplicas = () =>
    kubectl(
      ...inNamespace,
      'get',
      'deployment',
      'web',
      '--output=jsonpath={.status.readyReplicas}',
    );
  await expect.poll(readReadyReplicas, { ...slowly, interval: 1_000 }).toBe('');
  await expect
    .poll(readStatus, { timeout: 30_000, interval: 2_000 })
    .toMatch(/!! deployment web\b/);
  expect(await readStatus()).not.toContain('rolling out');
});

it('names the halted database, and who has halted it', async () => {
  await expect
    .poll(() => why('web'), slowly)
    .toMatch(
      /web is failing, and its database orders has been down since ada's halt .+ ago\. A rollback of web is unlikely to help\./,
    );
  // The worker only logs its errors.
  expect(await why('worker')).toMatch(/Healthy for.*Its database orders has been down/s);
  expect(await why('orders')).toMatch(/This affects web \(failing\), worker\n.*db resume orders/s);
});

it('explains a job that has failed during the halt', async () => {
  expect(await ada.run('run', 'worker', '--job=nightly', ...inNamespace)).toMatchObject({
    exitCode: 1,
  });
  await expect
    .poll(readStatus, slowly)
    .toContain('The job nightly failed, and its database orders has been down');
  expect(await why('worker')).toContain('waited in vain for a connection to the database orders');
});

it('keeps the version despite --rollback-on-failure, because the database is at fault', async () => {
  // The change replaces the release, which would fail before the rollout starts.
  const change = 'progressDeadlineSeconds: 30\n    terminationGracePeriodSeconds: 17';
  const file = readDeployments().replace(/release: .*/, change);
  await expect(apply(file, '--rollback-on-failure')).rejects.toThrow(
    /exited with 1.*the pods fail because of a database/s,
  );
  expect(await ada.succeed('export', 'web', ...inNamespace)).toContain('PeriodSeconds: 17');
});

it('says nothing about the database once both have recovered', async () => {
  await ada.succeed('db', 'resume', 'orders', ...inNamespace);
  await expect.poll(() => why('web'), slowly).toContain('Healthy for');
  expect(await why('web')).not.toMatch(/its database/i);
});

it('names the resize that has broken the database', async () => {
  // Within the team's quota, but too large for a node.
  await ada.succeed(
    'db',
    'resize',
    'orders',
    '--cpu=31',
    '--memory=60Gi',
    '--no-wait',
    ...inNamespace,
  );
  await expect
    .poll(() => why('web'), slowly)
    .toContain("web is failing, and its database orders has been down since ada's resize");
});

it('leads from a failed change to the database, and not to a rollback', async () => {
  const file = readDeployments().replace('[bin/migrate]', '[bin/migrate, again]');
  const output = await apply(file).catch(String);
  expect(output).toMatch(
    /and its database orders has been down.*next: windlass why database\/orders/s,
  );
  expect(output).not.toContain('windlass rollback');
});

it('lists web below its database', async () => {
  await expect
    .poll(readStatus, slowly)
    .toMatch(/^!! database orders .*\n(?: .*\n)* +!! deployment web /m);
});
