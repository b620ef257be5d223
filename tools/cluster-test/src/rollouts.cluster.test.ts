/** What an ordinary application relies on, and only a kubelet can show. */
import { readFileSync } from 'node:fs';
import { eventually } from '@windlass/testkit';
import { beforeAll, expect, it } from 'vitest';
import { apply, kubectl, podTimeout } from './cluster.ts';
import { installSinglePod, installTables } from './install.ts';
import { images } from './settings.ts';
import { connectMember, createTeamNamespace } from './teams.test-support.ts';
import type { Windlass } from './windlass.ts';

const inShop = ['-n', 'shop'];
let windlass: Windlass;

beforeAll(async () => {
  await Promise.all([installTables(), createTeamNamespace('shop')]);
  await installSinglePod('--set=rbac.secrets=true', '--set=rbac.namespaces={default,shop}');
  windlass = await connectMember('shop');
});

const shell = (script: string) => ({
  image: images.busybox,
  command: ['sh', '-c', script],
  terminationGracePeriodSeconds: 1,
});
const idle = shell('sleep 3600');

async function print(...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await windlass.run(...args, ...inShop);
  return stdout + stderr;
}

/** Returns the exit code, followed by all output. */
async function deploy(deployment: string, spec: object, ...args: readonly string[]) {
  const { exitCode, stdout, stderr } = await windlass.apply(
    { deployment, ...spec },
    ...inShop,
    ...args,
  );
  return `${exitCode} ${stdout}${stderr}`;
}

const exec = (name: string, script: string) =>
  kubectl(...inShop, 'exec', `deployment/${name}`, '--', 'sh', '-c', script);

const web = {
  image: images.nginx,
  replicas: 2,
  readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1 },
  service: { ports: [{ port: 80 }] },
};

it('loses no request during a rollout', async () => {
  expect(await deploy('web', web)).toMatch(/^0 /);
  const get = 'timeout 5 wget -qO /dev/null http://web';
  const load = `until ${get}; do :; done; while sleep 0.01; do ${get}; echo "exit $?"; done`;
  expect(await deploy('load', shell(load))).toMatch(/^0 /);
  for (const round of ['1', '2', '3'])
    expect(await deploy('web', { ...web, labels: { round } })).toMatch(/^0 /);
  await eventually(async () =>
    expect(await kubectl(...inShop, 'get', 'pods')).not.toContain('Terminating'),
  );
  const exits = (await kubectl(...inShop, 'logs', 'deployment/load')).match(/exit \d+/g) ?? [];
  await windlass.succeed('delete', 'load', '--yes', ...inShop);
  expect(
    exits.filter((line) => line !== 'exit 0'),
    `of ${exits.length} requests`,
  ).toEqual([]);
  expect(exits.length).toBeGreaterThan(200);
});

it.concurrent('reports a deleted Service within a minute, and repairs it without new pods', async () => {
  const listPods = () => kubectl(...inShop, 'get', 'pods', '-l', 'round', '-oname');
  const pods = await listPods();
  await kubectl(...inShop, 'delete', 'service', 'web');
  const isReported = async () =>
    expect(await print('status')).toContain('The Service web is missing');
  await eventually(isReported, { deadlineMs: 60_000 });
  expect(await deploy('web', { ...web, labels: { round: '3' } })).toMatch(
    /^0 .*updated.*is healthy/,
  );
  expect(await kubectl(...inShop, 'get', 'service', '-oname')).toContain('service/web');
  expect(await listPods()).toBe(pods);
});

