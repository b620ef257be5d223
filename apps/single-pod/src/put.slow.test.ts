/** PUT of a deployment on a real API server, alongside kubectl, an autoscaler and a webhook. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  locateServers,
  runExample,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ImageWebhook, mirror, startImageWebhook } from './testing/image-webhook.ts';
import { type Pod, startPod } from './testing/pod.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- tests read any response
type Json = any;

const longWait = { deadlineMs: 90_000 };
/** Short, so that a new worker soon takes over from a killed one. */
const quickTakeover = {
  WORKER_LEASE_MS: '2s',
};
const web = { image: 'nginx:1.27', replicas: 1 };
const mirrored = { ...web, labels: { mirrored: 'yes' } };
const folder = temporaryFolder();
let servers: Parameters<typeof startPod>[1];
let webhook: ImageWebhook;
let pod: Pod;

beforeAll(async () => {
  const [database, nats, cluster] = await Promise.all([
    testPostgres(),
    testNats(),
    testKubernetes(),
  ]);
  servers = { database, nats, cluster };
  pod = startPod('first', servers, quickTakeover);
  webhook = await startImageWebhook(cluster.namespace);
  writeFileSync(join(folder.path, 'webhook.json'), JSON.stringify(webhook.configuration));
  await kubectl('create -f webhook.json');
  await pod.url();
}, 240_000);

afterAll(async () => {
  pod.signal('SIGTERM');
  await Promise.all([pod.exited, kubectl('delete -f webhook.json')]);
  webhook.close();
  await Promise.all(Object.values(servers).map((server) => server.drop()));
  folder.remove();
});

function kubectl(command: string): Promise<string> {
  const { namespace, kubeconfigPath } = servers.cluster;
  const script = `${locateServers().path('kubectl')} --cache-dir=. -n ${namespace} ${command}`;
  return runExample(script, { cwd: folder.path, env: { KUBECONFIG: kubeconfigPath } });
}

async function liveSpec(name: string): Promise<Json> {
  return JSON.parse(await kubectl(`get deployment ${name} -o json`)).spec;
}

async function call(method: string, path: string, body?: object, headers = {}) {
  const response = await fetch(`${await pod.url()}/api/v1/deployments/${path}`, {
    method,
    headers: { 'x-user-id': 'alice', 'content-type': 'application/json', ...headers },
    ...(body && { body: JSON.stringify(body) }),
  });
  const parsed: Json = await response.json();
  return { status: response.status, body: parsed };
}

/** Like a pipeline, retries after a lost response or a 503. Returns the status and revision. */
async function deploy(name: string, spec: object): Promise<string> {
  const path = `${name}?wait=rollout&timeoutSeconds=90`;
  const put = async () => {
    const response = await call('PUT', path, spec);
    expect(response.status).not.toBe(503);
    return response;
  };
  const { status, body } = await eventually(put, { deadlineMs: 200_000 });
  expect(body).toMatchObject({ error: null, waited: { outcome: 'healthy' } });
  return `${status} ${body.revision}`;
}

/** Runs kubectl, and waits until Windlass has seen the result. */
async function edit(name: string, command: string): Promise<void> {
  await kubectl(command);
  const generation = await kubectl(`get deployment ${name} -o jsonpath={.metadata.generation}`);
  await eventually(async () => {
    expect((await call('GET', name)).body.generation).toBeGreaterThanOrEqual(Number(generation));
  }, longWait);
}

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
    const details = items.flatMap(({ detail }: Json) => detail?.replace(/ r+-run-\w+$/, '') ?? []);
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

