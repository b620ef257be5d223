import { readVolumeClaims } from '@windlass/deployment-cluster';
import { Obstacle } from '@windlass/deployment-model';
import type { LeasedRevision, RevisionQueue } from '@windlass/deployment-store';
import { deployments, isDenied, persistentVolumeClaims } from '@windlass/kube';
import { type AttemptOutcome, nothingToDo, toObstacleOutcome } from './outcome.ts';
import type { ReleaseCommandDeps } from './run-release.ts';

export type VolumeClaimDeps = Pick<ReleaseCommandDeps, 'kube' | 'signal'> & {
  readonly revisions: Pick<RevisionQueue, 'listSpecs' | 'addWarnings'>;
  /** Confirms that this worker still holds the lease on the revision. */
  readonly holdsLease: () => Promise<boolean>;
};

/** Ends a deletion with `data=delete`. Waits, so that the next deployment gets new volume claims. */
export async function deleteVolumeClaims(
  { kube, signal, revisions, holdsLease }: VolumeClaimDeps,
  revision: LeasedRevision,
): Promise<AttemptOutcome> {
  const { deletesVolumeClaims: names }: { deletesVolumeClaims?: string[] } = revision.patch ?? {};
  if (!names?.length) return nothingToDo;
  const scope = { namespace: revision.namespace, signal };
  const left: string[] = [];
  const warn = (message: string) =>
    revisions.addWarnings(revision, [{ field: 'volumeClaims', message }]);
  try {
    const { items } = await kube.listAll(deployments, scope);
    const claims = await readVolumeClaims(
      { ...revisions, kube },
      { ...revision, names },
      scope,
      items,
    );
    for (const { name, uid, usedBy } of claims) {
      if (usedBy[0]) await warn(`The volume claim ${name} was not deleted: ${usedBy[0]} uses it.`);
      if (usedBy[0] || !(await holdsLease())) continue;
      const options = { signal, preconditions: { uid } };
      if (await kube.delete(persistentVolumeClaims, { ...scope, name }, options)) left.push(name);
    }
  } catch (error) {
    if (!isDenied(error)) throw error;
    await warn(`These volume claims stay: ${names.join(', ')}. ${error.message}`);
  }
  if (left.length === 0) return nothingToDo;
  const message = `The PersistentVolumeClaim ${left[0]} is being deleted.`;
  return toObstacleOutcome({ kind: 'obstacle', obstacle: Obstacle.Terminating, message });
}
