/**
 * Observes the namespace of one side. During a turn, only a watch of the pods' metadata runs, which
 * takes little CPU from the side. It dates the pods' last change. Afterwards, lists check the result.
 */
import { deepStrictEqual } from 'node:assert';
import { compareText } from '@windlass/base';
import { deployments, type KubeClient, listAndWatch, pods, services } from '@windlass/kube';
import { type Deployment, findPodCondition, type Pod } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import { listComponents, type Release } from './release.ts';

export type Observer = Disposable & {
  /** When a pod was last created, changed or deleted, by `performance.now()`. */
  readonly getChangedAtMs: () => number;
  /** Waits until the namespace has exactly this release, with a ready pod for each Deployment. */
  readonly waitFor: (release: Release) => Promise<void>;
  readonly waitUntilEmpty: () => Promise<void>;
  /** The specs of a Deployment and its Service, without names, labels and addresses. */
  readonly readSpecs: (name: string) => Promise<object>;
};

export async function observeNamespace(kube: KubeClient, namespace: string): Promise<Observer> {
  /** The resource version of each pod, by its name. */
  const watched = new Map<string, string>();
  let changedAtMs = 0;
  const watching = new AbortController();
  const watch = listAndWatch({
    client: kube,
    resource: pods,
    namespace,
    signal: watching.signal,
    onEvent: ({ type, name, resourceVersion }) => {
      changedAtMs = performance.now();
      if (type === 'deleted') watched.delete(name);
      else watched.set(name, resourceVersion);
    },
  });
  await watch.synced;

  const waitFor = async (release: Release): Promise<void> => {
    // Lists would slow down the removal of the old pods, which is still being measured.
    await eventually(() => watched.size === release.size);
    await eventually(async () => {
      const { items } = await kube.listAll(pods, { namespace });
      checkPods(items, release);
      const versions = items.map(
        ({ metadata }) => [metadata.name, metadata.resourceVersion] as const,
      );
      deepStrictEqual(watched, new Map(versions), 'the watch is behind the list of pods');
    });
    await eventually(() => checkObjects(kube, namespace, release));
  };
  return {
    getChangedAtMs: () => changedAtMs,
    waitFor,
    waitUntilEmpty: () => waitFor({ name: '', size: 0, tag: '' }),
    readSpecs: (name) => readSpecs(kube, namespace, name),
    [Symbol.dispose]: () => watching.abort(),
  };
}

/** @throws unless each image of the release has one ready pod, and no other pod is left */
function checkPods(found: readonly Pod[], release: Release): void {
  const states = found.map((pod) => {
    const isReady = findPodCondition(pod, 'Ready')?.status === 'True';
    const isServing = isReady && pod.metadata.deletionTimestamp === undefined;
    return `${pod.spec?.containers[0]?.image} ${isServing ? 'serves' : 'does not serve'}`;
  });
  const expected = listComponents(release).map(({ image }) => `${image} serves`);
  deepStrictEqual(states.toSorted(), expected.toSorted());
}

/** @throws unless the namespace has the release's Deployments and Services, and no others */
async function checkObjects(kube: KubeClient, namespace: string, release: Release): Promise<void> {
  const expected = listComponents(release)
    .map(({ name }) => name)
    .toSorted();
  const { items } = await kube.listAll(deployments, { namespace });
  const deploymentStates = items.map(
    (each) => `${each.metadata.name}${isAvailable(each) ? '' : ' is unavailable'}`,
  );
  deepStrictEqual(deploymentStates.toSorted(), expected);
  const allServices = await kube.listMetadata(services, { namespace });
  // The namespace `default` also has the API server's own Service.
  const serviceNames = allServices
    .map(({ metadata }) => metadata.name ?? '')
    .filter((name) => name !== 'kubernetes');
  deepStrictEqual(serviceNames.toSorted(compareText), expected);
}

function isAvailable({ metadata, status }: Deployment): boolean {
  const isCurrent = status?.observedGeneration === metadata.generation;
  return isCurrent && status?.updatedReplicas === 1 && status.availableReplicas === 1;
}

async function readSpecs(kube: KubeClient, namespace: string, name: string): Promise<object> {
  const { spec: deployment } = await kube.get(deployments, { namespace, name });
  const { spec: service } = await kube.get(services, { namespace, name });
  return {
    deployment: { ...deployment, selector: null, template: deployment?.template.spec },
    service: { ...service, selector: null, clusterIP: null, clusterIPs: null },
  };
}
