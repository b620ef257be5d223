/**
 * Stops a revision from overwriting newer changes that PostgreSQL lost in a restore or failover.
 * The Deployment's annotations show this, so the common case needs no query.
 */

import type { DeploymentState } from '@windlass/deployment-cluster';
import { isFromOtherInstallation, readOwnership } from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { type Deployment, isManaged } from '@windlass/kube-model';
import { type AttemptOutcome, FailureCode, nothingToDo, toPermanent } from './outcome.ts';

export type RecordChecks = {
  /** Finishes the leased revision, and records the live spec instead. False without the lease. */
  readonly catchUp: (object: Deployment) => Promise<boolean>;
  /** Whether there is no record of the request that wrote the object. */
  readonly isUnknown: (object: Deployment) => Promise<boolean>;
  /** Whether the revision was accepted before PostgreSQL was last restored or restarted. */
  readonly mayBeFromBackup: () => Promise<boolean>;
};

/**
 * Null if the revision may be applied.
 *
 * @param isUnwritten true if no earlier attempt can have written this revision
 */
export async function checkRecords(
  checks: RecordChecks,
  lease: LeasedRevision,
  { deployment: live, isRevisionOurs }: DeploymentState,
  isUnwritten: boolean,
): Promise<AttemptOutcome | null> {
  const { operation, applied, installation } = lease;
  const isRemoval = operation === 'DELETE' || operation === 'UNADOPT';
  const isGone = live === null || !isManaged(live.metadata);
  if (isGone && !isRemoval && applied !== null && (await checks.mayBeFromBackup())) {
    return toPermanent(
      FailureCode.ObjectMissing,
      'The Deployment was deleted or unadopted, and this change was accepted before PostgreSQL was restored or restarted. If you still need the change, send it again.',
    );
  }
  if (live === null || !isRevisionOurs || isFromOtherInstallation(live.metadata, lease))
    return null;
  const { requestId, revision } = readOwnership(live.metadata);
  if (requestId === lease.request) {
    const isReused = revision === lease.revision && isUnwritten && applied !== null;
    if (revision <= lease.revision && !isReused) return null;
    if (!(await checks.catchUp(live))) return nothingToDo;
    return toPermanent(
      FailureCode.RecordsOutdated,
      `The cluster already has revision ${revision}.`,
    );
  }
  if (operation === 'ADOPT' || !(await checks.isUnknown(live))) return null;
  if (isRemoval) return nothingToDo;
  return toPermanent(
    FailureCode.ForeignObject,
    `The Deployment ${lease.namespace}/${live.metadata.name} is newer than the backup from which Windlass was restored. An admin can run \`windlass takeover ${installation}\`.`,
  );
}
