/**
 * One attempt to apply a revision to the cluster. deployment-model makes the decisions, and these
 * steps carry them out:
 *
 *     1. Check the spec.                                         this file
 *     2. Run the release command, if the change needs one.       run-release.ts
 *     3. Read the cluster, plan the calls, and check the plan.   prepare-change.ts
 *     4. Send the calls.                                         send-calls.ts
 *     5. Record the drift and the warnings that remain.          record-findings.ts
 *     6. After a deletion, remove what is left.                  finish-deletion.ts
 *
 * A step can end the attempt early by returning an outcome (outcome.ts). A check returns null if
 * the attempt can continue.
 *
 * An attempt is safe to repeat after a crash at any point, because the state in the cluster shows
 * how far the last attempt got. Two things protect against a worker that was paused for longer than
 * its lease. The worker confirms its lease between reading and writing, and each write contains the
 * resource version that was read. A creation has no such version: see send-call.ts.
 */

import {
  checkRebasedLimits,
  dependencyProblems,
  needsReleaseCommand,
  operationProperties,
} from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import { classifyKubeError, KubeError } from '@windlass/kube';
import { finalizeAllRuns } from './finalize-runs.ts';
import { type DeletionDeps, finishDeletion } from './finish-deletion.ts';
import { type AttemptOutcome, FailureCode, toErrorOutcome, toPermanent } from './outcome.ts';
import { type Planned, type PrepareDeps, prepareChange } from './prepare-change.ts';
import { type FindingsDeps, recordFindings } from './record-findings.ts';
import type { ReleaseCommandDeps } from './release-jobs.ts';
import { runReleaseCommand } from './run-release.ts';
import type { SendDeps } from './send-call.ts';
import { sendCalls } from './send-calls.ts';

export type AttemptDeps = ReleaseCommandDeps & PrepareDeps & SendDeps & FindingsDeps & DeletionDeps;

/**
 * During a rollout, Kubernetes often updates a Deployment's status between our read and our write,
 * which causes a conflict. So an attempt makes several passes before it gives up.
 */
const passesMax = 8;

/** Starts over at step 2 if an object has changed between the read and the write. */
export async function attemptRevision(
  deps: AttemptDeps,
  lease: LeasedRevision,
): Promise<AttemptOutcome> {
  const rejection = checkSpec(lease);
  if (rejection !== null) return rejection;

  for (let pass = 1; pass <= passesMax; pass += 1) {
    // After an earlier attempt or pass, the cluster may already have a part of this revision.
    const isFirstPass = lease.attempt === 1 && pass === 1;
    try {
      return await applyRevision(deps, lease, isFirstPass);
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      if (!isCausedByStaleRead(error)) return toErrorOutcome(error);
    }
  }
  const message = `The update conflicted with concurrent changes ${passesMax} times in a row.`;
  const error = { code: FailureCode.Contended, message };
  return { kind: 'transient', error, retryAfterMs: null, counts: true };
}

/** A bad spec never prevents a removal. */
function checkSpec(lease: LeasedRevision): AttemptOutcome | null {
  if (operationProperties[lease.operation].isRemoval) return null;

  // When an earlier change fails, its fields are removed from the specs that are queued behind it.
  // This spec may need one of those fields, such as the Service for its Ingress.
  // It also gets back what that change has removed, which can make it too large.
  const [problem] = [
    ...dependencyProblems(lease.spec),
    ...checkRebasedLimits(lease, lease.applied?.spec),
  ];
  if (problem === undefined) return null;
  const message = `This change depends on an earlier one that failed: ${problem.field} ${problem.message}.`;
  return toPermanent(FailureCode.EarlierChangeFailed, message);
}

/** Steps 2 to 6. @throws KubeError */
async function applyRevision(
  deps: AttemptDeps,
  lease: LeasedRevision,
  isFirstPass: boolean,
): Promise<AttemptOutcome> {
  const prepare = () => prepareChange(deps, lease, isFirstPass);

  if (needsReleaseCommand(lease, lease.namespace)) {
    // The release's Job runs the planned pod, so starting a release calls `prepare` too. After the
    // release, the cluster is read again below.
    const earlyOutcome = await runReleaseCommand(deps, lease, prepare);
    if (earlyOutcome !== null) return earlyOutcome;
  }

  const planned = await prepare();
  if (planned.kind !== 'planned') return planned;

  const sent = await sendCalls(deps, planned);
  if (sent.kind !== 'sent') return sent;

  await recordFindings(deps, planned, sent);

  if (operationProperties[lease.operation].isRemoval) await finalizeAllRuns(deps, lease);
  if (leavesNoDeployment(planned)) return finishDeletion(deps, lease);
  return { kind: 'done', written: sent.written };
}

/** True for DELETE. UNADOPT leaves the Deployment in the cluster, unless it is already gone. */
function leavesNoDeployment({ change, state }: Planned): boolean {
  if (change.operation === 'DELETE') return true;
  return operationProperties[change.operation].isRemoval && state.deployment === null;
}

/** Whether somebody has changed, created or deleted an object since this attempt read it. */
function isCausedByStaleRead(error: KubeError): boolean {
  // An error can also be about the namespace or the kind. Reading the object again can't fix that.
  if (error.about !== 'object') return false;
  const kind = classifyKubeError(error);
  return kind === 'conflict' || kind === 'already-exists' || kind === 'not-found';
}
