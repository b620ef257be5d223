/** The pods of the consumers' StatefulSet in the local cluster. */
import {
  connectKube,
  findObject,
  formatSelector,
  type KubeClient,
  listAndWatch,
  namespaces,
  pods,
  statefulSets,
  toKubeconfigSource,
} from '@windlass/kube';
import { createMetrics, type Log } from '@windlass/telemetry';
import type { StreamsSettings } from '../fleet/settings.ts';
import { kubectl } from './kubectl.ts';
import type { PodListener, PodSource } from './pod-source.ts';
import { namespaceObject, podGraceMs, podLabels, statefulSetObject } from './stateful-set.ts';

const fieldManager = 'windlass-stack';

/** Creates the StatefulSet. If it exists, its number of replicas stays unchanged. */
export async function openClusterPods(
  settings: StreamsSettings,
  log: Log,
  signal: AbortSignal,
): Promise<PodSource> {
  const { namespace, statefulSetName: name } = settings;
  const metrics = createMetrics('streams');
  const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
  const findStatefulSet = () => findObject(kube, statefulSets, { namespace, name, signal });
  await kube.apply(namespaces, namespaceObject(settings), { fieldManager, signal });
  if ((await findStatefulSet()) === null) {
    const object = statefulSetObject(settings, settings.initialReplicas);
    await kube.create(statefulSets, object, { fieldManager, signal });
  }
  let watchStopped = Promise.resolve();
  return {
    follow: (listener) => {
      watchStopped = watchPods(kube, settings, listener, signal);
    },
    readReplicas: async () => {
      const found = await findStatefulSet();
      if (found === null) throw new Error(`StatefulSet ${namespace}/${name} doesn't exist`);
      return found.spec?.replicas ?? 1;
    },
    getEnvironment: () => ({ STATEFULSET_NAME: name, STATEFULSET_NAMESPACE: namespace }),
    patchStatus: (pod, status) =>
      kubectl(
        'patch',
        'pod',
        pod,
        `--namespace=${namespace}`,
        '--subresource=status',
        '--type=strategic',
        `--patch=${JSON.stringify(status)}`,
      ),
    close: async () => {
      await watchStopped;
      kube.close();
    },
  };
}

/** Resolves when the watch has stopped. */
function watchPods(
  client: KubeClient,
  settings: StreamsSettings,
  listener: PodListener,
  signal: AbortSignal,
): Promise<void> {
  const watch = listAndWatch({
    client,
    resource: pods,
    namespace: settings.namespace,
    labelSelector: formatSelector({ matchLabels: podLabels(settings) }),
    signal,
    onEvent: ({ name, object, type, uid }) => {
      if (type === 'deleted' || object === null) {
        listener.podGone({ name, uid });
        return;
      }
      const isDeleting = object.metadata.deletionTimestamp !== undefined;
      listener.sawPod({ name, uid, isDeleting, graceMs: podGraceMs });
    },
  });
  return watch.stopped;
}