it.concurrent("pulls with a secret, and runs the image's ENTRYPOINT with args", async () => {
  const [port, password] = ['5519', 'open:sesame'];
  const source = readFileSync(new URL('clients/private-registry.mjs', import.meta.url), 'utf8');
  const volumeMounts = [{ name: 'layer', mountPath: '/layer' }];
  const pack = ['sh', '-c', 'tar cf /layer/layer.tar $(ls -d /bin /lib* /usr)'];
  const env = [
    { name: 'PORT', value: port },
    { name: 'PASSWORD', value: password },
  ];
  const spec = {
    // A registry on the node's loopback address needs no certificate.
    hostNetwork: true,
    terminationGracePeriodSeconds: 1,
    initContainers: [{ name: 'pack', image: images.busybox, command: pack, volumeMounts }],
    containers: [
      {
        name: 'serve',
        image: images.node,
        command: ['node', '--input-type=module', '-e', source],
        env,
        volumeMounts,
      },
    ],
    volumes: [{ name: 'layer', emptyDir: {} }],
  };
  await apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'registry', namespace: 'shop' },
    spec,
  });
  await kubectl(...inShop, 'wait', 'pod/registry', '--for=condition=Ready', podTimeout);
  const node = await kubectl(...inShop, 'get', 'pod/registry', '-ojsonpath={.spec.nodeName}');
  const app = {
    ...idle,
    image: `127.0.0.1:${port}/private:1`,
    imagePullPolicy: 'Always',
    nodeSelector: { 'kubernetes.io/hostname': node },
  };
  expect(await deploy('private', app)).toMatch(
    /^1 .*(?:credentials|[Uu]nauthorized|authorization)/s,
  );

  await windlass.pipe(
    password,
    'secret',
    'set',
    'pull',
    '--registry',
    `ci@127.0.0.1:${port}`,
    ...inShop,
  );
  const output = await deploy('private', {
    ...app,
    imagePullSecrets: ['pull'],
    release: { args: ['migrate'] },
  });
  expect(output).toMatch(/^0 .*entrypoint migrate/s);

  const run = (...args: string[]) => windlass.succeed('run', 'private', ...inShop, ...args);
  expect(await run('--', 'report')).toBe('entrypoint report\n');
  expect(await run('--entrypoint=/bin/echo', '--', 'report')).toBe('report\n');
});

it.concurrent('keeps a file through a deployment, a rollback and a deletion', async () => {
  const notes = {
    ...idle,
    strategy: { type: 'Recreate' },
    volumeClaims: [{ name: 'notes', size: '1Gi' }],
    volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'notes' } }],
  };
  const release = { command: ['sh', '-c', 'echo kept > /data/file'] };
  expect(await deploy('notes', { ...notes, release })).toMatch(/^0 /);
  expect(await deploy('notes', { ...notes, labels: { version: '2' } })).toMatch(/^0 /);
  expect(await exec('notes', 'cat /data/file')).toContain('kept');
  await windlass.succeed('rollback', 'notes', ...inShop);
  await windlass.succeed('delete', 'notes', '--yes', ...inShop);
  expect(await deploy('notes', notes)).toMatch(/^0 /);
  expect(await exec('notes', 'cat /data/file')).toContain('kept');
});

it.concurrent('shows and stores no value of a secret that has a NUL byte', async () => {
  await windlass.pipe('hunter2\0hunter2', 'secret', 'set', 'binary', 'KEY', ...inShop);
  const app = { ...idle, envFrom: [{ secretRef: { name: 'binary' } }] };
  const shown = [
    await deploy('binary', app),
    await deploy('binary', { ...app, release: { command: ['true'] } }),
  ];
  expect(shown).toEqual([
    expect.stringContaining('has a NUL byte'),
    expect.stringContaining('has a NUL byte'),
  ]);
  for (const line of [
    'why binary',
    'status',
    'get events binary',
    'get pods binary',
    'get runs binary',
  ])
    shown.push(await print(...line.split(' '), '-o', 'json'));
  shown.push(
    await print('logs', 'binary'),
    await kubectl(
      '-n',
      'dep-manager',
      'exec',
      'postgres-0',
      '--',
      'pg_dump',
      '-U',
      'windlass',
      'windlass',
    ),
    await kubectl('-n', 'windlass', 'logs', 'deployment/windlass', '--all-pods'),
  );
  expect(shown.join('\n').match(/.*hunter2.*/g)).toBeNull();
});

it.concurrent('fails a soak if a pod is evicted, although it exits with 0', async () => {
  const script =
    'trap "exit 0" TERM; sleep 20; head -c 9000000 /dev/zero > /scratch/big; while :; do sleep 0.2; done';
  const volumes = [{ name: 'scratch', mountPath: '/scratch', emptyDir: { sizeLimit: '1Mi' } }];
  expect(await deploy('filler', { ...shell(script), volumes }, '--soak', '4m')).toMatch(
    /^1 .*was evicted during the soak/s,
  );
});
