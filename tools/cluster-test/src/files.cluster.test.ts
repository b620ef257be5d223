/**
 * A file is one release. Each test has its own site: a gateway, which the file lists first, and the
 * two back ends that it needs. The site's response names the version of each part.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, it } from 'vitest';
import { kubectl } from './cluster.ts';
import { installSinglePod, installTables } from './install.ts';
import { images } from './settings.ts';
import { connectMember, createTeamNamespace } from './teams.test-support.ts';
import { until } from './until.test-support.ts';
import { keepVisiting, visit } from './visits.ts';

const namespaces = ['first', 'killed', 'repeated', 'migration', 'repair'];
/** Enough for a migration and a crash loop, which counts as a failure after 30 seconds. */
const waitMs = 90_000;
const timeout = `--timeout=${waitMs / 1_000}s`;
/** A server that ignores a failed migration would replace a pod within this time. */
const aftermathMs = 15_000;

beforeAll(async () => {
  await Promise.all([installTables(), ...namespaces.map(createTeamNamespace)]);
  await installSinglePod(`--set=rbac.namespaces={default,${namespaces.join(',')}}`);
});

it.concurrent('installs a gateway that is listed before the back ends that it needs', async () => {
  const windlass = await connectMember('first');
  const { exitCode, stderr } = await windlass.apply(createFile('1'), '-n', 'first', timeout);
  expect(exitCode, `apply printed:\n${stderr}`).toBe(0);
  await expectVersion('first', '1');
});

it.concurrent('finishes the file after apply was killed during a migration', async () => {
  const windlass = await installSite('killed');
  const file = createFile('2', { migration: 'until [ -e /finish ]; do sleep 1; done; sleep 1' });
  const child = windlass.startApply(file, '-n', 'killed');
  const migration = await until(() => findMigration('killed'), waitMs);
  await kill(child);

  await kubectl('-n', 'killed', 'exec', migration, '--', 'touch', '/finish');
  await expectVersion('killed', '2');
});

it.concurrent('rolls the whole file back when a killed apply is repeated', async () => {
  const windlass = await installSite('repeated');
  const file = createFile('2', { catalog: 'exit 1' });
  const args = ['-n', 'repeated', '--rollback-on-failure', timeout];
  const child = windlass.startApply(file, ...args);
  const hasCrashingPod = async () =>
    expect(await listVersions('repeated', 'pods')).toContain('catalog=2');
  await until(hasCrashingPod, waitMs);
  await kill(child);

  // The reset connection may have ended the first forwarded port.
  const nextPipeline = await connectMember('repeated');
  const { exitCode, stderr } = await nextPipeline.apply(file, ...args);
  expect(exitCode, `apply printed:\n${stderr}`).toBeGreaterThan(0);
  await expectVersion('repeated', '1');
});

it.concurrent('keeps the running pods and the site when a migration fails', async () => {
  const windlass = await installSite('migration');
  const before = await listPodNames('migration');
  const stopVisiting = keepVisiting('migration', 'gateway');
  const file = createFile('2', { migration: 'sleep 5; exit 1' });
  const { exitCode, stderr } = await windlass.apply(file, '-n', 'migration', timeout);
  await sleep(aftermathMs);

  expect(await stopVisiting(), `apply printed:\n${stderr}`).toEqual([
    'gateway=1 orders=1 catalog=1',
  ]);
  expect(exitCode, `apply printed:\n${stderr}`).toBeGreaterThan(0);
  expect(await kubectl('-n', 'migration', 'get', 'pods', migrations)).toContain('Error');
  expect(await listPodNames('migration')).toBe(before);
  await expectVersion('migration', '1');
});

it.concurrent('repairs a back end that has made the unchanged gateway unready', async () => {
  const windlass = await installSite('repair');
  // It passes its own probe, so it replaces the pod that works.
  const broken = createFile('1', { catalog: `${serve} /bin` });
  const accepted = await windlass.apply(broken, '-n', 'repair', '--no-wait');
  expect(accepted.exitCode, `apply printed:\n${accepted.stderr}`).toBe(0);
  const isUnready = ['deployment/gateway', '--for=condition=Available=false', timeout];
  await kubectl('-n', 'repair', 'wait', ...isUnready);
  await expect(visit('repair', 'gateway')).rejects.toThrow('ServiceUnavailable');

  const { exitCode, stderr } = await windlass.apply(createFile('1'), '-n', 'repair', timeout);
  expect(exitCode, `apply printed:\n${stderr}`).toBe(0);
  await expectVersion('repair', '1');
});

