/** What a restore with CloudNativePG needs in addition to the steps of a creation. */
import {
  cloudNativePgKinds,
  type Driver,
  describeRecovery,
  explainFailedRecovery,
  isRestoring,
  OperationType,
  planRestoreCleanup,
  readRecovery,
  recoveryContainers,
} from '@windlass/database-model';
import { fieldManager, findObject, type KubeObject, pods } from '@windlass/kube';
import { type Cluster, type OperationContext, readLog } from './observe.ts';

/** The result is among the last lines, before those of the shutdown. */
const tailLines = 200;

/** Keeps the result of a restore until its operation is done. The operator deletes the log before. */
export const restoredName = 'windlass.dev/restored';

/** Runs in every check, because an older worker may have finished the operation. */
export async function cleanUpRestore(
  { kube, signal }: Cluster,
  driver: Driver,
  resource: KubeObject | null,
): Promise<void> {
  const patch = resource === null ? [] : planRestoreCleanup(resource);
  if (resource === null || patch.length === 0) return;
  const { namespace = null, name = '' } = resource.metadata;
  await kube.jsonPatch(driver.resource, { namespace, name }, patch, { fieldManager, signal });
}

/** Why the restore can't succeed. Null if it still can, or if the operation is no such restore. */
export async function findRestoreFailure(
  { kube, signal }: Cluster,
  { database: { namespace, resourceName }, operation, spec, resource }: OperationContext,
): Promise<string | null> {
  const source = spec.restoredFrom;
  if (operation.type !== OperationType.Create || source?.store === undefined) return null;
  if (resource !== null) {
    if (!isRestoring(resource) || planRestoreCleanup(resource).length > 0) return null;
    const labelSelector = `cnpg.io/cluster=${resourceName}`;
    const { items } = await kube.listAll(pods, { namespace, labelSelector, signal });
    const state = readRecovery(resource, items);
    if (state.kind === 'recovered') {
      if (state.pod !== undefined) await saveResult({ kube, signal }, resource, state.pod);
      return null;
    }
    if (state.kind === 'failed') {
      const logs = recoveryContainers.map((container) =>
        readLog({ kube, signal }, state.pod, { container, tailLines }),
      );
      return explainFailedRecovery(source, await Promise.all(logs));
    }
  }
  const store = await findObject(kube, cloudNativePgKinds.stores, {
    namespace,
    name: source.store,
    signal,
  });
  return store === null ? `The backup store ${source.store} doesn't exist in ${namespace}.` : null;
}

async function saveResult(cluster: Cluster, { metadata }: KubeObject, pod: KubeObject) {
  if (metadata.annotations?.[restoredName] !== undefined) return;
  const [container] = recoveryContainers;
  const result = describeRecovery(await readLog(cluster, pod, { container, tailLines }));
  if (result === null) return;
  const key = { namespace: metadata.namespace ?? null, name: metadata.name ?? '' };
  const patch = { metadata: { annotations: { [restoredName]: result } } };
  const options = { fieldManager, signal: cluster.signal };
  await cluster.kube.mergePatch(cloudNativePgKinds.clusters, key, patch, options);
}
