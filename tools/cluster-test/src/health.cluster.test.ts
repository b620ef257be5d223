/** With default settings, `apply` only succeeds if the site works. Each test has its own namespace. */
import { beforeAll, expect, it } from 'vitest';
import { kubectl } from './cluster.ts';
import { installSinglePod, installTables } from './install.ts';
import { images } from './settings.ts';
import { connectMember, createTeamNamespace } from './teams.test-support.ts';
import { keepVisiting, visit } from './visits.ts';

const namespaces = ['declared', 'undeclared', 'crash', 'worker', 'caller', 'logs'];
const serve = (text: string) =>
  `mkdir /site; printf ${text} > /site/index.html; httpd -p 8080 -h /site`;

function createSite(script: string, fields: object = {}) {
  return {
    deployment: 'web',
    image: images.busybox,
    command: ['sh', '-c', script],
    service: { ports: [{ port: 8080 }] },
    resources: { requests: { cpu: '20m' } },
    terminationGracePeriodSeconds: 10,
    progressDeadlineSeconds: 60,
    ...fields,
  };
}
const working = createSite(`${serve('one')}; exec sleep 1d`);

beforeAll(async () => {
  await Promise.all([installTables(), ...namespaces.map(createTeamNamespace)]);
  await installSinglePod(`--set=rbac.namespaces={default,${namespaces.join(',')}}`);
});

async function install(namespace: string, document: object) {
  const windlass = await connectMember(namespace);
  await windlass.pipe(JSON.stringify(document), 'apply', '-f', '-', '-n', namespace);
  return {
    ...windlass,
    change: (next: object, ...args: string[]) => windlass.apply(next, '-n', namespace, ...args),
  };
}

it.concurrent('rejects a target that the pods do not declare', async () => {
  const declared = { ...working, ports: [{ containerPort: 8080 }] };
  const { change } = await install('declared', declared);
  const stopVisiting = keepVisiting('declared', 'web');
  const outcome = await change({
    ...declared,
    service: { ports: [{ port: 8080, targetPort: 80 }] },
  });
  expect(outcome).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('list it in `ports`'),
  });
  expect(await stopVisiting()).toEqual(['one']);
});

it.concurrent('fails for a wrong target without a probe, and rolls it back', async () => {
  const { change } = await install('undeclared', working);
  const wrong = { ...working, service: { ports: [{ port: 8080, targetPort: 80 }] } };
  const outcome = await change(wrong, '--rollback-on-failure');
  expect(outcome).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('rolled back') });
  expect(await visit('undeclared', 'web')).toBe('one');
});

it.concurrent('keeps the old pod while the new one crashes after 8 seconds', async () => {
  const { change } = await install('crash', working);
  const before = await listPods('crash');
  const outcome = await change(
    createSite(`${serve('two')}; sleep 8; exit 1`),
    '--rollback-on-failure',
  );
  expect(outcome).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('rolled back') });
  expect(await listPods('crash')).toEqual(expect.arrayContaining(before));
  expect(await visit('crash', 'web')).toBe('one');
});

it.concurrent('does the same for a worker without a port', async () => {
  const { change } = await install('worker', createSite('exec sleep 1d', { service: undefined }));
  const before = await listPods('worker');
  const outcome = await change(createSite('sleep 8; exit 1', { service: undefined }));
  expect(outcome.exitCode).toBe(1);
  expect(await listPods('worker')).toEqual(expect.arrayContaining(before));
});

it.concurrent('keeps a Service that another deployment calls', async () => {
  const script = `require('node:http').createServer((request, response) =>
    fetch(process.env.WEB_URL).then((it) => it.text(), String).then((text) => response.end(text)),
  ).listen(8080)`;
  const env = [{ name: 'WEB_URL', value: 'http://web:8080' }];
  const front = createSite('', {
    deployment: 'front',
    image: images.node,
    command: ['node', '-e', script],
    env,
  });
  const windlass = await install('caller', { items: [working, front] });
  const stopVisiting = keepVisiting('caller', 'front');
  const outcomes = [
    await windlass.change({ ...working, service: undefined }),
    await windlass.run('delete', 'web', '-n', 'caller', '--yes'),
  ];
  const rejected = { exitCode: 3, stderr: expect.stringContaining('front calls web:8080') };
  expect(outcomes).toMatchObject([rejected, rejected]);
  expect(await stopVisiting()).toEqual(['one']);
});

it.concurrent('shows the last line of a log that exceeds the limit', async () => {
  const script = 'for i in $(seq 199); do printf "%02000d\\n" $i; done; echo FATAL; exec sleep 1d';
  const windlass = await install('logs', createSite(script, { service: undefined }));
  expect(await windlass.run('logs', 'web', '-n', 'logs', '--tail=200')).toMatchObject({
    stdout: expect.stringMatching(/0199\nFATAL\n$/),
    stderr: expect.stringContaining('Cut 68 older lines'),
  });
});

async function listPods(namespace: string): Promise<string[]> {
  return (await kubectl('-n', namespace, 'get', 'pods', '--output=name')).trim().split('\n');
}
