/** Graphs from a real kubelet and Prometheus. The tests build on each other. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { installApplicationTeam } from './application-team.test-support.ts';
import { images } from './settings.ts';
import { createSmallVolumes, type SmallVolumes } from './small-volumes.ts';
import { connectAccount, createAccountToken, type Windlass } from './windlass.ts';

const namespace = 'graphs';
const mebibyte = 2 ** 20;
const slowly = { timeout: 240_000, interval: 8_000 };
/** Kubernetes cuts the hash in the names of its pods. */
const longName = 'web-admin-with-a-name-that-is-too-long-for-its-own-pods';
const idle = { image: images.node, command: ['sleep', 'infinity'] };
const hungry = {
  command: [
    'node',
    '-e',
    'const b = Buffer.alloc(100 << 20, 1); setInterval(() => b.fill(2), 999)',
  ],
};

type Point = Record<'used' | 'request' | 'limit', number | null>;
type Graphs = {
  readonly graphs: readonly { metric: string; container: string; points: Point[] }[];
  readonly markers: readonly { label: string }[];
};

let ada: Windlass;
let volumes: SmallVolumes | undefined;

installApplicationTeam(namespace);

beforeAll(async () => {
  ada = await connectAccount('ada');
  // The kubelet reports no usage for hostPath volumes, which the default storage class may provide.
  volumes = await createSmallVolumes(namespace, { count: 1, sizeMi: 1_024 });
  const size = ['--cpu=100m', '--memory=384Mi', '--storage=1Gi', `--storage-class=${namespace}`];
  await Promise.all([
    ada.succeed('db', 'create', `orders.${namespace}`, '--engine=postgres', ...size),
    deploy('web', '64Mi', { containers: [{ name: 'proxy', ...idle }] }),
    deploy('web-admin', '256Mi', hungry),
    deploy(longName, '64Mi'),
  ]);
});

afterAll(async () => {
  await Promise.all([
    ada.run('db', 'delete', `orders.${namespace}`, '--delete-data', '--yes'),
    ...['web', 'web-admin', longName].map((name) =>
      ada.run('delete', `${name}.${namespace}`, '--yes'),
    ),
  ]);
  await volumes?.remove();
});

it('shows the containers of web without those of web-admin', async () => {
  await expect.poll(() => readPeak('web-admin', 'memory'), slowly).toBeGreaterThan(100 * mebibyte);
  await expect.poll(() => readPeak('web-admin', 'cpu'), slowly).toBeGreaterThan(0);
  await expect.poll(() => readPeak('web', 'memory', 'proxy'), slowly).toBeGreaterThan(0);
  await expect.poll(() => readPeak('web', 'memory'), slowly).toBeGreaterThan(0);
  expect(await readPeak('web', 'memory')).toBeLessThan(64 * mebibyte);
});

it('finds pods whose names are truncated', async () => {
  await expect.poll(() => readPeak(longName, 'memory'), slowly).toBeGreaterThan(0);
});

it('shows the CPU, memory and disk of a database', async () => {
  const readNewest = async () => {
    const { graphs } = await readGraphs('databases/orders');
    return graphs.map(({ points }) => points.findLast(({ used }) => used !== null));
  };
  await expect
    .poll(readNewest, slowly)
    .toMatchObject([
      { request: 100, limit: null },
      { limit: 384 * mebibyte },
      { limit: 1_024 * mebibyte },
    ]);
});

it('marks a revision, and moves the limit with it', async () => {
  await deploy('web-admin', '320Mi', hungry);
  const result = await readGraphs('deployments/web-admin');
  expect(result.markers).toHaveLength(2);
  const limits = findPoints(result, 'memory', 'web-admin').flatMap(({ limit }) => limit ?? []);
  expect([...new Set(limits)]).toEqual([256 * mebibyte, 320 * mebibyte]);
});

it('shows nothing of a predecessor with the same name', async () => {
  await ada.succeed('delete', `web-admin.${namespace}`, '--yes');
  await deploy('web-admin', '64Mi');
  await expect.poll(() => readPeak('web-admin', 'memory'), slowly).toBeGreaterThan(0);
  expect(await readPeak('web-admin', 'memory')).toBeLessThan(64 * mebibyte);
  expect((await readGraphs('deployments/web-admin')).markers).toHaveLength(1);
});

async function deploy(deployment: string, memory: string, fields: object = {}): Promise<void> {
  const resources = { requests: { cpu: '10m', memory: '32Mi' }, limits: { cpu: '200m', memory } };
  const spec = { ...idle, resources, terminationGracePeriodSeconds: 1, ...fields };
  await ada.pipe(JSON.stringify({ deployment, namespace, ...spec }), 'apply', '-f', '-');
}

async function readGraphs(path: string): Promise<Graphs> {
  const headers = { authorization: `Bearer ${await createAccountToken('ada')}` };
  const url = `${ada.url}/api/v1/${path}.${namespace}/graphs?range=week`;
  const response = await fetch(url, { headers });
  expect(response.status).toBe(200);
  return JSON.parse(await response.text());
}

function findPoints({ graphs }: Graphs, metric: string, container: string): readonly Point[] {
  return (
    graphs.find((each) => each.metric === metric && each.container === container)?.points ?? []
  );
}

/** Zero without data. */
async function readPeak(name: string, metric: string, container = name): Promise<number> {
  const points = findPoints(await readGraphs(`deployments/${name}`), metric, container);
  return Math.max(0, ...points.map(({ used }) => used ?? 0));
}
