/** The last step of a deletion with `data=delete`: deletes the volume claims that nothing else uses. */

import { readVolumeClaims } from '@windlass/deployment-cluster';
import { Obstacle, type Warning } from '@windlass/deployment-model';
import type { LeasedRevision, RevisionQueue } from '@windlass/deployment-store';
import { isDenied, type KubeClient, persistentVolumeClaims } from '@windlass/kube';
import { type AttemptOutcome, nothingToDo, toObstacleOutcome } from './outcome.ts';

export type VolumeClaimDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly revisions: Pick<RevisionQueue, 'listSpecs' | 'addWarnings'>;
  /** Confirms that this worker still holds the lease on the revision. */
  readonly holdsLease: () => Promise<boolean>;
};

type FoundClaim = {
  readonly name: string;
  readonly uid: string;
  readonly usedBy: readonly string[];
};

/**
 * The outcome is transient until the claims are gone, so that the next deployment with this name
 * gets new ones. A claim that can't be deleted only causes a warning.
 */
export async function deleteVolumeClaims(
  deps: VolumeClaimDeps,
  lease: LeasedRevision,
): Promise<AttemptOutcome> {
  const { deletesVolumeClaims: names }: { deletesVolumeClaims?: string[] } = lease.patch ?? {};
  if (names === undefined) return nothingToDo;

  const { kube, signal, revisions } = deps;
  const scope = { namespace: lease.namespace, signal };
  const terminating: string[] = [];
  try {
    const claims = await readVolumeClaims({ ...revisions, kube }, { ...lease, names }, scope);
    for (const claim of claims.filter(({ managed }) => managed)) {
      const isTerminating = await deleteIfUnused(deps, lease, claim);
      if (isTerminating) terminating.push(claim.name);
    }
  } catch (error) {
    if (!isDenied(error)) throw error;
    await warn(deps, lease, { message: `The deployment's volume claims stay. ${error.message}` });
  }
  if (terminating.length === 0) return nothingToDo;
  const message = `The PersistentVolumeClaim ${terminating[0]} is being deleted.`;
  return toObstacleOutcome({ kind: 'obstacle', obstacle: Obstacle.Terminating, message });
}

/** @returns whether Kubernetes has accepted the deletion, but the claim still exists */
async function deleteIfUnused(
  deps: VolumeClaimDeps,
  lease: LeasedRevision,
  { name, uid, usedBy }: FoundClaim,
): Promise<boolean> {
  const [user] = usedBy;
  if (user !== undefined) {
    const message = `The volume claim ${name} was not deleted: ${user} uses it.`;
    await warn(deps, lease, { message, parameters: { claim: name } });
    return false;
  }
  if (!(await deps.holdsLease())) return false;
  const { kube, signal } = deps;
  const key = { namespace: lease.namespace, name };
  const remaining = await kube.delete(persistentVolumeClaims, key, {
    signal,
    preconditions: { uid },
  });
  return remaining !== null;
}

function warn(
  { revisions }: VolumeClaimDeps,
  lease: LeasedRevision,
  warning: Pick<Warning, 'message' | 'parameters'>,
): Promise<void> {
  return revisions.addWarnings(lease, [{ code: 'claim-kept', field: 'volumeClaims', ...warning }]);
}
