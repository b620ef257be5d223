/**
 * Copies the state of one Deployment from the cluster to PostgreSQL. The message only says that
 * there may be a change. The object is read here, and doesn't overwrite a newer row.
 */
import { isManaged } from '@windlass/base';
import { isObjectOf, objectName, readOwnership } from '@windlass/deployment-model';
import type {
  DeploymentName,
  NewerObject,
  ObservedStore,
  Standing,
} from '@windlass/deployment-store';
import { computePodHash, isRevisionOfOurs, readRunningSpec } from '@windlass/deployment-store';
import { type Deployment, deployments, findObject, type KubeClient } from '@windlass/kube';
import type { Log } from '@windlass/telemetry';
import { isNamespaceDeleted } from '../deleted-namespaces.ts';
import type { WorkerMetrics } from '../meters.ts';
import { observe } from './observe.ts';
import { isYoung, type JudgedHealth, readHealth, readHealthQuickly } from './read-health.ts';
import type { RecordedVersions } from './recorded-versions.ts';

export type SyncDeps = {
  readonly kube: KubeClient;
  readonly store: ObservedStore;
  readonly log: Log;
  readonly metrics: WorkerMetrics;
  readonly signal: AbortSignal;
  /** The versions that this process has recorded, shared by syncs and writes of revisions. */
  readonly recorded: RecordedVersions;
  readonly wakeActivity: (identifier: string) => void;
};

export async function handleSync(
  deps: SyncDeps,
  wake: { readonly namespace: string; readonly name: string; readonly resourceVersion: string },
): Promise<void> {
  const { namespace, name, resourceVersion } = wake;
  // Usually, this is the event of our own write.
  if (resourceVersion !== '' && deps.recorded.covers(namespace, name, resourceVersion)) return;
  const holder = await deps.store.findHolder(namespace, name);
  // Belongs to another installation, whose namespaces this one may not be allowed to read.
  if (holder === null) return;
  const object = await find(deps, holder);
  if (object === null) {
    await syncAbsent(deps, holder);
    return;
  }
  // A rollout that has just progressed needs no reason yet. It is checked again soon. But Kubernetes
  // also calls it progress when a crashing pod is ready for a moment.
  const read = isYoung(object, Date.now()) && !holder.isDegraded ? readHealthQuickly : readHealth;
  await syncJudged(deps, holder, object, await read(deps.kube, object, deps.signal));
}

/** Whether the object counts as this deployment's. Otherwise, the deployment is missing. */
export function isShown(holder: DeploymentName, { metadata }: Deployment): boolean {
  return isManaged(metadata) && isObjectOf(metadata, holder);
}

/** Checks an unsettled rollout again, because its pods can change without its Deployment. */
export async function recheck(deps: SyncDeps, holder: DeploymentName): Promise<void> {
  const object = await find(deps, holder);
  if (object === null) await syncAbsent(deps, holder);
  else await syncPresent(deps, holder, object);
}

/** Updates the row from the response to a write. Its pods can't have changed yet. */
export async function recordWritten(
  deps: SyncDeps,
  holder: DeploymentName,
  object: Deployment,
): Promise<void> {
  if (!isShown(holder, object)) return;
  try {
    await recordJudged(
      deps,
      holder,
      object,
      await readHealthQuickly(deps.kube, object, deps.signal),
    );
  } catch (error) {
    deps.log.warn('written_object_not_recorded', { identifier: holder.identifier, error });
  }
}

/** Updates the row from an object that is about to be changed, unless the row is up to date. */
export async function recordFound(
  deps: SyncDeps,
  holder: DeploymentName,
  object: Deployment,
): Promise<void> {
  const { namespace = '', name = '', resourceVersion = '' } = object.metadata;
  if (!deps.recorded.covers(namespace, name, resourceVersion))
    await recordWritten(deps, holder, object);
}

/** Reads the health of an existing object, and updates its row. */
export async function syncPresent(
  deps: SyncDeps,
  holder: DeploymentName,
  object: Deployment,
): Promise<void> {
  await syncJudged(deps, holder, object, await readHealth(deps.kube, object, deps.signal));
}

