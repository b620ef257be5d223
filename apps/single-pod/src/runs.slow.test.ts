/** One-off commands and jobs of a deployment, on a real API server with KWOK nodes. */
import {
  eventually,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, type Json } from './testing/deployment-calls.ts';
import { type Pod, startPod } from './testing/pod.ts';

const longWait = { deadlineMs: 90_000 };
const web = { image: 'nginx:1.27', replicas: 1 };
const folder = temporaryFolder();
let servers: Parameters<typeof startPod>[1];
let pod: Pod;
const { kubectl, call, deploy } = createDeploymentCalls(folder.path, () => ({
  pod,
  cluster: servers.cluster,
}));

beforeAll(async () => {
  const [database, nats, cluster] = await Promise.all([
    testPostgres(),
    testNats(),
    testKubernetes(),
  ]);
  servers = { database, nats, cluster };
  pod = startPod('first', servers);
  await pod.url();
}, 240_000);

afterAll(async () => {
  pod.signal('SIGTERM');
  await pod.exited;
  await Promise.all(Object.values(servers).map((server) => server.drop()));
  folder.remove();
});

describe.concurrent('runs', { timeout: 240_000 }, () => {
  const listRuns = async (name: string): Promise<Json[]> =>
    (await call('GET', `${name}/runs`)).body.items;

  it('start once for each request ID, five at a time, for their owner, within the policy', async () => {
    const name = 'r'.repeat(63);
    await deploy(name, { ...web, files: [{ path: '/etc/a', content: 'a' }] });
    const command = ['sleep', '600', 'hunter2', '$$'];
    const start = (key: string, body = { command }) =>
      call('POST', `${name}/runs`, body, { 'x-request-id': key });
    const startAll = async (keys: string) =>
      (await Promise.all(keys.split('').map((key) => start(key))))
        .map(({ status }) => status)
        .toSorted((a, b) => a - b);
    expect(await startAll('aaa')).toEqual([200, 200, 202]);
    expect(await startAll('bcdefgh')).toEqual([202, 202, 202, 202, 409, 409, 409]);
    expect((await start('a', { command: ['true'] })).status).toBe(422);

    const first = (await start('a')).body.name;
    expect(await kubectl(`get job ${first} -o json`)).toContain('"$$$$"');
    const stop = `runs/${first}/stop`;
    await call('PUT', 'bobs', web, { 'x-user-id': 'bob' });
    for (const path of [`${name}/${stop}`, `bobs/${stop}`])
      expect((await call('POST', path, {}, { 'x-user-id': 'bob' })).status).toBe(404);
    await call('POST', `${name}/${stop}`, {});
    const stopped = { name: first, active: false, message: 'was stopped by alice' };
    await eventually(
      async () => expect(await listRuns(name)).toContainEqual(expect.objectContaining(stopped)),
      longWait,
    );
    expect((await start('i')).status).toBe(202);

    const { items } = (await call('GET', `../audit?target=${name}`)).body;
    const details = items.flatMap(({ detail }: Json) => /^(.*) r+-run-/.exec(detail)?.[1] ?? []);
    expect(details).toEqual(['Started sleep as', 'Stopped', ...Array(5).fill('Started sleep as')]);
    expect(JSON.stringify(await listRuns(name))).not.toContain('hunter2');

    const value = { capabilities: { add: ['SYS_ADMIN'] } };
    const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/securityContext', value }];
    await kubectl(`patch deployment ${name} --type=json -p '${JSON.stringify(patch)}'`);
    expect((await start('j')).body.code).toBe('policy-violation');
  });

  it('of a job end, even if an injected sidecar never exits', async () => {
    const job = { name: 'often', schedule: '@every 2s', suspend: true, command: ['exit', '3'] };
    await deploy('meshed', { ...web, jobs: [job] });
    const cronJob = await kubectl('get cronjobs -l app.kubernetes.io/name=meshed -o name');
    const path = '/spec/jobTemplate/spec/template/spec/containers/-';
    const patch = [
      { op: 'add', path, value: { name: 'proxy', image: 'proxy:1' } },
      { op: 'add', path: '/spec/suspend', value: false },
    ];
    await kubectl(`patch ${cronJob.trim()} --type=json -p '${JSON.stringify(patch)}'`);
    // The next run starts as soon as this one ends, so the job as a whole nearly always has a pod.
    const name = await eventually(
      () => kubectl('get jobs -l windlass.dev/job=often -o jsonpath={.items[0].metadata.name}'),
      longWait,
    );
    const threeDriftChecks = { deadlineMs: 150_000 };
    await eventually(async () => {
      expect(await kubectl(`get job ${name}`)).toContain('Failed');
      expect(await kubectl(`get pods -l job-name=${name} -o name`)).toBe('');
    }, threeDriftChecks);
    const ended = expect.objectContaining({ name, job: 'often', exitCode: 3 });
    expect(await listRuns('meshed')).toContainEqual(ended);
    await call('DELETE', 'meshed');
  });
});
