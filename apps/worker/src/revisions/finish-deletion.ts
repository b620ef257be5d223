/** Removes what Kubernetes doesn't delete together with a Deployment. */

import { jobLabelNames } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { configMaps, isDenied, jobs, type Resource } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { deleteVolumeClaims, type VolumeClaimDeps } from './delete-volume-claims.ts';
import type { AttemptOutcome } from './outcome.ts';
import {
  checkEarlierReleases,
  deleteUnchanged,
  type JobDeps,
  removeFinalizer,
} from './release-jobs.ts';

export type DeletionDeps = JobDeps & VolumeClaimDeps;

/** Call this when the Deployment is gone. @throws KubeError */
export async function finishDeletion(
  deps: DeletionDeps,
  lease: LeasedRevision,
): Promise<AttemptOutcome> {
  for (const field of lease.usedFields) {
    await deleteOwnerless(deps, lease, field === 'release' ? jobs : configMaps);
  }
  if (lease.usedFields.includes('release')) {
    // Otherwise, a new deployment with this name could start a release while the old one still runs.
    const blocked = await checkEarlierReleases(deps, lease, [], Date.now());
    if (blocked !== null) return blocked;
  }
  return deleteVolumeClaims(deps, lease);
}

/** An object that was created before the Deployment may have no owner. Kubernetes deletes the others. */
async function deleteOwnerless(
  deps: JobDeps,
  lease: LeasedRevision,
  resource: Resource,
): Promise<void> {
  for (const object of await listOwnObjects(deps, lease, resource)) {
    const { metadata } = await removeFinalizer(deps, object);
    const owners = metadata.ownerReferences ?? [];
    if (owners.length === 0) await deleteUnchanged(deps, resource, metadata);
  }
}

async function listOwnObjects(
  { kube, signal }: JobDeps,
  { namespace, request }: LeasedRevision,
  resource: Resource,
): Promise<readonly KubeObject[]> {
  const labelSelector = `${jobLabelNames.request}=${request}`;
  try {
    const { items } = await kube.listAll<KubeObject>(resource, {
      namespace,
      labelSelector,
      signal,
    });
    return items;
  } catch (error) {
    // The creation may have failed for lack of this permission, which must not block the deletion.
    if (isDenied(error)) return [];
    throw error;
  }
}
