import type { KubeClient } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import { expect, it, vi } from 'vitest';
import { readHealth, readHealthQuickly } from './read-health.ts';

const owned = (name: string, owner: string, more: object = {}) => ({
  metadata: { name, uid: name, ownerReferences: [{ uid: owner, name: owner }] },
  ...more,
});
const warning = (uid: string, reason: string) => ({
  metadata: { name: `${uid}.${reason}` },
  type: 'Warning',
  reason,
  message: `${uid}: ${reason}`,
  involvedObject: { uid },
});

/** Lists like Kubernetes does: filtered by the field selector, sorted by name, up to the limit. */
function createFakeCluster(objects: Readonly<Record<string, readonly object[]>>): KubeClient {
  const list = async (
    { plural }: { readonly plural: string },
    {
      fieldSelector = '',
      limit = 500,
    }: { readonly fieldSelector?: string; readonly limit?: number },
  ) => {
    const uid = /involvedObject\.uid=([^,]*)/.exec(fieldSelector)?.[1];
    const items = (objects[plural] ?? []).filter(
      (item) =>
        uid === undefined || JSON.stringify(item).includes(`"involvedObject":{"uid":"${uid}"}`),
    );
    return { items: items.slice(0, limit), resourceVersion: '7', continue: null };
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only lists are used
  return { list, listAll: list } as unknown as KubeClient;
}

const stuck = (name: string): Deployment => ({
  metadata: { name, namespace: 'busy', uid: name, generation: 1 },
  spec: { replicas: 1, selector: {}, template: {} },
  status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1 },
});

const creating = { name: 'web', state: { waiting: { reason: 'ContainerCreating' } } };
const creatingPod = owned('web-1-a', 'web-1', {
  status: { phase: 'Pending', containerStatuses: [creating] },
});

it('finds the reason for a stuck rollout even if the namespace has many others', async () => {
  const kube = createFakeCluster({
    replicasets: [owned('web-1', 'web')],
    pods: [creatingPod],
    events: [
      ...Array.from({ length: 1_000 }, (_, index) => warning(`other-${index}`, 'BackOff')),
      warning('web-1-a', 'FailedMount'),
    ],
  });
  const { health } = await readHealth(kube, stuck('web'), new AbortController().signal);
  expect(health).toMatchObject({
    reason: 'FailedMount',
    message: expect.stringContaining('web-1-a: FailedMount'),
  });
});

it.each([
  ['its pod is missing', [], 0],
  ['no kubelet has its pod yet', [owned('web-1-a', 'web-1', { status: { phase: 'Pending' } })], 0],
  ['the kubelet creates its container', [creatingPod], 1],
])('only lists the events that can explain a rollout if %s', async (_, pods, listsCount) => {
  const kube = createFakeCluster({ replicasets: [owned('web-1', 'web')], pods });
  const list = vi.spyOn(kube, 'list');
  await readHealth(kube, stuck('web'), new AbortController().signal);
  expect(list.mock.calls.filter(([{ plural }]) => plural === 'events')).toHaveLength(listsCount);
});

it('finds a single failing pod among hundreds', async () => {
  const ready = { conditions: [{ type: 'Ready', status: 'True' }] };
  const names = Array.from(
    { length: 300 },
    (_, index) => `web-1-${String(index).padStart(3, '0')}`,
  );
  const failing = { reason: 'Evicted', message: 'the node was low on memory', phase: 'Failed' };
  const kube = createFakeCluster({
    replicasets: [owned('web-1', 'web')],
    pods: [
      ...names.map((name) => owned(name, 'web-1', { status: ready })),
      owned('web-1-zzz', 'web-1', { status: failing }),
    ],
  });
  const { health } = await readHealth(kube, stuck('web'), new AbortController().signal);
  expect(health.message).toContain('web-1-zzz');
});

it("doesn't trust a complete rollout without its pods", async () => {
  const state = { running: { startedAt: new Date().toISOString() } };
  const lastState = { terminated: { exitCode: 1 } };
  const containerStatuses = [{ name: 'web', ready: true, restartCount: 6, state, lastState }];
  const kube = createFakeCluster({
    replicasets: [owned('web-1', 'web')],
    pods: [owned('web-1-a', 'web-1', { status: { containerStatuses } })],
  });
  const complete = { ...stuck('web'), status: { ...stuck('web').status, availableReplicas: 1 } };
  expect(await readHealthQuickly(kube, complete, new AbortController().signal)).toMatchObject({
    health: { health: 'Degraded', reason: 'ContainerExited' },
    isSettled: false,
    recheckInMs: expect.any(Number),
  });
});

it("doesn't blame a rollback for the deadline of the replica set that it replaces", async () => {
  const kube = createFakeCluster({ replicasets: [owned('web-1', 'web')], pods: [] });
  const message = 'ReplicaSet "web-2" has timed out progressing.';
  const conditions = [
    { type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded', message },
  ];
  const returning = { ...stuck('web'), status: { ...stuck('web').status, conditions } };
  const { health } = await readHealthQuickly(kube, returning, new AbortController().signal);
  expect(health.health).toBe('Progressing');
});
