/** PUT of a deployment on a real API server, alongside kubectl, an autoscaler and a webhook. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, type Json } from './testing/deployment-calls.ts';
import { type ImageWebhook, mirror, startImageWebhook } from './testing/image-webhook.ts';
import { type Pod, startPod } from './testing/pod.ts';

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

async function liveSpec(name: string): Promise<Json> {
  return JSON.parse(await kubectl(`get deployment ${name} -o json`)).spec;
}

/** Runs kubectl, and waits until Windlass has seen the result. */
async function edit(name: string, command: string): Promise<void> {
  await kubectl(command);
  const generation = await kubectl(`get deployment ${name} -o jsonpath={.metadata.generation}`);
  await eventually(async () => {
    expect((await call('GET', name)).body.generation).toBeGreaterThanOrEqual(Number(generation));
  }, longWait);
}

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
