/**
 * Copies the state of one Deployment from the cluster to PostgreSQL. The message only signals a
 * possible change. The object is read here, and doesn't overwrite a newer row.
 */

import { computePodHash, isWindlassRevision, readRunningSpec } from '@windlass/deployment-cluster';
import { belongsTo, objectName, readOwnership } from '@windlass/deployment-model';
import type {
  DeploymentName,
  NewerObject,
  ObservedStore,
  RevisionComparison,
} from '@windlass/deployment-store';
import { isTransient } from '@windlass/errors';
import { deployments, findObject, type KubeClient, KubeError } from '@windlass/kube';
import { type Deployment, isManaged } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import { isNamespaceDeleted } from '../deleted-namespaces.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { EvidenceKeeper } from './keep-evidence.ts';
import { toObservedDeployment } from './observe.ts';
import {
  type HealthAssessment,
  hasRecentProgress,
  readHealth,
  readHealthQuickly,
} from './read-health.ts';
import type { RecordedVersions } from './recorded-versions.ts';

export type SyncDeps = {
  readonly kube: KubeClient;
  readonly store: ObservedStore;
  readonly log: Log;
  readonly metrics: WorkerMetrics;
  readonly signal: AbortSignal;
  /** The versions that this process has recorded, shared by syncs and writes of revisions. */
  readonly recorded: RecordedVersions;
  readonly evidence: EvidenceKeeper;
  readonly wakeActivity: (identifier: string) => void;
};

export async function handleSync(
  deps: SyncDeps,
  wake: { readonly namespace: string; readonly name: string; readonly resourceVersion: string },
): Promise<void> {
  const { namespace, name, resourceVersion } = wake;
  // Usually, this is the event of our own write. In a burst, it can arrive before the row is saved.
  await deps.recorded.pending.get(`${namespace}/${name}`);
  if (resourceVersion !== '' && deps.recorded.covers(namespace, name, resourceVersion))
    return deps.recorded.markWatched(namespace, name);
  const target = await deps.store.findHolder(namespace, name);
  // Belongs to another installation, whose namespaces this one may not be allowed to read.
  if (target === null) return;
  const object = await find(deps, target);
  if (object === null) {
    await syncAbsent(deps, target);
    return;
  }
  // After recent progress, the pods are left to the next recheck. Degraded deployments are an
  // exception: Kubernetes also reports progress when a crashing pod is briefly ready.
  const read =
    hasRecentProgress(object, Date.now()) && !target.isDegraded ? readHealthQuickly : readHealth;
  await syncAssessed(deps, target, object, await read(deps.kube, object, deps.signal));
  deps.recorded.markWatched(namespace, name);
}

/** Whether the object counts as this deployment's. Otherwise, the deployment is missing. */
export function matchesDeployment(target: DeploymentName, { metadata }: Deployment): boolean {
  return isManaged(metadata) && belongsTo(metadata, target);
}

/**
 * Rechecks unsettled rollouts until none is due. PostgreSQL gives each one to a single worker.
 *
 * @returns false if a recheck has failed
 */
export async function recheckDue(deps: SyncDeps, concurrency: number): Promise<boolean> {
  let isComplete = true;
  for (;;) {
    const due = await deps.store.takeDueRechecks(concurrency);
    // After a burst, the controller needs minutes to reach them all. Until then, pods say nothing.
    const needed = due.filter(
      (each) => each.isObserved || !deps.recorded.isWatched(each.namespace, objectName(each)),
    );
    // A long backlog comes in larger batches.
    while (needed.length > 0 && !deps.signal.aborted) {
      const next = needed.splice(0, concurrency);
      const results = await Promise.all(next.map((each) => recheckIfPossible(deps, each)));
      if (results.includes(false)) isComplete = false;
    }
    if (due.length < concurrency || deps.signal.aborted) return isComplete;
  }
}

/**
 * Checks an unsettled rollout again, because its pods can change without its Deployment. Only throws
 * for a PostgreSQL outage. After any other failure, it returns false, and is retried later.
 */
async function recheckIfPossible(deps: SyncDeps, target: DeploymentName): Promise<boolean> {
  try {
    const object = await find(deps, target);
    await (object === null ? syncAbsent(deps, target) : syncPresent(deps, target, object));
    return true;
  } catch (error) {
    if (!(error instanceof KubeError) && isTransient(error)) throw error;
    const { namespace, identifier } = target;
    deps.log.warn('sync_failed', { namespace, identifier, error });
    return false;
  }
}

/** Updates the row from the response to a write. Its pods can't have changed yet. */
export async function recordWritten(
  deps: SyncDeps,
  target: DeploymentName,
  object: Deployment,
): Promise<void> {
  if (!matchesDeployment(target, object)) return;
  const { identifier, namespace } = target;
  const key = `${namespace}/${objectName(target)}`;
  const recording = readHealthQuickly(deps.kube, object, deps.signal)
    .then((assessment) => recordAssessed(deps, target, object, assessment))
    .catch((error: unknown) => deps.log.warn('written_object_not_recorded', { identifier, error }));
  deps.recorded.pending.set(key, recording);
  await recording;
  deps.recorded.pending.delete(key);
}