const serve = 'exec httpd -f -p 8080 -h';
const backEndScript = `mkdir /site; printf %s "$VERSION" > /site/index.html; ${serve} /site`;
/** Its readiness probe gets the same response as a visitor. */
const gatewayScript = `
  async function read(name) {
    const response = await fetch('http://' + name + ':8080', { signal: AbortSignal.timeout(2000) });
    if (!response.ok) throw new Error(name + ' responded with ' + response.status);
    return name + '=' + (await response.text());
  }
  require('node:http').createServer((request, response) => {
    Promise.all([read('orders'), read('catalog')]).then(
      (parts) => response.end(['gateway=' + process.env.VERSION, ...parts].join(' ')),
      (error) => response.writeHead(500).end(error.message),
    );
  }).listen(8080);`;

/** The options are shell scripts: the release command of `orders`, and the command of `catalog`. */
function createFile(version: string, { migration = 'true', catalog = backEndScript } = {}) {
  const createPart = (name: string, image: string, command: readonly string[]) => ({
    deployment: name,
    image,
    command,
    labels: { part: name, version },
    env: [{ name: 'VERSION', value: version }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 },
    service: { ports: [{ port: 8080 }] },
    resources: { requests: { cpu: '20m' } },
    terminationGracePeriodSeconds: 1,
  });
  return {
    items: [
      {
        ...createPart('gateway', images.node, ['node', '-e', gatewayScript]),
        readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
      },
      {
        ...createPart('orders', images.busybox, ['sh', '-c', backEndScript]),
        // The image stays the same, so the command must change to run again.
        release: { command: ['sh', '-c', `echo Migrating to ${version}; ${migration}`] },
      },
      createPart('catalog', images.busybox, ['sh', '-c', catalog]),
    ],
  };
}

/** Installs version 1, with the gateway last, so that only the first test depends on the order. */
async function installSite(namespace: string) {
  const windlass = await connectMember(namespace);
  const items = createFile('1').items.toReversed();
  await windlass.pipe(JSON.stringify({ items }), 'apply', '-f', '-', '-n', namespace);
  await expectVersion(namespace, '1');
  return windlass;
}

async function kill(child: ChildProcess): Promise<void> {
  expect(child.kill('SIGKILL'), 'apply is still running').toBe(true);
  await once(child, 'exit');
}

/** Waits until the site, the Deployments and all their pods have this version. */
async function expectVersion(namespace: string, version: string): Promise<void> {
  const parts = ['catalog', 'gateway', 'orders'].map((name) => `${name}=${version}`);
  await until(async () => {
    expect(await visit(namespace, 'gateway')).toBe(
      `gateway=${version} orders=${version} catalog=${version}`,
    );
    expect(await listVersions(namespace, 'deployments')).toEqual(parts);
    expect(await listVersions(namespace, 'pods')).toEqual(parts);
  }, waitMs);
}

const migrations = '--selector=windlass.dev/job-type';
const servers = '--selector=!windlass.dev/job-type';

/** Such as `catalog=1`, in the order of the objects' names. */
async function listVersions(namespace: string, kind: string): Promise<readonly string[]> {
  const each = '{range .items[*]}{.metadata.labels.part}={.metadata.labels.version} {end}';
  const output = await kubectl('-n', namespace, 'get', kind, servers, `--output=jsonpath=${each}`);
  return output.trim().split(' ');
}

function listPodNames(namespace: string): Promise<string> {
  return kubectl('-n', namespace, 'get', 'pods', servers, '--output=name');
}

/** @throws unless a migration is running */
async function findMigration(namespace: string): Promise<string> {
  const running = [migrations, '--field-selector=status.phase=Running', '--output=name'];
  const pod = await kubectl('-n', namespace, 'get', 'pods', ...running);
  expect(pod).toContain('pod/');
  return pod.trim();
}
