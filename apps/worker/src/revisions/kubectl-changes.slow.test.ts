/** You can use kubectl alongside the API: changes that were made with kubectl are kept. */
import {
  cronJobs,
  deployments,
  horizontalPodAutoscalers,
  ingresses,
  podDisruptionBudgets,
  type Resource,
  replicaSets,
  services,
} from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';

let fixture: WorkerFixture;
beforeAll(async () => {
  fixture = await workerFixture();
  fixture.start();
});
afterAll(async () => {
  await fixture?.close();
});

describe('a deletion after kubectl delete --cascade=orphan', () => {
  const kinds: readonly Resource[] = [
    services,
    ingresses,
    horizontalPodAutoscalers,
    podDisruptionBudgets,
    cronJobs,
  ];

  async function listKinds(identifier: string) {
    const { kube, namespace } = fixture;
    const found = [];
    for (const resource of kinds) {
      const { items } = await kube.listAll(resource, { namespace });
      if (items.some(({ metadata }) => metadata.name?.startsWith(identifier)))
        found.push(resource.kind);
    }
    return found;
  }

  /** The garbage collector does this too, but only for the dependents that it has already seen. */
  async function removeOwners(identifier: string): Promise<void> {
    const { kube, namespace } = fixture;
    const patch = { metadata: { ownerReferences: null } };
    for (const resource of kinds) {
      const { items } = await kube.listAll(resource, { namespace });
      for (const { name = '' } of items.map(({ metadata }) => metadata)) {
        if (!name.startsWith(identifier)) continue;
        await kube.mergePatch(resource, { namespace, name }, patch, { fieldManager: 'test' });
      }
    }
  }

  it('removes the orphans, except one that another tool has taken over', async () => {
    const { kube, namespace } = fixture;
    const name = 'orphaned';
    const created = await fixture.create(name, {
      image: 'nginx:1.27',
      resources: { requests: { cpu: '10m' } },
      service: { ports: [{ port: 80 }] },
      ingress: { host: 'orphaned.example.com' },
      autoscale: { min: 1, max: 2, cpu: 80 },
      disruptionBudget: { maxUnavailable: 1 },
      jobs: [{ name: 'nightly', schedule: '0 3 * * *', command: ['true'] }],
    });
    expect(await fixture.finished(created)).toMatchObject({ status: 'SUCCESS' });
    await removeOwners(name);
    await kube.delete(deployments, { namespace, name }, { propagationPolicy: 'Orphan' });
    await eventually(async () => expect(await fixture.find(name)).toBeNull());
    const path = '/metadata/labels/app.kubernetes.io~1managed-by';
    await kube.jsonPatch(ingresses, { namespace, name }, [{ op: 'replace', path, value: 'Helm' }], {
      fieldManager: 'helm',
    });
    expect(await listKinds(name)).toHaveLength(kinds.length);

    const deleted = await fixture.change(name, 'DELETE');
    expect(await fixture.finished(deleted)).toMatchObject({ status: 'SUCCESS' });
    expect(await listKinds(name)).toEqual(['Ingress']);
  });
});