/** Updates the row from an object that is about to be changed, unless the row is up to date. */
export async function recordFound(
  deps: SyncDeps,
  target: DeploymentName,
  object: Deployment,
): Promise<void> {
  const { namespace = '', name = '', resourceVersion = '' } = object.metadata;
  if (!deps.recorded.covers(namespace, name, resourceVersion))
    await recordWritten(deps, target, object);
}

/** Reads the health of an existing object, and updates its row. */
export async function syncPresent(
  deps: SyncDeps,
  target: DeploymentName,
  object: Deployment,
): Promise<void> {
  await syncAssessed(deps, target, object, await readHealth(deps.kube, object, deps.signal));
}

async function syncAssessed(
  deps: SyncDeps,
  target: DeploymentName,
  object: Deployment,
  assessment: HealthAssessment,
): Promise<void> {
  const { namespace, identifier } = target;
  const comparison = await compareWithRecords(deps, target, object);
  if (comparison.kind === 'unknown') {
    // The name matches, but it may be another user's deployment.
    const { resourceVersion = '0' } = object.metadata;
    const changed = await deps.store.recordAbsent(namespace, identifier, resourceVersion);
    if (changed) deps.wakeActivity(identifier);
    return;
  }
  // This comes first, because an object whose version is recorded isn't compared again.
  if (comparison.kind === 'newer') await catchUp(deps, target, object, null);
  await recordAssessed(deps, target, object, assessment);
  if (comparison.kind === 'older') await reopenIfOlder(deps, target, comparison.finishedRevision);
}

export async function compareWithRecords(
  { store }: SyncDeps,
  { namespace, identifier }: DeploymentName,
  object: Deployment,
): Promise<RevisionComparison> {
  // A user has restored an older revision on purpose.
  if (!isWindlassRevision(object)) return { kind: 'expected' };
  return store.compareRevision({ namespace, identifier, ...readOwnership(object.metadata) });
}

/** Records the live spec after PostgreSQL has lost its revision. False if nothing was lost. */
export async function catchUp(
  { kube, store, log, signal, wakeActivity }: SyncDeps,
  target: DeploymentName,
  object: Deployment,
  lease: NewerObject['lease'],
): Promise<boolean> {
  const { identifier } = target;
  const { requestId, revision } = readOwnership(object.metadata);
  const spec = await readRunningSpec(kube, target, object, { signal });
  const running = { spec, uid: object.metadata.uid ?? '', podHash: computePodHash(object) };
  if (!(await store.catchUp({ identifier, requestId, revision, lease, ...running }))) return false;
  log.warn('records_caught_up', { identifier, revision });
  wakeActivity(identifier);
  return true;
}

async function recordAssessed(
  deps: SyncDeps,
  target: DeploymentName,
  object: Deployment,
  assessment: HealthAssessment,
): Promise<void> {
  const observed = toObservedDeployment(target, object, assessment);
  // This comes first, so that whoever sees the health also finds its cause in the history.
  if (assessment.evidence) await deps.evidence.keep(target, assessment.evidence);
  if (await deps.store.recordObserved(observed)) deps.wakeActivity(observed.identifier);
  deps.recorded.note(observed.namespace, objectName(target), observed.resourceVersion);
}

/** Records the absence with the resource version of a list that doesn't contain the object. */
async function syncAbsent(deps: SyncDeps, target: DeploymentName): Promise<void> {
  const { namespace, identifier } = target;
  const list = await deps.kube.list(deployments, {
    namespace,
    fieldSelector: `metadata.name=${objectName(target)}`,
    signal: deps.signal,
  });
  const appeared = list.items[0];
  if (appeared !== undefined && matchesDeployment(target, appeared)) {
    await syncPresent(deps, target, appeared);
    return;
  }
  const isGone = await isNamespaceDeleted(deps.kube, { namespace, signal: deps.signal });
  if (await deps.store.recordAbsent(namespace, identifier, list.resourceVersion, isGone))
    deps.wakeActivity(identifier);
}

/**
 * Reopens the newest revision if the cluster shows an older one, because of a late write by a
 * paused worker, or a restored backup. A newer revision may have been applied after the object was
 * read, so the object is read again to confirm this.
 */
async function reopenIfOlder(
  deps: SyncDeps,
  target: DeploymentName,
  finished: number,
): Promise<void> {
  const { identifier } = target;
  const again = await find(deps, target);
  if (again === null || !isWindlassRevision(again)) return;
  if (again.metadata.deletionTimestamp !== undefined) return;
  const shown = readOwnership(again.metadata).revision;
  if (shown >= finished || !(await deps.store.reopenRevision(identifier, finished, shown))) return;
  deps.metrics.reopened.inc();
  deps.log.warn('older_revision_in_cluster', { identifier, revision: shown, newest: finished });
}

/** Null if the cluster has no such object, or it isn't this deployment's. */
async function find(
  { kube, signal }: SyncDeps,
  target: DeploymentName,
): Promise<Deployment | null> {
  const key = { namespace: target.namespace, name: objectName(target) };
  const object = await findObject(kube, deployments, { ...key, signal });
  return object !== null && matchesDeployment(target, object) ? object : null;
}
