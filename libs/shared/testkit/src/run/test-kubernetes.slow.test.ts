import type { Pod, WithFields } from '@windlass/kube-model';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../eventually.ts';
import { type KubeRequester, kubeRequester } from '../servers/kubernetes/kube-request.ts';
import { type TestKubernetes, testKubernetes } from './test-kubernetes.ts';

let kubernetes: TestKubernetes;
let requester: KubeRequester;

beforeAll(async () => {
  kubernetes = await testKubernetes();
  requester = kubeRequester(kubernetes.kubeconfigPath);
});

afterAll(async () => {
  await kubernetes.drop();
  requester.close();
});

/** The controllers and KWOK also handle the pods of other tests. */
const rolloutDeadlineMs = 45_000;

async function deploy(name: string, labels: Record<string, string> = {}): Promise<void> {
  const template = {
    metadata: { labels: { app: name, ...labels } },
    spec: { containers: [{ name: 'main', image: 'nginx:1.27' }] },
  };
  const response = await requester.send(
    'POST',
    `/apis/apps/v1/namespaces/${kubernetes.namespace}/deployments`,
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { replicas: 1, selector: { matchLabels: { app: name } }, template },
    },
  );
  expect(response).toMatchObject({ status: 201 });
}

async function listPods(name: string): Promise<WithFields<Pod, 'status'>[]> {
  const response = await requester.send(
    'GET',
    `/api/v1/namespaces/${kubernetes.namespace}/pods?labelSelector=app%3D${name}`,
  );
  return JSON.parse(response.text).items;
}

/** Waits until the first container of a pod looks as expected. */
function untilContainer(name: string, expected: object): Promise<void> {
  return eventually(
    async () => {
      const containers = (await listPods(name)).map((pod) => pod.status.containerStatuses?.[0]);
      expect(containers).toContainEqual(expect.objectContaining(expected));
    },
    { deadlineMs: rolloutDeadlineMs },
  );
}

describe('testKubernetes', { timeout: 150_000 }, () => {
  it('runs pods until they are ready, and serves their logs', async () => {
    await deploy('web');
    await untilContainer('web', { ready: true });
    const [pod] = await listPods('web');
    const logs = await requester.send(
      'GET',
      `/api/v1/namespaces/${kubernetes.namespace}/pods/${pod?.metadata.name}/log`,
    );
    expect(logs.status).toBe(200);
    expect(logs.text).toMatch(/KWOK simulates this pod/);
  });

  it('simulates a crash loop, and counts the restarts', async () => {
    await deploy('looping', { 'pod-crash-loop.stage.kwok.x-k8s.io': 'true' });
    await untilContainer('looping', {
      ready: false,
      restartCount: 2,
      state: { waiting: expect.objectContaining({ reason: 'CrashLoopBackOff' }) },
      lastState: { terminated: expect.objectContaining({ exitCode: 1 }) },
    });
    expect(await listPods('looping')).toHaveLength(1);
  });

  it("fails pods with KWOK's own stage", async () => {
    await deploy('failing', { 'pod-container-running-failed.stage.kwok.x-k8s.io': 'true' });
    await untilContainer('failing', {
      state: { terminated: expect.objectContaining({ exitCode: 1, reason: 'containerFailed' }) },
    });
    await requester.send(
      'DELETE',
      `/apis/apps/v1/namespaces/${kubernetes.namespace}/deployments/failing`,
    );
  });

  it('simulates pods without an image, and pods that never become ready', async () => {
    await deploy('imageless', { 'pod-image-pull-failure.stage.kwok.x-k8s.io': 'true' });
    await deploy('unready', { 'pod-never-ready.stage.kwok.x-k8s.io': 'true' });
    await deploy('healthy');
    await untilContainer('imageless', {
      ready: false,
      state: { waiting: expect.objectContaining({ reason: 'ImagePullBackOff' }) },
    });
    await untilContainer('healthy', { ready: true });
    await untilContainer('unready', {
      ready: false,
      state: { waiting: { reason: 'ContainerCreating' } },
    });
  });

  it('ends the pods of Jobs as their commands say, or at their deadline', async () => {
    const jobs = `/apis/batch/v1/namespaces/${kubernetes.namespace}/jobs`;
    const start = async (name: string, script: string, pod = {}, job = {}) => {
      const containers = [{ name: 'main', image: 'busybox:1', command: ['sh', '-c', script] }];
      const spec = { containers, restartPolicy: 'Never', ...pod };
      const template = { metadata: { labels: { app: name } }, spec };
      const body = { metadata: { name }, spec: { backoffLimit: 0, template, ...job } };
      expect(await requester.send('POST', jobs, body)).toMatchObject({ status: 201 });
    };
    const untilExit = (name: string, expected: object) =>
      untilContainer(name, { state: { terminated: expect.objectContaining(expected) } });

    await start('done', 'echo 7 > /dev/termination-log');
    await start('broken', 'exit 3');
    await start('late', 'sleep 600', { activeDeadlineSeconds: 1 });
    await start(
      'stopped',
      'sleep 600',
      {},
      { activeDeadlineSeconds: 2, ttlSecondsAfterFinished: 0 },
    );

    await untilExit('done', { exitCode: 0, message: '7\n' });
    await untilExit('broken', { exitCode: 3 });
    await untilExit('late', { exitCode: 137 });
    expect(await listPods('late')).toMatchObject([{ status: { reason: 'DeadlineExceeded' } }]);
    await eventually(
      async () => expect((await requester.send('GET', `${jobs}/stopped`)).status).toBe(404),
      { deadlineMs: rolloutDeadlineMs },
    );
  });

  it('removes a deleted deployment with its pods', async () => {
    await deploy('gone');
    await untilContainer('gone', { ready: true });
    const path = `/apis/apps/v1/namespaces/${kubernetes.namespace}/deployments/gone`;
    await requester.send('DELETE', path);
    await eventually(async () => expect(await listPods('gone')).toEqual([]), {
      deadlineMs: rolloutDeadlineMs,
    });
    expect((await requester.send('GET', path)).status).toBe(404);
  });
});
