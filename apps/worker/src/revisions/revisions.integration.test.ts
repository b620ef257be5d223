import { type DeploymentSpec, toDeployment } from '@windlass/deployment-model';
import { deployments, horizontalPodAutoscalers, services } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { accept, type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';

let fixture: WorkerFixture;
let stop: () => Promise<void>;

beforeAll(async () => {
  fixture = await workerFixture();
  stop = fixture.start();
});
afterAll(async () => {
  await fixture?.close();
});

describe('a revision', () => {
  it('creates the Deployment, with our labels and its revision', async () => {
    const request = await fixture.create('web', { replicas: 2, env: [{ name: 'A', value: '1' }] });
    expect(await fixture.finished(request)).toMatchObject({ status: 'SUCCESS', error: null });
    const live = await fixture.find('web');
    expect(live?.metadata.labels).toMatchObject({ 'app.kubernetes.io/managed-by': 'windlass' });
    expect(live?.metadata.annotations).toMatchObject({
      'windlass.dev/revision': String(request.revision),
      'windlass.dev/request': request.id,
    });
    expect(live?.spec?.replicas).toBe(2);
    // The row is updated while the revision finishes, not before.
    await eventually(async () => {
      const row = await fixture.requests.getDeployment({ userId: 'ada' }, 'web');
      expect(row).toMatchObject({ identifier: 'web', replicas: 2, uid: live?.metadata.uid });
    });
  });

  it("updates the Deployment, and removes fields that the new spec doesn't have", async () => {
    await fixture.finished(
      await fixture.create('env', {
        env: [
          { name: 'A', value: '1' },
          { name: 'B', value: '2' },
        ],
      }),
    );
    const changed = await fixture.change('env', 'UPDATE', (spec) => ({
      ...spec,
      image: 'nginx:1.28',
      env: [{ name: 'B', value: '3' }],
    }));
    expect(await fixture.finished(changed)).toMatchObject({ status: 'SUCCESS', type: 'UPDATE' });
    const live = await fixture.find('env');
    const container = live?.spec?.template?.spec?.containers[0];
    expect(container?.image).toBe('nginx:1.28');
    expect(container?.['env']).toEqual([{ name: 'B', value: '3' }]);
  });

  it('deletes the Deployment, and frees its identifier', async () => {
    await fixture.finished(await fixture.create('gone'));
    const deleted = await fixture.change('gone', 'DELETE');
    expect(await fixture.finished(deleted)).toMatchObject({ status: 'SUCCESS', type: 'DELETE' });
    expect(await fixture.find('gone')).toBeNull();
    expect(await fixture.requests.getDeployment({ userId: 'ada' }, 'gone')).toBeNull();
    const again = await fixture.create('gone');
    expect(again.revision).toBeGreaterThan(deleted.revision);
    expect(await fixture.finished(again)).toMatchObject({ status: 'SUCCESS' });
  });

  it('never takes over a foreign Deployment, and reports it', async () => {
    const foreign = toDeployment(
      { image: 'foreign:1', replicas: 1 },
      {
        identifier: 'theirs',
        namespace: fixture.namespace,
        userId: 'x',
        userLabel: 'x',
        requestId: 'x',
        installation: 'x',
        revision: 1,
      },
    );
    const labels = { app: 'theirs' };
    await fixture.kube.create(
      deployments,
      {
        ...foreign,
        metadata: { name: 'theirs', namespace: fixture.namespace, labels },
        spec: {
          ...foreign.spec,
          selector: { matchLabels: labels },
          template: { ...foreign.spec.template, metadata: { labels } },
        },
      },
      { fieldManager: 'other-tool' },
    );
    const finished = await fixture.finished(await fixture.create('theirs'));
    expect(finished).toMatchObject({ status: 'FAILURE', error: { code: 'foreign-object' } });
    const live = await fixture.find('theirs');
    expect(live?.spec?.template?.spec?.containers[0]?.image).toBe('foreign:1');
    const deleted = await fixture.finished(await fixture.change('theirs', 'DELETE'));
    expect(deleted.status).toBe('SUCCESS');
    expect(await fixture.find('theirs')).not.toBeNull();
  });

  it("fails immediately with Kubernetes' message if it is rejected", async () => {
    const finished = await fixture.finished(
      await fixture.create('bad', { resources: { limits: { 'not a resource': '1' } } }),
    );
    expect(finished).toMatchObject({ status: 'FAILURE', attempts: 1, deadLettered: false });
    expect(finished.error?.message).toContain('not a resource');
  });

  it('fails immediately if the namespace is missing', async () => {
    const request = await accept(fixture.requests, 'no-such-namespace', 'nowhere');
    await fixture.wakeRevision('nowhere');
    const finished = await fixture.finished(request);
    expect(finished).toMatchObject({ status: 'FAILURE', attempts: 1 });
    expect(finished.error?.message).toContain('no-such-namespace');
  });

  it("doesn't change the replicas if an autoscaler sets them", async () => {
    const { kube, namespace } = fixture;
    await fixture.finished(await fixture.create('scaled', { replicas: 2 }));
    await kube.create(
      horizontalPodAutoscalers,
      {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: 'scaled', namespace },
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'scaled' },
          minReplicas: 4,
          maxReplicas: 6,
        },
      },
      { fieldManager: 'other-tool' },
    );
    await eventually(async () => (await fixture.find('scaled'))?.spec?.replicas === 4, {
      deadlineMs: 60_000,
    });
    const changed = await fixture.change('scaled', 'UPDATE', (spec) => ({
      ...spec,
      image: 'nginx:1.28',
    }));
    expect((await fixture.finished(changed)).status).toBe('SUCCESS');
    const live = await fixture.find('scaled');
    expect(live?.spec?.replicas).toBe(4);
    expect(live?.spec?.template?.spec?.containers[0]?.image).toBe('nginx:1.28');
    const scaling = await fixture.change('scaled', 'SCALE', (spec) => ({ ...spec, replicas: 9 }));
    expect(await fixture.finished(scaling)).toMatchObject({
      status: 'FAILURE',
      error: {
        code: 'autoscaled',
        message: expect.stringContaining('HorizontalPodAutoscaler scaled'),
      },
    });
  }, 120_000);

  it('changes nothing if one of its objects is rejected', async () => {
    const { kube, namespace } = fixture;
    const ports = [{ port: 80 }];
    await fixture.finished(await fixture.create('whole', { service: { ports } }));
    const rejected = await fixture.change('whole', 'UPDATE', ({ service: _service, ...spec }) => ({
      ...spec,
      resources: { limits: { 'not a resource': '1' } },
    }));
    expect(await fixture.finished(rejected)).toMatchObject({ status: 'FAILURE' });
    expect(await kube.get(services, { namespace, name: 'whole' })).toBeDefined();
    // The Deployment alone would be accepted, but the Service is rejected.
    const other = await fixture.change('whole', 'UPDATE', (spec) => ({
      ...spec,
      image: 'nginx:new',
      service: { ports: [{ port: 80, name: 'Not a name' }] },
    }));
    expect(await fixture.finished(other)).toMatchObject({ status: 'FAILURE' });
    const live = await fixture.find('whole');
    expect(live?.spec?.template?.spec?.containers[0]?.image).toBe('nginx:1.27');
  });

  it('finishes a deletion only once the object is gone, and reports what blocks it', async () => {
    const { kube, namespace } = fixture;
    await fixture.finished(await fixture.create('held'));
    const hold = (finalizers: readonly string[] | null) =>
      kube.mergePatch(
        deployments,
        { namespace, name: 'held' },
        { metadata: { finalizers } },
        { fieldManager: 'other-tool' },
      );
    await hold(['example.com/dns']);
    const deleted = await fixture.change('held', 'DELETE');
    await eventually(async () => {
      const row = await fixture.requests.getDeployment({ userId: 'ada' }, 'held');
      await fixture.wakeSync('held');
      expect(row).toMatchObject({
        health: 'Deleting',
        healthMessage: expect.stringContaining('example.com/dns'),
      });
    });
    const request = await fixture.requests.getRequest({ userId: 'ada' }, deleted.id);
    expect(request?.status).toBe('CREATED');
    await hold(null);
    expect(await fixture.finished(deleted)).toMatchObject({ status: 'SUCCESS' });
  });

  it('creates a Service if the spec has one, and removes it with the field', async () => {
    const { kube, namespace } = fixture;
    const ports = [{ port: 80, targetPort: 8080 }];
    await fixture.finished(
      await fixture.create('fronted', { ports: [{ containerPort: 8080 }], service: { ports } }),
    );
    const service = await kube.get(services, { namespace, name: 'fronted' });
    expect(service.metadata.ownerReferences?.[0]).toMatchObject({ kind: 'Deployment' });
    await fixture.finished(
      await fixture.change('fronted', 'UPDATE', ({ service: _service, ...spec }) => spec),
    );
    await expect(kube.get(services, { namespace, name: 'fronted' })).rejects.toMatchObject({
      status: 404,
    });
  });

  it.each<[string, Partial<DeploymentSpec>, Partial<DeploymentSpec>]>([
    ['strategy', {}, { strategy: { type: 'Recreate' } }],
    [
      'probe',
      { livenessProbe: { httpGet: { path: '/', port: 80 } } },
      { livenessProbe: { tcpSocket: { port: 80 } } },
    ],
    [
      'volume',
      { volumes: [{ name: 'data', mountPath: '/data', configMap: { name: 'some' } }] },
      { volumes: [{ name: 'data', mountPath: '/data', emptyDir: {} }] },
    ],
  ])(
    'changes to another kind of %s, even after other changes',
    async (identifier, before, after) => {
      await fixture.finished(await fixture.create(identifier, before));
      await fixture.finished(
        await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, image: 'nginx:1.28' })),
      );
      const changed = await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, ...after }));
      expect(await fixture.finished(changed)).toMatchObject({ status: 'SUCCESS', error: null });
    },
  );

  it('applies queued revisions in order, each once', async () => {
    const request = await fixture.create('queue');
    for (let replicas = 2; replicas <= 6; replicas += 1) {
      await fixture.change('queue', 'SCALE', (spec) => ({ ...spec, replicas }));
    }
    await fixture.finished(request);
    expect((await fixture.find('queue'))?.spec?.replicas).toBe(6);
    const { items } = await fixture.requests.listRevisions({ userId: 'ada' }, 'queue', {
      limit: 50,
      after: null,
    });
    expect(items.map(({ status, attempts }) => ({ status, attempts }))).toEqual(
      Array.from({ length: 6 }, () => ({ status: 'SUCCESS', attempts: 1 })),
    );
  });
});