async function syncJudged(
  deps: SyncDeps,
  holder: DeploymentName,
  object: Deployment,
  judged: JudgedHealth,
): Promise<void> {
  const { namespace, identifier } = holder;
  const standing = await compareWithRecords(deps, holder, object);
  if (standing.kind === 'unknown') {
    // It has this name, but it may be another user's deployment.
    const { resourceVersion = '0' } = object.metadata;
    const changed = await deps.store.recordAbsent(namespace, identifier, resourceVersion);
    if (changed) deps.wakeActivity(identifier);
    return;
  }
  // First, because an object whose version is recorded isn't compared again.
  if (standing.kind === 'newer') await catchUp(deps, holder, object, null);
  await recordJudged(deps, holder, object, judged);
  if (standing.kind === 'older') await reopenIfOlder(deps, holder, standing.finishedRevision);
}

export async function compareWithRecords(
  { store }: SyncDeps,
  { namespace, identifier }: DeploymentName,
  object: Deployment,
): Promise<Standing> {
  // Somebody else has restored an older revision on purpose.
  if (!isRevisionOfOurs(object)) return { kind: 'expected' };
  return store.compareRevision({ namespace, identifier, ...readOwnership(object.metadata) });
}

/** Keeps what runs, after PostgreSQL has lost the object's revision. False if nothing was lost. */
export async function catchUp(
  { kube, store, log, signal, wakeActivity }: SyncDeps,
  holder: DeploymentName,
  object: Deployment,
  claim: NewerObject['claim'],
): Promise<boolean> {
  const { identifier } = holder;
  const { requestId, revision } = readOwnership(object.metadata);
  const spec = await readRunningSpec(kube, holder, object, { signal });
  const running = { spec, uid: object.metadata.uid ?? '', podHash: computePodHash(object) };
  if (!(await store.catchUp({ identifier, requestId, revision, claim, ...running }))) return false;
  log.warn('records_caught_up', { identifier, revision });
  wakeActivity(identifier);
  return true;
}

async function recordJudged(
  deps: SyncDeps,
  holder: DeploymentName,
  object: Deployment,
  judged: JudgedHealth,
): Promise<void> {
  const observed = observe(holder, object, judged);
  if (await deps.store.recordObserved(observed)) deps.wakeActivity(observed.identifier);
  deps.recorded.note(observed.namespace, objectName(holder), observed.resourceVersion);
}

/** The resource version of a list without the object shows if the absence is newer than the row. */
async function syncAbsent(deps: SyncDeps, holder: DeploymentName): Promise<void> {
  const { namespace, identifier } = holder;
  const list = await deps.kube.list(deployments, {
    namespace,
    fieldSelector: `metadata.name=${objectName(holder)}`,
    signal: deps.signal,
  });
  const appeared = list.items[0];
  if (appeared !== undefined && isShown(holder, appeared)) {
    await syncPresent(deps, holder, appeared);
    return;
  }
  const isGone = await isNamespaceDeleted(deps.kube, { namespace, signal: deps.signal });
  const changed = await deps.store.recordAbsent(
    namespace,
    identifier,
    list.resourceVersion,
    isGone,
  );
  if (changed) deps.wakeActivity(identifier);
}

/**
 * Reopens the newest revision if the cluster shows an older one, because of a late write by a
 * paused worker, or a restored backup. A newer revision may have been applied after the object was
 * read, so the object is read again to confirm this.
 */
async function reopenIfOlder(deps: SyncDeps, holder: DeploymentName, ended: number): Promise<void> {
  const { identifier } = holder;
  const again = await find(deps, holder);
  if (again === null || !isRevisionOfOurs(again)) return;
  if (again.metadata.deletionTimestamp !== undefined) return;
  const shown = readOwnership(again.metadata).revision;
  if (shown >= ended || !(await deps.store.reopenRevision(identifier, ended, shown))) return;
  deps.metrics.reopened.inc();
  deps.log.warn('older_revision_in_cluster', { identifier, revision: shown, newest: ended });
}

/** Null if the cluster has no such object, or it isn't this deployment's. */
async function find(
  { kube, signal }: SyncDeps,
  holder: DeploymentName,
): Promise<Deployment | null> {
  const key = { namespace: holder.namespace, name: objectName(holder) };
  const object = await findObject(kube, deployments, { ...key, signal });
  return object !== null && isShown(holder, object) ? object : null;
}
