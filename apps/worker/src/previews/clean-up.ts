/**
 * One pass of a cleanup: deployments go first, then databases, then the remaining objects. Each
 * deletion names an ID or UID that was listed before the marker was read. So a worker that is
 * paused at any point can't delete anything of the next preview.
 */
import { queueDatabaseDeletion, systemActor } from '@windlass/database-store';
import { type DeadLetterStore, queueDeploymentDeletion } from '@windlass/deployment-store';
import { classifyKubeError, KubeError, pods, replicaSets } from '@windlass/kube';
import type { PreviewStore } from '@windlass/team-store';
import type { Cluster } from '../cluster.ts';
import { deleteUnchanged, removeFinalizer } from '../revisions/release-jobs.ts';
import type { Contents } from './contents.ts';
import type { Marker } from './marker.ts';
import { belongsToPreview } from './rules.ts';

export type CleanupDeps = Cluster & {
  readonly previews: PreviewStore;
  readonly deadLetters: Pick<DeadLetterStore, 'dropDeadLetter'>;
};

/**
 * @param options.retries whether to repeat the deletions of records that have failed
 * @throws KubeError after it has tried all objects
 */
export async function deleteContents(
  deps: CleanupDeps,
  marker: Marker,
  { records, objects }: Contents,
  options: { readonly retries: boolean },
): Promise<void> {
  if (records.length > 0) return deleteRecords(deps, marker, records, options);
  const own = objects.filter(({ metadata }) => belongsToPreview(metadata, marker.olderUids));
  let failure: KubeError | null = null;
  for (const object of own) {
    try {
      await deleteObject(deps, object);
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      const hasChanged = ['not-found', 'conflict'].includes(classifyKubeError(error));
      if (!hasChanged) failure ??= error;
    }
  }
  if (failure !== null) throw failure;
}

async function deleteRecords(
  { previews, deadLetters }: CleanupDeps,
  marker: Marker,
  records: Contents['records'],
  options: { readonly retries: boolean },
): Promise<void> {
  const hasDeployments = records.some(({ kind }) => kind === 'deployment');
  for (const { kind, id } of records) {
    if (kind === 'dead letter') {
      await deadLetters.dropDeadLetter({ userId: null }, id, systemActor);
    } else if (kind === 'deployment') {
      await previews.whileClosing(marker.id, (tx) => queueDeploymentDeletion(tx, id, options));
    } else if (!hasDeployments) {
      await previews.whileClosing(marker.id, (tx) => queueDatabaseDeletion(tx, id, options));
    }
  }
}

async function deleteObject(cluster: Cluster, object: Contents['objects'][number]): Promise<void> {
  const { resource } = object;
  // Workers have no permission for these. Kubernetes deletes them with their owners.
  if (resource === pods || resource === replicaSets) return;
  const { metadata } = await removeFinalizer(cluster, object);
  const hasOwner = (metadata.ownerReferences ?? []).length > 0;
  const isTerminating = metadata.deletionTimestamp !== undefined;
  if (!hasOwner && !isTerminating) await deleteUnchanged(cluster, resource, metadata);
}
