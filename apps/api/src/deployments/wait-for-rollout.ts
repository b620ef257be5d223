/**
 * `?wait=applied|rollout`: delays the response until the request has ended and, for rollout, until
 * the deployment's health has settled. The request continues even if the wait ends early.
 */
import { Health, RequestStatus, RequestType } from '@windlass/deployment-model';
import type { DeploymentRecord, RequestRecord, RequestStore } from '@windlass/deployment-store';
import { isPassing } from '@windlass/errors';
import { isInScope } from '@windlass/postgres';
import { type Caller, getCurrentScope } from '../http/caller.ts';
import { accessLost } from '../http/refusals.ts';
import type { WaitPlace } from '../http/wait-places.ts';
import { WaitFor } from './schemas/parameters.ts';
import { type Waited, WaitOutcome } from './schemas/request.ts';

type Store = Pick<RequestStore, 'getRequest' | 'getDeployment'>;

type RolloutWait = {
  readonly caller: Caller;
  /** The request, with the revision to wait for. */
  readonly record: RequestRecord;
  readonly waitFor: WaitFor;
  readonly timeoutSeconds: number;
  readonly signal: AbortSignal;
};

type Progress = {
  readonly record: RequestRecord;
  /** Its health is part of the response. Null if it wasn't read, or doesn't matter. */
  readonly deployment: DeploymentRecord | null;
  /** Null until the wait is over. */
  readonly outcome: WaitOutcome | null;
};

/** Returns the request as it is after the wait, and why the wait ended. Releases the place. */
export async function waitForRollout(
  requests: Store,
  place: WaitPlace,
  wait: RolloutWait,
): Promise<{ readonly record: RequestRecord; readonly waited: Waited }> {
  let progress: Progress = { record: wait.record, deployment: null, outcome: null };
  const end = await place.wait({
    identifier: wait.record.identifier,
    timeoutSeconds: wait.timeoutSeconds,
    expiresAtMs: wait.caller.expiresAtMs,
    signal: wait.signal,
    isDone: async () => {
      try {
        progress = await readProgress(requests, wait, progress.record);
      } catch (error) {
        // During an outage of PostgreSQL, the wait goes on. The request is already accepted, and an
        // error would make the client send it again.
        if (!isPassing(error)) throw error;
        progress = { ...progress, deployment: null };
      }
      if (!isInScope(getCurrentScope(wait.caller), wait.record)) throw accessLost();
      return progress.outcome !== null;
    },
  });
  const { record, deployment } = progress;
  const outcome =
    progress.outcome ?? (end === 'timeout' ? WaitOutcome.Timeout : WaitOutcome.Interrupted);
  if (deployment === null) return { record, waited: { outcome } };
  const { health, healthReason: reason, healthMessage: message } = deployment;
  return { record, waited: { outcome, health, reason, message } };
}

async function readProgress(
  requests: Store,
  { caller, record: { revision }, waitFor }: RolloutWait,
  known: RequestRecord,
): Promise<Progress> {
  const record = (await requests.getRequest(getCurrentScope(caller), known.id)) ?? known;
  const withoutHealth = (outcome: WaitOutcome | null) => ({ record, deployment: null, outcome });
  if (record.revision > revision) return withoutHealth(WaitOutcome.Superseded);
  if (record.status === RequestStatus.Failure) return withoutHealth(WaitOutcome.Failed);
  if (record.status === RequestStatus.Created) return withoutHealth(null);
  if (waitFor === WaitFor.Applied) return withoutHealth(WaitOutcome.Applied);
  const deployment = await requests.getDeployment({ userId: null }, record.identifier);
  const isDeletion = record.type === RequestType.Delete;
  // The identifier may have been reused, even by another request of the same user.
  if (deployment === null || deployment.requestId !== record.id) {
    return withoutHealth(isDeletion ? WaitOutcome.Deleted : null);
  }
  // The cluster hasn't been read for too long, so the health is unknown.
  if (deployment.unreadSince !== null) return withoutHealth(null);
  const isCurrent =
    deployment.revision >= record.revision &&
    deployment.observedGeneration >= deployment.generation;
  const outcome = isCurrent && !isDeletion ? settledOutcome(deployment.health) : null;
  return { record, deployment, outcome };
}

function settledOutcome(health: Health): WaitOutcome | null {
  switch (health) {
    case Health.Healthy:
      return WaitOutcome.Healthy;
    case Health.Degraded:
      return WaitOutcome.Degraded;
    case Health.Suspended:
      return WaitOutcome.Suspended;
    case Health.Progressing:
    case Health.Missing:
    case Health.Deleting:
      return null;
    default:
      return health satisfies never;
  }
}
