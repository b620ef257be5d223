/** A deployer runs previews of the shop behind Traefik. The tests build on each other. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { succeed, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { readTraefikAddress } from './add-ons.ts';
import { installApplicationTeam, shopImage } from './application-team.test-support.ts';
import { kubectl } from './cluster.ts';
import { root } from './settings.ts';
import { connectAccount, createAccountToken, type Windlass } from './windlass.ts';

type Preview = Readonly<
  Record<'id' | 'name' | 'namespace' | 'state' | 'url' | 'expiresAt', string>
>;

const pool = 'shop-preview';
const slowly = { timeout: 420_000, interval: 5_000 };
const hourMs = 3_600_000;
/** Traefik's response for a host without an Ingress. */
const noRoute = '404 page not found\n';

const folder = temporaryFolder();
const file = join(folder.path, 'shop.yaml');
let deployer: Windlass;
let traefik: string;
let first: Preview;
let second: Preview;
let successor: Preview;

installApplicationTeam(pool, { previews: { count: 2 } });

beforeAll(async () => {
  cpSync(join(root, 'examples/shop'), folder.path, { recursive: true });
  writeFileSync(file, readFileSync(file, 'utf8').replace(/image: .*/, `image: ${shopImage}`));
  [deployer, traefik] = await Promise.all([connectAccount('linus'), readTraefikAddress()]);
  for (const namespace of [`${pool}-1`, `${pool}-2`]) {
    await kubectl('-n', namespace, 'create', 'secret', 'generic', 'from-admin');
  }
});

afterAll(() => folder.remove());

/** The shop's API key is the name of the preview. */
async function up(name: string, path = file): Promise<Preview> {
  const args = ['preview', 'up', name, '-f', path, '--secret=shop=-', '--output=json'];
  return JSON.parse(await deployer.pipe(`API_KEY=${name}`, ...args));
}

async function listPreviews(): Promise<readonly Preview[]> {
  return JSON.parse(await deployer.succeed('get', 'previews', '--output=json')).items;
}

/** Traefik serves its default certificate. */
function request({ url }: Preview, path = '/', ...options: readonly string[]): Promise<string> {
  const route = ['--insecure', '--noproxy', '*', '--connect-to', `::${traefik}:`];
  return succeed('curl', ['--silent', ...route, ...options, new URL(path, url).href]);
}

function placeOrder(preview: Preview, key = preview.name): Promise<string> {
  return request(preview, '/orders', '-X', 'POST', '-H', `Authorization: Bearer ${key}`);
}

async function expectOrders(preview: Preview, count: number): Promise<void> {
  await expect
    .poll(() => request(preview), slowly)
    .toContain(`: ${count} orders, ${count} shipped`);
}

async function expectCleanedUp(preview: Preview): Promise<void> {
  const { namespace } = preview;
  const free = expect.objectContaining({ namespace, state: 'free' });
  await expect.poll(listPreviews, slowly).toContainEqual(free);
  const kinds = 'all,ingresses,pvc,pdb,clusters.postgresql.cnpg.io,configmaps,secrets';
  const left = await kubectl('-n', namespace, 'get', kinds, '--output=name');
  expect(left.trim().split('\n')).toEqual(['configmap/kube-root-ca.crt', 'secret/from-admin']);
  await expect.poll(() => request(preview), slowly).toBe(noRoute);
}

it('serves two previews at their own URLs, each with its own data and secret', async () => {
  await expect.poll(listPreviews, slowly).toMatchObject([{ state: 'free' }, { state: 'free' }]);
  [first, second] = await Promise.all([up('pr-1'), up('pr-2')]);
  expect(first.url).toBe(`https://pr-1.${pool}.example.com/`);
  await Promise.all([expectOrders(first, 0), expectOrders(second, 0)]);
  for (const preview of [first, second, second]) await placeOrder(preview);
  expect(await placeOrder(second, first.name)).toContain('Wrong API key');
  await Promise.all([expectOrders(first, 1), expectOrders(second, 2)]);
  const output = await deployer.succeed(
    'run',
    'worker',
    '--preview=pr-2',
    '--',
    'sh',
    '-c',
    'echo key=$API_KEY',
  );
  expect(output).toContain('key=pr-2');
});

