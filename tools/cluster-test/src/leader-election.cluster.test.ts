/** `locks: true` on real pods, with examples/leader-election. The tests build on each other. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { installApplicationTeam } from './application-team.test-support.ts';
import { kubectl } from './cluster.ts';
import { buildImage, cleanUp, podman, pullBase } from './podman.ts';
import { images, root, settings } from './settings.ts';
import { until } from './until.test-support.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const namespace = 'leader-election';
const inTeam = ['-n', namespace];
const example = join(root, 'examples/leader-election');
const image = images.scheduler ?? `${settings.registry}/scheduler:1.0`;
const file = ['-f', join(example, 'scheduler.yaml'), '--set', `IMAGE=${image}`, ...inTeam];
let ada: Windlass;

installApplicationTeam(namespace);

beforeAll(async () => {
  if (images.scheduler === undefined) await pushImage();
  ada = await connectAccount('ada');
});

afterAll(async () => {
  await ada.run('delete', ...file, '--yes');
});

it('elects one of two replicas', async () => {
  expect(await ada.run('apply', ...file)).toMatchObject({ exitCode: 0 });
  await waitForElection();
  expect(await ada.succeed('get', 'locks')).toContain(`${namespace}/scheduler`);
  expect(await ada.succeed('apply', ...file)).toContain('unchanged');
  const exported = await ada.succeed('export', 'scheduler', ...inTeam);
  expect(exported).toContain('locks: true');
  expect(exported).not.toContain('LOCKS_');
});

it.each([
  ['is deleted', (pod: string) => kubectl(...inTeam, 'delete', pod)],
  ['crashes', crash],
])('lets the other replica take over with a higher token if the leader %s', async (_how, stop) => {
  const before = await waitForElection();
  await stop(before.leader.pod);
  await until(async () => {
    expect((await readReplica(before.follower.pod)).token).toBeGreaterThan(before.leader.token);
  });
});

it('gives pods a token that neither Kubernetes nor the API accepts', async () => {
  const { leader } = await waitForElection();
  const token = await kubectl(
    ...inTeam,
    'exec',
    leader.pod,
    '--',
    'sh',
    '-c',
    'cat $LOCKS_TOKEN_FILE',
  );
  const headers = { authorization: `Bearer ${token}` };
  expect((await fetch(`${ada.url}/api/v1/deployments`, { headers })).status).toBe(401);
  const request = `fetch('https://kubernetes.default.svc/api', ${JSON.stringify({ headers })})
    .then(({ status }) => console.log(status))`;
  const trust = 'NODE_EXTRA_CA_CERTS=/var/run/secrets/kubernetes.io/serviceaccount/ca.crt';
  const command = ['env', trust, 'node', '-e', request];
  expect(await kubectl(...inTeam, 'exec', leader.pod, '--', ...command)).toContain('401');
});

it('gives releases, jobs and runs the locks of their namespace, and no others', async () => {
  const command = toLockCommand(`${namespace}/once`);
  const jobs = [{ name: 'rare', schedule: '0 3 29 2 *', command }];
  const document = { deployment: 'scheduler', image, locks: true, release: { command }, jobs };
  const applied = await ada.apply(document, ...inTeam);
  expect(applied).toMatchObject({ exitCode: 0 });
  expect(applied.stdout + applied.stderr).toMatch(/locked \d+/);
  expect(await ada.succeed('run', 'scheduler', '--job=rare', ...inTeam)).toMatch(/locked \d+/);
  const denied = await ada.run('run', 'scheduler', ...inTeam, '--', ...toLockCommand('shop/once'));
  expect(denied.stdout).toContain(`may only use keys that start with ${namespace}/`);
});

function toLockCommand(key: string): string[] {
  const program = `import { createLockClient } from '@windlass/lock-client';
    await using locks = createLockClient();
    console.log('locked', (await locks.acquire('${key}')).token);`;
  return ['node', '--input-type=module', '-e', program];
}

/** In its own container, PID 1 can't be killed. So the debugger ends it, before it can release its lock. */
async function crash(pod: string): Promise<void> {
  await kubectl(...inTeam, 'exec', pod, '--', 'sh', '-c', 'kill -USR1 1');
  const url = await until(async () => {
    const log = await kubectl(...inTeam, 'logs', pod);
    return required(/ws:\S+/.exec(log)?.[0], "the debugger's address");
  });
  const call = { id: 1, method: 'Runtime.evaluate', params: { expression: 'process.abort()' } };
  // The timer keeps this program running until the container ends.
  const program = `const socket = new WebSocket('${url}');
    socket.onopen = () => socket.send('${JSON.stringify(call)}');
    setTimeout(() => {}, 60_000);`;
  const exec = kubectl(...inTeam, 'exec', pod, '--', 'node', '-e', program);
  await expect(exec).rejects.toThrow('137');
}

/** Waits until one pod leads, and the other one is in the queue. */
function waitForElection() {
  return until(async () => {
    const names = await kubectl(...inTeam, 'get', 'pods', '-o=name');
    const replicas = await Promise.all(names.trim().split('\n').map(readReplica));
    const listed = JSON.parse(await ada.succeed('get', 'locks', '-o', 'json'));
    expect(listed.items).toMatchObject([{ waiters: [expect.anything()] }]);
    return {
      leader: required(
        replicas.find(({ token }) => token > 0),
        'a leader',
      ),
      follower: required(
        replicas.find(({ token }) => token === 0),
        'a follower',
      ),
    };
  });
}

/** The token is 0 unless the pod leads. */
async function readReplica(pod: string) {
  const line = await kubectl(...inTeam, 'logs', pod, '--tail=1');
  return { pod, token: Number(/leading with token (\d+)/.exec(line)?.[1] ?? 0) };
}

/** Builds the example as its README does, with the library that `make release` has packed. */
async function pushImage(): Promise<void> {
  const folder = temporaryFolder();
  try {
    const library = `windlass-lock-client-${settings.version}.tgz`;
    cpSync(example, folder.path, { recursive: true });
    cpSync(join(root, 'dist/release/npm', library), join(folder.path, library));
    await pullBase();
    const built = await buildImage(join(folder.path, 'Dockerfile'), folder.path);
    await podman('push', `--tls-verify=${!settings.isPlainHttp}`, built, image);
  } finally {
    folder.remove();
    await cleanUp();
  }
}
