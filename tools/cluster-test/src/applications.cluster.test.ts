/** Two teams apply applications.yaml to two namespaces each. The tests build on each other. */
import { join } from 'node:path';
import { eventually } from '@windlass/testkit';
import { beforeAll, expect, it } from 'vitest';
import { kubectl } from './cluster.ts';
import { images } from './settings.ts';
import { connectMember, installForTeams } from './teams.test-support.ts';
import type { Windlass } from './windlass.ts';

const namespaces = ['shop-staging', 'shop-prod', 'blog-staging', 'blog-prod'];
const file = `--file=${join(import.meta.dirname, 'applications.yaml')}`;
const values = [
  `--set=POSTGRES_IMAGE=${images.cnpgCatalog}`,
  `--set=BUSYBOX_IMAGE=${images.busybox}`,
];
const staging = ['-n', 'shop-staging'];
let shop: Windlass;
let blog: Windlass;

installForTeams(namespaces);
beforeAll(async () => {
  [shop, blog] = await Promise.all([connectMember('shop-prod'), connectMember('blog-prod')]);
});

it('runs the same file in each namespace, with its own database, secret and Service', async () => {
  await Promise.all(
    namespaces.map(async (namespace) => {
      const member = namespace.startsWith('shop') ? shop : blog;
      await member.pipe(`key-of-${namespace}`, 'secret', 'set', 'keys', 'API_KEY', '-n', namespace);
      const output = await member.succeed('apply', file, ...values, '-n', namespace);
      expect(output).toContain(`deployment web in ${namespace} created`);
    }),
  );
  for (const namespace of namespaces) await expectOwnParts(namespace);
});

it('changes nothing when the file is applied again', async () => {
  const before = await listPods('shop-staging');
  const output = await shop.succeed('apply', file, ...values, ...staging);
  expect(output.match(/ in shop-staging unchanged/g)).toHaveLength(3);
  expect(await listPods('shop-staging')).toBe(before);
});

it("shows no team the other's names", async () => {
  for (const args of [['get', 'deployments'], ['get', 'databases'], ['status']]) {
    const { stdout } = await blog.run(...args);
    expect(stdout).toContain('blog-prod');
    expect(stdout).not.toContain('shop');
  }
  for (const command of ['logs web', 'restart web', 'db restart orders', 'secret list']) {
    const denied = await blog.run(...command.split(' '), '-n', 'shop-prod');
    const missing = await blog.run(...command.split(' '), '-n', 'nowhere');
    expect(denied.exitCode).not.toBe(0);
    expect(denied.stderr.replaceAll('shop-prod', 'nowhere')).toBe(missing.stderr);
  }
});

it('restarts the users of a changed secret, which then have the new value', async () => {
  const others = await listOtherPods();
  const output = await shop.pipe('key-of-today', 'secret', 'set', 'keys', 'API_KEY', ...staging);
  expect(output).toContain('deployment web in shop-staging restarted');
  await eventually(async () => expect(await fetchWeb('shop-staging')).toBe('key-of-today'));
  expect(await listOtherPods()).toEqual(others);
});

it('reconnects with the new password after a rotation, and records no value', async () => {
  const others = await listOtherPods();
  const oldUrl = await exec('shop-staging', 'web', 'echo $DATABASE_URL');
  await shop.succeed('db', 'rotate-credentials', 'orders', ...staging);
  await expect(exec('shop-staging', 'web', `psql '${oldUrl}' -c ''`)).rejects.toThrow(
    'password authentication failed',
  );
  // The command doesn't wait for the restart.
  await eventually(() => exec('shop-staging', 'web', `psql "$DATABASE_URL" -c ''`));
  expect(await listOtherPods()).toEqual(others);

  const newUrl = await exec('shop-staging', 'web', 'echo $DATABASE_URL');
  const dump = ['exec', 'postgres-0', '--', 'pg_dump', '-U', 'windlass', 'windlass'];
  const records =
    (await kubectl('-n', 'dep-manager', ...dump)) +
    (await kubectl('-n', 'windlass', 'logs', 'deployment/windlass', '--all-pods'));
  const secrets = ['key-of-', btoa('key-of'), new URL(oldUrl).password, new URL(newUrl).password];
  expect(['API_KEY', ...secrets].filter((text) => records.includes(text))).toEqual(['API_KEY']);
});

it('deletes what the file describes, in one namespace only', async () => {
  // CloudNativePG can't keep the data of a deleted database, so the database stays.
  await shop.succeed('delete', file, '--yes', ...staging);
  expect(await listPods('shop-staging')).toContain('pod/orders-');

  await shop.succeed('delete', file, '--delete-data', '--yes', ...staging);
  await shop.succeed('secret', 'delete', 'keys', '--yes', ...staging);
  const kinds = 'deployments,pods,services,secrets,pvc,clusters.postgresql.cnpg.io';
  await eventually(async () => expect(await kubectl(...staging, 'get', kinds, '-oname')).toBe(''));
  await expectOwnParts('shop-prod');
  await expectOwnParts('blog-staging');
});

async function expectOwnParts(namespace: string): Promise<void> {
  const primary = ['get', 'pods', '--selector=cnpg.io/instanceRole=primary'];
  const address = await kubectl('-n', namespace, ...primary, '-ojsonpath={.items[0].status.podIP}');
  const query = `psql "$DATABASE_URL" -Atc 'SELECT inet_server_addr()'`;
  expect(await exec(namespace, 'web', query)).toBe(address);
  // kube-proxy learns of a ready pod a moment later than Windlass.
  expect(await eventually(() => fetchWeb(namespace))).toBe(`key-of-${namespace}`);
}

async function exec(namespace: string, deployment: string, script: string): Promise<string> {
  const args = ['exec', `deployment/${deployment}`, '-c', deployment, '--', 'sh', '-c', script];
  return (await kubectl('-n', namespace, ...args)).trim();
}

function fetchWeb(namespace: string): Promise<string> {
  return exec(namespace, 'worker', 'wget -qO- http://web:8080');
}

function listPods(namespace: string): Promise<string> {
  return kubectl('-n', namespace, 'get', 'pods', '--output=name');
}

/** The pods that a change of `web` in shop-staging must leave alone. */
async function listOtherPods(): Promise<readonly string[]> {
  const [own = '', ...others] = await Promise.all(namespaces.map(listPods));
  return [...own.split('\n').filter((pod) => !pod.startsWith('pod/web-')), ...others];
}