it('suspends cron jobs, and keeps the URL and the data when a deployment is renamed', async () => {
  const read = (kind: string, path: string) =>
    kubectl('-n', second.namespace, 'get', kind, `--output=jsonpath={.items[*]${path}}`);
  expect(await read('cronjobs', '.spec.suspend')).toBe('true');
  const renamed = join(folder.path, 'renamed.yaml');
  writeFileSync(renamed, readFileSync(file, 'utf8').replace('deployment: web', 'deployment: site'));
  await up(second.name, renamed);
  expect(await read('deployments', '.metadata.name')).toBe('site worker');
  await expectOrders(second, 2);
});

it('evicts nothing from a full pool', async () => {
  const message = await up('pr-3').catch(String);
  expect(message).toContain('pr-1 expires');
  expect(message).toContain('pr-2 expires');
  expect(await listPreviews()).toMatchObject([{ state: 'open' }, { state: 'open' }]);
});

it('closes one preview while the workers are replaced, and leaves the other alone', async () => {
  await deployer.succeed('preview', 'down', first.name);
  const workers = '--selector=app.kubernetes.io/name=windlass-worker';
  const deletion = await kubectl('-n', 'windlass', 'delete', 'pods', workers, '--grace-period=1');
  expect(deletion).toContain('deleted');
  await expectCleanedUp(first);
  await expectOrders(second, 2);
});

it('gives the successor in that namespace an empty database', async () => {
  successor = await up('pr-3');
  expect(successor.namespace).toBe(first.namespace);
  await expectOrders(successor, 0);
  expect(await placeOrder(successor, first.name)).toContain('Wrong API key');
  expect(await placeOrder(successor)).toContain('Order 1 placed');
  expect(await deployer.run('restart', 'web', '--preview', first.name)).toMatchObject({
    exitCode: 3,
  });
});

it('lets the other preview expire', async () => {
  const setHours = async (hours: number) => {
    const annotation = `windlass.dev/preview-hours=${hours}`;
    await kubectl('annotate', 'namespace', second.namespace, '--overwrite', annotation);
  };
  // The chart's minimum is an hour. The next renewal uses this lifetime instead.
  await setHours(0.02);
  onTestFinished(() => setHours(72));
  const renew = async () => Date.parse((await up(second.name)).expiresAt);
  await expect.poll(renew, slowly).toBeLessThan(Date.now() + hourMs);
  await expectCleanedUp(second);
  await expectOrders(successor, 1);
});

it('ends commands, followed logs and event streams with their preview', async () => {
  const owner = await connectAccount('ada');
  const inPreview = `--preview=${successor.name}`;
  const command = owner.run('exec', 'worker', inPreview, '--', 'sh', '-c', '>/tmp/open; sleep 900');
  const log = deployer.run('logs', 'worker', inPreview, '--follow');
  const authorization = `Bearer ${await createAccountToken('linus')}`;
  const headers = { authorization, 'x-preview-id': successor.id };
  const openEvents = () => fetch(`${deployer.url}/api/v1/events`, { headers });
  const events = await openEvents();
  expect(events.status).toBe(200);
  const inWorker = ['-n', successor.namespace, 'exec', 'deployment/worker', '--'];
  await expect.poll(() => kubectl(...inWorker, 'ls', '/tmp'), slowly).toContain('open');
  const readTrail = () => deployer.succeed('get', 'audit', 'worker', inPreview);
  await expect.poll(readTrail, slowly).toContain('deployment.logs');

  await deployer.succeed('preview', 'down', successor.name);
  // The pod may be gone before the API's next check of the preview.
  const cause = /preview is not open|was replaced or deleted/;
  expect((await command).stderr).toMatch(cause);
  expect((await log).stderr).toMatch(cause);
  await events.text();
  expect(await (await openEvents()).json()).toMatchObject({ code: 'preview-closed' });
});
