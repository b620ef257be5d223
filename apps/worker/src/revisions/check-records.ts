/**
 * Stops a revision from overwriting newer changes that PostgreSQL lost in a restore or failover.
 * The Deployment's annotations show this, so the common case needs no query.
 */

import type { DeploymentState } from '@windlass/deployment-cluster';
import {
  isFromOtherInstallation,
  operationProperties,
  readOwnership,
} from '@windlass/deployment-model';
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
 * @param isFirstPass true if nothing can have written this revision to the cluster yet
 */
export async function checkRecords(
  checks: RecordChecks,
  lease: LeasedRevision,
  { deployment: live, isRevisionOurs }: DeploymentState,
  isFirstPass: boolean,
): Promise<AttemptOutcome | null> {
  const isGone = live === null || !isManaged(live.metadata);
  if (isGone) {
    const rejection = await checkLostRemoval(checks, lease);
    if (rejection !== null) return rejection;
  }
  // The annotations say nothing about our records if they were restored outside of Windlass, or
  // come from another installation.
  if (live === null || !isRevisionOurs || isFromOtherInstallation(live.metadata, lease))
    return null;
  const isSameRequest = readOwnership(live.metadata).requestId === lease.request;
  if (isSameRequest) return checkLostRevisions(checks, lease, live, isFirstPass);
  return checkLostRequest(checks, lease, live);
}

/** PostgreSQL may have lost a deletion or an unadoption, which an older change must not undo. */
async function checkLostRemoval(
  checks: RecordChecks,
  { operation, applied }: LeasedRevision,
): Promise<AttemptOutcome | null> {
  if (operationProperties[operation].isRemoval || applied === null) return null;
  if (!(await checks.mayBeFromBackup())) return null;
  return toPermanent(
    FailureCode.ObjectMissing,
    'The Deployment was deleted or unadopted, and this change was accepted before PostgreSQL was restored or restarted. If you still need the change, send it again.',
  );
}

/** The cluster may have revisions of this request that PostgreSQL has lost. The records then catch up. */
async function checkLostRevisions(
  checks: RecordChecks,
  lease: LeasedRevision,
  live: Deployment,
  isFirstPass: boolean,
): Promise<AttemptOutcome | null> {
  const { revision } = readOwnership(live.metadata);
  const isNewer = revision > lease.revision;
  // This revision can't have been written yet, so a lost change had the same number.
  const isNumberReused = revision === lease.revision && isFirstPass && lease.applied !== null;
  if (!isNewer && !isNumberReused) return null;

  const holdsLease = await checks.catchUp(live);
  if (!holdsLease) return nothingToDo;
  return toPermanent(FailureCode.RecordsOutdated, `The cluster already has revision ${revision}.`);
}

/** Another request has written the Deployment. If PostgreSQL has lost that request, it is newer. */
async function checkLostRequest(
  checks: RecordChecks,
  { operation, namespace, installation }: LeasedRevision,
  live: Deployment,
): Promise<AttemptOutcome | null> {
  if (operation === 'ADOPT') return null;
  if (!(await checks.isUnknown(live))) return null;
  // The removal succeeds, and leaves the newer Deployment alone.
  if (operationProperties[operation].isRemoval) return nothingToDo;
  return toPermanent(
    FailureCode.ForeignObject,
    `The Deployment ${namespace}/${live.metadata.name} is newer than the backup from which Windlass was restored. An admin can take it over.`,
    [{ action: 'takeover', label: 'Take over the newer Deployments', id: installation }],
  );
}
