/** Releases, with simulated pods: the tag of the image says how the command ends. */
import { required } from '@windlass/base';
import { type DeploymentSpec, formatJobSelector } from '@windlass/deployment-model';
import { addReplay, lockDeadLetter, type RequestRecord } from '@windlass/deployment-store';
import {
  configMaps,
  cronJobs,
  deployments,
  jobs,
  type KubeClient,
  KubeError,
  podDisruptionBudgets,
  pods,
} from '@windlass/kube';
import type { Job, KubeObject } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, it, vi } from 'vitest';
import { actor, type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';

let fixture: WorkerFixture;
/** Runs before the worker creates an object. The key is the start of `resource/name`. */
const beforeCreate = new Map<string, (object: KubeObject) => unknown>();
const started: string[] = [];

beforeAll(async () => {
  fixture = await workerFixture();
  const { kube, revisions } = fixture;
  const create: KubeClient['create'] = async (resource, object, options) => {
    if (options.dryRun) return kube.create(resource, object, options);
    const key = `${resource.kind}/${object.metadata.name}`;
    await [...beforeCreate].find(([prefix]) => key.startsWith(prefix))?.[1](object);
    const created = await kube.create(resource, object, options);
    if (resource.kind === 'Job') started.push(key);
    return created;
  };
  fixture.start({
    kube: { ...kube, create },
    revisions: {
      ...revisions,
      readReleaseCommand: async (lease) => {
        const state = await revisions.readReleaseCommand(lease);
        // Skips the grace period of a pod that can't start.
        return lease.identifier === 'podless' ? { ...state, nowMs: state.nowMs + 60_000 } : state;
      },
    },
  });
});
afterAll(async () => {
  await fixture?.close();
});

const release = { command: ['migrate'] };
const hanging = { image: 'shop:2-sleep-600', release };
const wait = { deadlineMs: 60_000 };

const update = (name: string, fields: Partial<DeploymentSpec>) =>
  fixture.change(name, 'UPDATE', (spec) => ({ ...spec, ...fields }));
const getImage = async (name: string) =>
  (await fixture.find(name))?.spec?.template.spec?.containers[0]?.image;
const countJobs = (name: string) => started.filter((key) => key.startsWith(`Job/${name}-`)).length;
const select = ({ id, namespace }: RequestRecord) => ({
  namespace,
  labelSelector: formatJobSelector(id),
});
const listJobs = async (request: RequestRecord) =>
  (await fixture.kube.list(jobs, select(request))).items;
const listPods = async (request: RequestRecord) =>
  (await fixture.kube.list(pods, select(request))).items;
const getRevision = async (request: RequestRecord) =>
  required(await fixture.requests.getAwaited(request, request.revision), 'the revision');

function untilRunning(request: RequestRecord) {
  return eventually(async () => {
    if (!(await listPods(request)).some(({ status }) => status?.phase === 'Running'))
      throw new Error('no pod is running');
  }, wait);
}

// The tests only wait for the next check of their release.
vi.setConfig({ maxConcurrency: 20 });

describe.concurrent('a release', { timeout: 120_000 }, () => {
  it('runs once before the Deployment exists, and not for a scale', async ({ expect }) => {
    const command = ['sh', '-c', 'echo 7 > /dev/termination-log'];
    const request = await fixture.create('first', { release: { command } });
    let before: unknown;
    beforeCreate.set('Deployment/first', async () => {
      before = (await getRevision(request)).release;
    });
    expect(await fixture.finished(request)).toMatchObject({ status: 'SUCCESS', attempts: 1 });
    expect(before).toMatchObject({ status: 'succeeded', exitCode: 0, schemaVersion: '7' });
    await fixture.finished(await update('first', { replicas: 2 }));
    expect(countJobs('first')).toBe(1);
  });

  it('that fails keeps its image out, also of the changes behind it', async ({ expect }) => {
    const scheduled = [{ name: 'report', schedule: '0 3 * * *', command: ['report'] }];
    await fixture.finished(await fixture.create('failing', { image: 'shop:1', jobs: scheduled }));
    const failed = await update('failing', { image: 'shop:2-exit-3', release });
    const scale = await update('failing', { replicas: 2 });
    expect(await fixture.finished(scale)).toMatchObject({ status: 'SUCCESS' });
    expect(await getRevision(failed)).toMatchObject({
      error: { code: 'release-failed', message: expect.stringContaining('exited with code 3') },
      release: { status: 'failed', exitCode: 3, reason: 'Error' },
    });
    expect(await getImage('failing')).toBe('shop:1');
    const [cronJob] = (await fixture.kube.list(cronJobs, select(failed))).items;
    expect(cronJob?.spec?.jobTemplate.spec?.template.spec?.containers[0]?.image).toBe('shop:1');
    expect(countJobs('failing')).toBe(1);
  });

  it('that fails a creation runs again for a scale, and is deleted', async ({ expect }) => {
    const { kube, namespace } = fixture;
    const request = await fixture.create('stillborn', { image: 'shop:1-exit-1', release });
    const scale = await fixture.change('stillborn', 'SCALE', (spec) => ({ ...spec, replicas: 2 }));
    expect((await fixture.finished(scale)).error?.code).toBe('release-failed');
    expect(await fixture.find('stillborn')).toBeNull();
    expect(await listJobs(request)).toHaveLength(2);
    // Somebody else takes the name.
    const labels = { app: 'other' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'a', image: 'a:1' }] } };
    const spec = { replicas: 0, selector: { matchLabels: labels }, template };
    const metadata = { namespace, name: 'stillborn' };
    await kube.create(deployments, { metadata, spec }, { fieldManager: 'kubectl' });
    await fixture.finished(await fixture.change('stillborn', 'DELETE'));
    expect(await listJobs(request)).toEqual([]);
    expect(await getImage('stillborn')).toBe('a:1');
  });

  it('does not wait for an injected sidecar, and ends it', async ({ expect }) => {
    beforeCreate.set('Job/meshed-', (job: Job) =>
      (required(job.spec?.template.spec, 'the pod').containers as object[]).push({
        name: 'proxy',
        image: 'proxy:1',
      }),
    );
    const request = await fixture.create('meshed', { release });
    expect((await fixture.finished(request)).status).toBe('SUCCESS');
    expect((await listJobs(request))[0]?.spec?.activeDeadlineSeconds).toBeLessThan(120);
  });

  it.for([
    ['brief', 'shop:1', 'succeeded'],
    ['broken', 'shop:1-exit-3', 'failed'],
  ] as const)(
    'keeps the result of %s, whose Job expires at once',
    async ([name, image, status], { expect }) => {
      beforeCreate.set(`Job/${name}-`, (job: Job) =>
        Object.assign(job.spec ?? {}, { ttlSecondsAfterFinished: 0 }),
      );
      const request = await fixture.create(name, { image, release });
      await fixture.finished(request);
      const record = (await getRevision(request)).release;
      expect(record?.status).toBe(status);
      expect(record?.reason).not.toBe('JobDeleted');
      await eventually(async () => expect(await listJobs(request)).toEqual([]), wait);
    },
  );

  it('fails early if Kubernetes rejects its pod, as a quota does', async ({ expect }) => {
    const request = await fixture.create('podless', { release, serviceAccountName: 'missing' });
    expect((await fixture.finished(request)).error?.message).toMatch(/could not start: .*missing/);
    // The worker already acts on the earlier condition FailureTarget.
    await eventually(async () => {
      const { conditions } = (await listJobs(request))[0]?.status ?? {};
      expect(conditions).toContainEqual(expect.objectContaining({ type: 'Failed' }));
    }, wait);
  });

  it('does not start for a change that Kubernetes rejects', async ({ expect }) => {
    const request = await fixture.create('invalid', { release, minReadySeconds: -1 });
    expect((await fixture.finished(request)).error?.code).toBe('refused-by-kubernetes');
    expect(countJobs('invalid')).toBe(0);
  });

  it('is stopped by a rollback, which waits for its pod', async ({ expect }) => {
    await fixture.finished(await fixture.create('undone', { image: 'shop:1' }));
    await eventually(async () => {
      await fixture.wakeSync('undone');
      const seen = await fixture.requests.getDeployment({ userId: null }, 'undone');
      expect(seen?.health).toBe('Healthy');
    }, wait);
    const stopped = await update('undone', hanging);
    await untilRunning(stopped);
    const rollback = await fixture.finished(await fixture.change('undone', 'ROLLBACK'));
    expect(rollback.status).toBe('SUCCESS');
    expect((await getRevision(stopped)).error?.code).toBe('release-stopped');
    expect((await listPods(stopped)).map(({ status }) => status?.phase)).not.toContain('Running');
    expect(await getImage('undone')).toBe('shop:1');
  });

  it('fails if its Job vanishes, and the next one waits for the pod', async ({ expect }) => {
    const { kube, namespace } = fixture;
    const request = await fixture.create('vanished', hanging);
    await untilRunning(request);
    const name = (await getRevision(request)).release?.job ?? '';
    await kube.delete(jobs, { namespace, name }, { propagationPolicy: 'Orphan' });
    const next = await update('vanished', { image: 'shop:3' });
    await eventually(async () => {
      expect((await getRevision(next)).error?.code).toBe('release-running');
    }, wait);
    expect((await getRevision(request)).release?.reason).toBe('JobDeleted');
    const [pod] = await listPods(request);
    await kube.delete(pods, { namespace, name: pod?.metadata.name ?? '' });
    expect((await fixture.finished(next)).status).toBe('SUCCESS');
  });

  it('is not repeated by a replay', async ({ expect }) => {
    beforeCreate.set('Deployment/replayed', () => {
      throw new KubeError({ operation: 'test', status: 500, reason: '', message: 'failed' });
    });
    const request = await fixture.create('replayed', { release });
    expect((await fixture.finished(request)).deadLettered).toBe(true);
    beforeCreate.delete('Deployment/replayed');
    const page = { limit: 1, after: null };
    const { items } = await fixture.deadLetters.listDeadLetters(actor, {}, page);
    await fixture.requests.transaction(async (tx) => {
      const replay = await lockDeadLetter(tx, actor, items[0]?.id ?? '');
      return replay.kind === 'replayable' && addReplay(tx, replay, actor);
    });
    await fixture.wakeRevision('replayed');
    expect((await fixture.finished(request)).status).toBe('SUCCESS');
    expect(countJobs('replayed')).toBe(1);
  });

  it('or any other open revision hides no drift, and causes none', async ({ expect }) => {
    const { kube, namespace, requests } = fixture;
    const key = { namespace, name: 'halfway' };
    const expectDrift = (expected: readonly string[]) =>
      eventually(async () => {
        const { drift = [] } = (await requests.getDeployment(actor, key.name)) ?? {};
        expect(drift.map(({ kind, reason }) => `${kind} ${reason}`)).toEqual(expected);
      }, wait);
    const fields = { service: { ports: [{ port: 80 }] }, disruptionBudget: { maxUnavailable: 1 } };
    await fixture.finished(await fixture.create(key.name, fields));
    await eventually(async () => (await requests.getDeployment(actor, key.name)) !== null, wait);

    // The revision changes the Service, and then can't create its CronJob.
    beforeCreate.set('CronJob/halfway', () => {
      const error = { operation: 'test', status: 503, reason: '', message: 'unavailable' };
      throw new KubeError({ ...error, retryAfterMs: 2_000 });
    });
    const request = await update(key.name, {
      service: { ports: [{ port: 81 }] },
      jobs: [{ name: 'report', schedule: '0 3 * * *', command: ['report'] }],
    });
    await eventually(async () => (await getRevision(request)).error !== null, wait);
    await kube.delete(podDisruptionBudgets, key);
    await expectDrift(['PodDisruptionBudget ObjectMissing']);
    expect((await getRevision(request)).status).toBe('OPEN');
    beforeCreate.delete('CronJob/halfway');
    expect((await fixture.finished(request)).status).toBe('SUCCESS');
  });

  it('leaves nothing when its creation is deleted', async ({ expect }) => {
    const files = [{ path: '/etc/shop.toml', content: 'a = 1' }];
    const request = await fixture.create('unborn', { ...hanging, files });
    await untilRunning(request);
    const labelSelector = `windlass.dev/request=${request.id}`;
    const listMaps = async () =>
      (await fixture.kube.list(configMaps, { ...select(request), labelSelector })).items;
    expect(await listMaps()).toHaveLength(1);
    const deletion = await fixture.finished(await fixture.change('unborn', 'DELETE'));
    expect(deletion.status).toBe('SUCCESS');
    expect([...(await listJobs(request)), ...(await listMaps())]).toEqual([]);
  });

  it('delays no other deployment, even if twenty hang', { concurrent: false }, async ({
    expect,
  }) => {
    const names = Array.from({ length: 20 }, (_, index) => `hanging${index}`);
    await Promise.all(names.map((name) => fixture.create(name, hanging)));
    await eventually(() => expect(names.filter(countJobs)).toHaveLength(20), wait);
    expect((await fixture.finished(await fixture.create('bystander'))).status).toBe('SUCCESS');
    expect(await fixture.find('hanging0')).toBeNull();
  });
});
