/**
 * Compares all rows with a list from the cluster. This finds changes without an event: deletions
 * while no watcher was running, outdated rows, and a cluster that was created again.
 */

import { objectName } from '@windlass/deployment-model';
import type { DeploymentName, ObservedVersion } from '@windlass/deployment-store';
import { isTransient } from '@windlass/errors';
import { classifyKubeError, compareResourceVersions, deployments, KubeError } from '@windlass/kube';
import { type Deployment, labelNames, managerName } from '@windlass/kube-model';
import { isNamespaceDeleted } from '../deleted-namespaces.ts';
import { matchesDeployment, type SyncDeps, syncPresent } from './handle-sync.ts';

/** Rows read per query. */
const rowsPerPageMax = 1_000;

export async function compareWithCluster(deps: SyncDeps): Promise<void> {
  const recorded = await deps.store.newestObservedVersion();
  const list = await deps.kube.listAll(deployments, {
    namespace: null,
    labelSelector: `${labelNames.managedBy}=${managerName}`,
    signal: deps.signal,
  });
  // A list is always newer than earlier reads, unless the cluster was restored or created again.
  if (compareResourceVersions(list.resourceVersion, recorded) < 0) {
    deps.log.error('cluster_history_rewound', { recorded, listed: list.resourceVersion });
    await deps.store.forgetObservedVersions(list.resourceVersion);
  }
  const present = new Map(
    list.items.map((object) => [`${object.metadata.namespace}/${object.metadata.name}`, object]),
  );
  const unavailable = new Map<string, KubeError>();
  const deleted = new Map<string, boolean>();
  let after: string | null = null;
  for (;;) {
    const rows: readonly ObservedVersion[] = await deps.store.listObservedVersions(
      after,
      rowsPerPageMax,
    );
    for (const row of rows) {
      const key = `${row.namespace}/${objectName(row)}`;
      const object = present.get(key);
      if (object === undefined || !matchesDeployment(row, object)) {
        const { namespace, identifier } = row;
        const isGone =
          deleted.get(namespace) ??
          (await isNamespaceDeleted(deps.kube, { namespace, signal: deps.signal }));
        deleted.set(namespace, isGone);
        const { resourceVersion } = list;
        if (!(await deps.store.recordAbsent(namespace, identifier, resourceVersion, isGone)))
          continue;
        deps.metrics.comparedAbsent.inc();
        deps.wakeActivity(identifier);
      } else {
        present.delete(key);
        const isRecorded = object.metadata.resourceVersion === row.resourceVersion;
        if (!isRecorded) await syncIfPossible(deps, row, object, unavailable);
      }
    }
    const last = rows.at(-1);
    if (last === undefined || rows.length < rowsPerPageMax) break;
    after = last.identifier;
  }
  for (const object of present.values()) {
    const { namespace = '', name = '' } = object.metadata;
    const target = await deps.store.findHolder(namespace, name);
    if (target !== null && matchesDeployment(target, object)) {
      await syncIfPossible(deps, target, object, unavailable);
    }
  }
  // Throwing makes the caller repeat the comparison.
  const [error] = unavailable.values();
  if (error !== undefined) throw error;
}

/**
 * A failure of one object or namespace must not abort the comparison.
 *
 * @param unavailable transient errors by namespace; this function adds to it
 */
async function syncIfPossible(
  deps: SyncDeps,
  target: DeploymentName,
  object: Deployment,
  unavailable: Map<string, KubeError>,
): Promise<void> {
  const { namespace, identifier } = target;
  if (unavailable.has(namespace)) return;
  try {
    await syncPresent(deps, target, object);
  } catch (error) {
    if (deps.signal.aborted || (!(error instanceof KubeError) && isTransient(error))) throw error;
    if (error instanceof KubeError && classifyKubeError(error) === 'transient') {
      unavailable.set(namespace, error);
    } else deps.log.warn('deployment_not_compared', { namespace, identifier, error });
  }
}