describe('a PUT', { timeout: 240_000 }, () => {
  it('undoes kubectl changes to the fields in its body, and keeps other fields', async () => {
    const env = [{ name: 'MODE', value: 'fast' }];
    const body = { ...web, env, minReadySeconds: 0, resources: { limits: { cpu: '0.5' } } };
    expect((await call('PUT', 'edited?dryRun=server', body)).body).toMatchObject({
      valid: true,
      manifest: { metadata: { name: 'edited' } },
    });
    expect(await deploy('edited', body)).toBe('202 1');
    await edit('edited', 'set resources deployment edited --limits=memory=1Gi');
    expect(await deploy('edited', body)).toBe('200 1');
    const before = await liveSpec('edited');
    const edits = [
      'set image deployment edited edited=nginx:edited',
      'set env deployment edited MODE=slow',
      'set env deployment edited MODE-',
      `patch deployment edited -p '{"spec": {"minReadySeconds": 1}}'`,
    ];
    for (const [index, command] of edits.entries()) {
      await edit('edited', command);
      expect((await call('PUT', 'edited?dryRun=server', body)).body.diff).toContainEqual(
        expect.anything(),
      );
      expect(await deploy('edited', body)).toBe(`202 ${index + 2}`);
      expect(await deploy('edited', body)).toBe(`200 ${index + 2}`);
      expect(await liveSpec('edited')).toEqual(before);
    }
    expect((await call('PUT', 'edited?dryRun=server', body)).body).toMatchObject({ diff: [] });
  });

  it('repairs a Deployment that was rolled back or deleted with kubectl', async () => {
    const body = { ...web, args: ['-v'] };
    await deploy('undone', web);
    await deploy('undone', body);
    await edit('undone', 'rollout undo deployment undone');
    expect([await deploy('undone', body), await deploy('undone', body)]).toEqual([
      '202 3',
      '200 3',
    ]);
    await kubectl('delete deployment undone');
    await eventually(async () => (await call('GET', 'undone')).body.health === 'Missing', longWait);
    expect([await deploy('undone', body), await deploy('undone', body)]).toEqual([
      '202 4',
      '200 4',
    ]);
    expect((await liveSpec('undone')).template.spec.containers).toMatchObject([{ args: ['-v'] }]);
  });

  it('keeps the replica count of an autoscaler', async () => {
    await deploy('scaled', web);
    await kubectl('autoscale deployment scaled --min=2 --max=5');
    // After a conflict, the autoscaler writes its minimum again, which would undo the next step.
    await eventually(async () => (await liveSpec('scaled')).replicas === 2, longWait);
    // Like the autoscaler, this uses the scale subresource.
    await edit('scaled', 'scale deployment scaled --replicas=3');
    expect(await deploy('scaled', web)).toBe('200 1');
    expect(await deploy('scaled', { ...web, image: 'nginx:1.28' })).toBe('202 2');
    expect((await liveSpec('scaled')).replicas).toBe(3);
  });

  it('sees no difference if a webhook has rewritten the image', async () => {
    const fetchImage = async () => (await call('GET', 'rewritten')).body.image;
    // The API server needs a moment to load a webhook.
    await eventually(async () => {
      const { body } = await call('PUT', 'rewritten?dryRun=server', mirrored);
      expect(JSON.stringify(body.diff)).toContain(mirror);
    }, longWait);
    expect(await deploy('rewritten', mirrored)).toBe('202 1');
    expect(await fetchImage()).toBe(`${mirror}${web.image}`);
    await edit('rewritten', 'set env deployment rewritten DEBUG=1');
    expect(await deploy('rewritten', mirrored)).toBe('200 1');
    await edit('rewritten', 'set image deployment rewritten rewritten=nginx:edited');
    expect(await deploy('rewritten', mirrored)).toBe('202 2');
    expect(await fetchImage()).toBe(`${mirror}${web.image}`);
    expect(await deploy('rewritten', mirrored)).toBe('200 2');
  });
});

describe('50 concurrent identical PUTs create one revision', {
  timeout: 240_000,
}, () => {
  it.each([
    { what: 'a creation', image: 'nginx:1.27', revision: 1 },
    { what: 'an update', image: 'nginx:1.28', revision: 2 },
  ])('for $what, whose worker is killed while it writes', async ({ image, revision }) => {
    const body = { ...mirrored, image };
    webhook.beforeNextWrite(() => {
      const killed = pod;
      killed.signal('SIGKILL');
      pod = startPod(`after-${revision}`, servers, quickTakeover);
      return killed.exited;
    });
    // The API dies too, so all clients retry, without a request ID.
    const responses = await Promise.all(Array.from({ length: 50 }, () => deploy('raced', body)));
    expect(new Set(responses)).toEqual(new Set([`200 ${revision}`]));
    const { items } = (await call('GET', 'raced/history')).body;
    expect(items).toHaveLength(revision);
    expect(items[0]).toMatchObject({ status: 'SUCCESS', attempts: 2 });
    const { containers } = (await liveSpec('raced')).template.spec;
    expect(containers).toMatchObject([{ image: `${mirror}${image}` }]);
  });
});

it('keeps the number of its own autoscaler, even after removing it', {
  timeout: 240_000,
}, async () => {
  const pods = { image: web.image, resources: { requests: { cpu: '10m' } } };
  const autoscale = { min: 2, max: 5, cpu: 70 };
  const body = { ...pods, autoscale, disruptionBudget: { maxUnavailable: '25%' } };
  const listObjects = () => kubectl('get hpa,pdb -l app.kubernetes.io/name=elastic -o name');
  const run = async (operation: string, args: object) => {
    const response = await call('POST', `elastic/${operation}?wait=applied`, args);
    expect(response.body).toMatchObject({ status: 'SUCCESS' });
    return (await liveSpec('elastic')).replicas;
  };
  const { diff } = (await call('PUT', 'elastic?dryRun=server', body)).body;
  expect(new Set(diff.map(({ object }: Json) => object))).toEqual(
    new Set(['Deployment', 'HorizontalPodAutoscaler', 'PodDisruptionBudget']),
  );
  expect(await deploy('elastic', body)).toBe('202 1');
  expect((await liveSpec('elastic')).replicas).toBe(2);
  await edit('elastic', 'scale deployment elastic --replicas=4');
  expect(await deploy('elastic', body)).toBe('200 1');
  expect((await call('GET', 'elastic/export')).body).toEqual({ spec: body, warnings: [] });

  expect(await deploy('elastic', pods)).toBe('202 2');
  expect(await listObjects()).toBe('');
  expect((await liveSpec('elastic')).replicas).toBe(4);
  expect(await run('rollback', { revision: 1 })).toBe(4);
  expect(await listObjects()).toMatch(/autoscaler.*\n.*budget/);
  expect(await run('scale', { replicas: 0 })).toBe(0);
  expect(await run('scale', { replicas: 1 })).toBe(2);

  await kubectl('delete hpa elastic');
  await kubectl('autoscale deployment elastic --name=theirs --max=3');
  const changed = { ...body, autoscale: { ...autoscale, max: 6 } };
  expect((await call('PUT', 'elastic?dryRun=server', changed)).body.problems).toMatchObject([
    { code: 'foreign-object', message: expect.stringContaining('/theirs already applies') },
  ]);
});
