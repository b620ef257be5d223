/**
 * A default storage class for a cluster with simulated pods. Binds its claims to volumes that exist
 * only as objects, and resizes them. Without a bound claim, the scheduler ignores a pod.
 */
import {
  persistentVolumeClaims as claims,
  findObject,
  type KubeClient,
  listAndWatch,
  storageClasses,
  persistentVolumes as volumes,
} from '@windlass/kube';
import type { Log } from '@windlass/telemetry';
import { createWorkQueue } from './work-queue.ts';

const fieldManager = 'simulated-volumes';

const storageClass = {
  metadata: {
    name: 'simulated',
    annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
  },
  provisioner: 'stand-in.windlass.dev/nothing',
  allowVolumeExpansion: true,
};

type VolumesOptions = {
  readonly kube: KubeClient;
  readonly log: Log;
  readonly signal: AbortSignal;
};

export async function installStorageClass(kube: KubeClient): Promise<void> {
  await kube.apply(storageClasses, storageClass, { fieldManager });
}

/** @returns a promise that resolves when the signal has aborted and all work has finished */
export async function provideVolumes({ kube, log, signal }: VolumesOptions): Promise<void> {
  const queue = createWorkQueue({
    work: (namespace, name) => reconcile(kube, namespace, name),
    log,
    events: { retry: 'volume_retry', failed: 'volume_failed' },
    signal,
  });
  await listAndWatch({
    client: kube,
    resource: claims,
    namespace: null,
    signal,
    onEvent: ({ namespace, name }) => queue.wake(namespace, name),
  }).stopped;
  await queue.finished();
}

async function reconcile(kube: KubeClient, namespace: string, name: string): Promise<void> {
  const claim = await findObject(kube, claims, { namespace, name });
  const volume = `${namespace}.${name}`;
  if (claim === null) return removeVolume(kube, volume);
  const { accessModes, storageClassName, volumeName, resources } = claim.spec ?? {};
  if (storageClassName !== storageClass.metadata.name) return;
  const storage = resources?.requests?.storage;
  if (claim.status?.phase === 'Bound' && claim.status.capacity?.storage === storage) return;
  const capacity = { storage };
  const description = {
    metadata: { name: volume },
    spec: {
      capacity,
      accessModes,
      storageClassName,
      claimRef: { kind: 'PersistentVolumeClaim', namespace, name },
      hostPath: { path: '/nonexistent' },
    },
  };
  await kube.apply(volumes, description, { fieldManager });
  if (volumeName === undefined) {
    // The scheduler checks this annotation, not the phase.
    const annotations = { ...claim.metadata.annotations, 'pv.kubernetes.io/bind-completed': 'yes' };
    const operations = [
      { op: 'test', path: '/metadata/resourceVersion', value: claim.metadata.resourceVersion },
      { op: 'add', path: '/spec/volumeName', value: volume },
      { op: 'add', path: '/metadata/annotations', value: annotations },
    ] as const;
    await kube.jsonPatch(claims, { namespace, name }, operations, { fieldManager });
  }
  const operations = Object.entries({ phase: 'Bound', accessModes, capacity }).map(
    ([field, value]) => ({ op: 'add', path: `/status/${field}`, value }) as const,
  );
  const write = { fieldManager, subresource: 'status' } as const;
  await kube.jsonPatch(claims, { namespace, name }, operations, write);
}

/** A finalizer protects volumes in use. No controller here removes it, so this function does. */
async function removeVolume(kube: KubeClient, name: string): Promise<void> {
  const key = { namespace: null, name };
  const volume = await findObject(kube, volumes, key);
  if (volume === null) return;
  if (volume.metadata.finalizers !== undefined) {
    const operations = [{ op: 'remove', path: '/metadata/finalizers' }] as const;
    await kube.jsonPatch(volumes, key, operations, { fieldManager });
  }
  await kube.delete(volumes, key);
}