describe('after PostgreSQL has lost its latest changes, in a failover or a restore', () => {
  it.each([1, 5])('a change based on the outdated spec fails (%i revisions lost)', async (lost) => {
    const name = `restored-${lost}`;
    const { id, revision } = await fixture.finished(await fixture.create(name));
    // Until the deployment has settled, a recheck could catch up with the cluster before the change.
    await eventually(async () => {
      await fixture.wakeSync(name);
      const row = await fixture.requests.getDeployment({ userId: 'ada' }, name);
      expect(row?.health).toBe('Healthy');
    });
    const metadata = { annotations: { 'windlass.dev/revision': String(revision + lost) } };
    const key = { namespace: fixture.namespace, name };
    await fixture.kube.mergePatch(deployments, key, { metadata }, { fieldManager: 'windlass' });
    const image = 'nginx:new';
    const setImage = () => fixture.change(name, 'UPDATE', (spec) => ({ ...spec, image }));
    const running = async () => (await fixture.find(name))?.spec?.template?.spec?.containers[0];
    await setImage();
    const adopted = { operation: 'ADOPT', status: 'SUCCESS', revision: revision + lost + 1 };
    await eventually(async () => {
      expect(await fixture.requests.getRequest({ userId: null }, id)).toMatchObject(adopted);
    });
    expect(await running()).toMatchObject({ image: 'nginx:1.27' });
    await fixture.finished(await setImage());
    expect(await running()).toMatchObject({ image });
  });
});