describe('changes with kubectl are kept', () => {
  const fetchImage = async (name: string) =>
    (await fixture.find(name))?.spec?.template?.spec?.containers[0]?.image;

  it('a restart keeps the result of kubectl rollout undo', async () => {
    const { namespace } = fixture;
    const identifier = 'undone';
    await fixture.finished(await fixture.create(identifier, { image: 'nginx:good' }));
    await waitForReplicaSet(identifier, 'nginx:good');
    const bad = await fixture.change(identifier, 'UPDATE', (spec) => ({
      ...spec,
      image: 'nginx:bad',
    }));
    await fixture.finished(bad);
    await undoRollout(fixture, identifier);
    expect(await fetchImage(identifier)).toBe('nginx:good');
    await fixture.wakeSync(identifier);
    await eventually(async () => {
      const row = await fixture.requests.getDeployment({ userId: 'ada' }, identifier);
      expect(row?.image).toBe('nginx:good');
      expect(row?.outsideChanges).toMatchObject([{ manager: 'kubectl-rollout' }]);
    });
    const restarted = await fixture.change(identifier, 'RESTART', (spec) => ({
      ...spec,
      restartedAt: new Date().toISOString(),
    }));
    expect(await fixture.finished(restarted)).toMatchObject({ status: 'SUCCESS' });
    expect(restarted.revision).toBe(bad.revision + 1);
    const live = await fixture.kube.get(deployments, { namespace, name: identifier });
    expect(live.spec?.template?.metadata?.annotations).toHaveProperty('windlass.dev/restarted-at');
    expect(await fetchImage(identifier)).toBe('nginx:good');
  });

  it('a rollback restores both kubectl changes and API settings', async () => {
    const { namespace, kube } = fixture;
    const identifier = 'restored';
    await fixture.finished(await fixture.create(identifier, { image: 'nginx:1.27' }));
    const path = '/spec/template/spec/containers/0/image';
    const edit = [{ op: 'replace', path, value: 'nginx:1.28' }] as const;
    await kube.jsonPatch(deployments, { namespace, name: identifier }, edit, {
      fieldManager: 'kubectl-set',
    });
    const env = [{ name: 'MODE', value: 'fast' }];
    const changed = await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, env }));
    await fixture.finished(changed);
    await eventually(async () => {
      await fixture.wakeSync(identifier);
      const row = await fixture.requests.getDeployment({ userId: 'ada' }, identifier);
      expect(row).toMatchObject({ revision: changed.revision, health: 'Healthy' });
    });
    const broken = { image: 'nginx:bad', env: [] };
    await fixture.finished(
      await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, ...broken })),
    );
    await fixture.finished(await fixture.change(identifier, 'ROLLBACK'));
    const live = await fixture.find(identifier);
    expect(live?.spec?.template?.spec?.containers).toMatchObject([{ image: 'nginx:1.28', env }]);
  });

  it('a rollback restores settings that only kubectl can make, like an undo', async () => {
    const identifier = 'exact';
    const env = [{ name: 'ADDRESS', value: 'fixed' }];
    await fixture.finished(await fixture.create(identifier, { image: 'nginx:good', env }));
    const source = { valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'status.podIP' } } };
    const edit = [
      { op: 'add', path: '/spec/template/spec/enableServiceLinks', value: false },
      {
        op: 'replace',
        path: '/spec/template/spec/containers/0/env',
        value: [{ name: 'ADDRESS', ...source }],
      },
    ] as const;
    await fixture.kube.jsonPatch(
      deployments,
      { namespace: fixture.namespace, name: identifier },
      edit,
      { fieldManager: 'kubectl-patch' },
    );
    await eventually(async () => {
      await fixture.wakeSync(identifier);
      const row = await fixture.requests.getDeployment({ userId: 'ada' }, identifier);
      expect(row?.outsideChanges).toMatchObject([{ manager: 'kubectl-patch' }]);
      expect(row?.health).toBe('Healthy');
    });
    const good = (await fixture.find(identifier))?.spec?.template;
    await fixture.finished(
      await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, env, image: 'nginx:bad' })),
    );
    await fixture.finished(await fixture.change(identifier, 'ROLLBACK'));
    expect((await fixture.find(identifier))?.spec?.template).toEqual(good);
  });

  it('a rollback restores kubectl changes that the watcher has not reported yet', async () => {
    const { namespace, kube } = fixture;
    const identifier = 'hasty';
    await fixture.finished(await fixture.create(identifier, { image: 'nginx:good' }));
    const path = '/spec/template/spec/terminationGracePeriodSeconds';
    const edit = [{ op: 'add', path, value: 61 }] as const;
    await kube.jsonPatch(deployments, { namespace, name: identifier }, edit, {
      fieldManager: 'kubectl-patch',
    });
    await eventually(async () => {
      const { metadata, status } = await kube.get(deployments, { namespace, name: identifier });
      expect(status).toMatchObject({
        observedGeneration: metadata.generation,
        updatedReplicas: 1,
        replicas: 1,
        availableReplicas: 1,
      });
    });
    await fixture.finished(
      await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, image: 'nginx:bad' })),
    );
    await fixture.finished(await fixture.change(identifier, 'ROLLBACK'));
    const { template } = (await fixture.find(identifier))?.spec ?? {};
    expect(template?.spec).toMatchObject({
      terminationGracePeriodSeconds: 61,
      containers: [{ image: 'nginx:good' }],
    });
  });

  it('a rollback also removes the labels that an undo has brought back', async () => {
    const identifier = 'labelled';
    const shows = (image: string) =>
      eventually(async () => {
        await fixture.wakeSync(identifier);
        const row = await fixture.requests.getDeployment({ userId: 'ada' }, identifier);
        expect(row).toMatchObject({ image, health: 'Healthy' });
      });
    await fixture.finished(await fixture.create(identifier, { image: 'nginx:good' }));
    await shows('nginx:good');
    const broken = { image: 'nginx:bad', labels: { canary: 'yes' } };
    await fixture.finished(
      await fixture.change(identifier, 'UPDATE', (spec) => ({ ...spec, ...broken })),
    );
    await waitForReplicaSet(identifier, 'nginx:bad');
    await fixture.finished(await fixture.change(identifier, 'ROLLBACK'));
    await undoRollout(fixture, identifier, 'nginx:bad');
    await shows('nginx:bad');
    await fixture.finished(await fixture.change(identifier, 'ROLLBACK'));
    const { template } = (await fixture.find(identifier))?.spec ?? {};
    expect(template?.spec?.containers).toMatchObject([{ image: 'nginx:good' }]);
    expect(template?.metadata?.labels).not.toHaveProperty('canary');
  });
});

/** Kubernetes creates no replica set for a template that is replaced before its controller sees it. */
function waitForReplicaSet(name: string, image: string): Promise<void> {
  const scope = { namespace: fixture.namespace, labelSelector: `app.kubernetes.io/name=${name}` };
  return eventually(async () => {
    const { items } = await fixture.kube.listAll(replicaSets, scope);
    expect(items.map(({ spec }) => spec?.template?.spec?.containers[0]?.image)).toContain(image);
  });
}

/** Like `kubectl rollout undo`: restores template and annotations of the previous replica set. */
async function undoRollout(
  { kube, namespace }: WorkerFixture,
  name: string,
  image = 'nginx:good',
): Promise<void> {
  const labelSelector = `app.kubernetes.io/name=${name}`;
  const before = await eventually(async () => {
    const { items } = await kube.listAll(replicaSets, { namespace, labelSelector });
    const previous = items.find(({ spec }) => spec?.template?.spec?.containers[0]?.image === image);
    if (previous === undefined || items.length === 1) throw new Error('not rolled out yet');
    return previous;
  });
  const { 'pod-template-hash': _, ...labels } = before.spec?.template?.metadata?.labels ?? {};
  const { 'deployment.kubernetes.io/revision': revision = '', ...annotations } =
    before.metadata.annotations ?? {};
  const template = { ...before.spec?.template, metadata: { labels } };
  const kept = { ...annotations, 'deployment.kubernetes.io/revision': revision };
  await kube.jsonPatch(
    deployments,
    { namespace, name },
    [
      { op: 'replace', path: '/spec/template', value: template },
      { op: 'replace', path: '/metadata/annotations', value: kept },
    ],
    { fieldManager: 'kubectl-rollout' },
  );
}