describe('a message', () => {
  it('delivered twice gives the same final state as once', async () => {
    const request = await fixture.create('twice');
    await fixture.wakeRevision('twice');
    await fixture.wakeRevision('twice');
    await fixture.finished(request);
    const live = await fixture.find('twice');
    for (let repeat = 0; repeat < 5; repeat += 1) {
      await fixture.wakeRevision('twice');
      await fixture.wakeSync('twice');
    }
    const scaled = await fixture.change('twice', 'SCALE', (spec) => ({ ...spec, replicas: 3 }));
    await fixture.finished(scaled);
    const { items } = await fixture.requests.listRevisions({ userId: 'ada' }, 'twice', {
      limit: 50,
      after: null,
    });
    expect(items.map(({ attempts }) => attempts)).toEqual([1, 1]);
    const after = await fixture.find('twice');
    expect(after?.metadata.uid).toBe(live?.metadata.uid);
    expect(after?.spec?.replicas).toBe(3);
  });

  it('that was lost is replaced by the sweeper', async () => {
    const request = await accept(fixture.requests, fixture.namespace, 'lost');
    expect(await fixture.finished(request)).toMatchObject({ status: 'SUCCESS' });
  });
});

describe('the worker', () => {
  it('shuts down in order, and another one continues', async () => {
    await stop();
    const request = await fixture.create('handed-over');
    fixture.start();
    expect(await fixture.finished(request)).toMatchObject({ status: 'SUCCESS' });
  });
});
