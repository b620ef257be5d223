/** The result of one attempt to apply a revision, always decided in `attemptRevision`. */

import { Obstacle, obstacleCodes, type Plan, type RevisionError } from '@windlass/deployment-model';
import type { RevisionCode } from '@windlass/deployment-model/revision-codes';
import type { NextStep } from '@windlass/diagnosis';
import { classifyKubeError, type KubeError } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';

export type AttemptOutcome =
  /** The cluster matches the revision. `written` is the object, if this attempt wrote it. */
  | { readonly kind: 'done'; readonly written: Deployment | null }
  /** Retries can't help. The error has Kubernetes' message, or names the conflicting object. */
  | { readonly kind: 'permanent'; readonly error: RevisionError }
  /** The release hasn't finished. */
  | { readonly kind: 'waiting' }
  /** A retry may help. */
  | {
      readonly kind: 'transient';
      readonly error: RevisionError;
      readonly retryAfterMs: number | null;
      /** False for outages, which don't use up attempts. */
      readonly counts: boolean;
    };

/**
 * Also ends an attempt that has lost its lease. The revision isn't finished then, because finishing
 * needs the lease too.
 */
export const nothingToDo: AttemptOutcome = { kind: 'done', written: null };

/** The codes that the worker chooses itself. `revisionCodes` explains them. */
export const FailureCode = {
  ForeignObject: 'foreign-object',
  ObjectMissing: 'object-missing',
  RecordsOutdated: 'records-outdated',
  EarlierChangeFailed: 'earlier-change-failed',
  DatabaseNotReady: 'database-not-ready',
  LocksUnavailable: 'locks-unavailable',
  ReleaseRunning: 'release-running',
  Rejected: 'refused-by-kubernetes',
  Unavailable: 'kubernetes-unavailable',
  Contended: 'object-contended',
  AttemptsExhausted: 'attempts-used-up',
} as const satisfies Record<string, RevisionCode>;

/** Delay until an object that is being deleted is checked again. */
const terminatingRetryMs = 1_000;

/** No response, or a failure that the request didn't cause, such as expired credentials. */
const outageStatuses: ReadonlySet<number> = new Set([0, 401, 429, 502, 503, 504]);

export function toPermanent(
  code: RevisionCode,
  message: string,
  next: readonly NextStep[] = [],
): AttemptOutcome {
  return { kind: 'permanent', error: { code, message, ...(next.length > 0 && { next }) } };
}

export function toObstacleOutcome(plan: Extract<Plan, { kind: 'obstacle' }>): AttemptOutcome {
  const error = { code: obstacleCodes[plan.obstacle], message: plan.message };
  if (plan.obstacle !== Obstacle.Terminating) return { kind: 'permanent', error };
  return { kind: 'transient', error, retryAfterMs: terminatingRetryMs, counts: false };
}

export function toErrorOutcome(error: KubeError): AttemptOutcome {
  const kind = classifyKubeError(error);
  const { message, retryAfterMs, status, quota } = error;
  if (kind === 'permanent' || kind === 'not-found') {
    const parameters = quota === null ? {} : { parameters: { quota } };
    return { kind: 'permanent', error: { code: FailureCode.Rejected, message, ...parameters } };
  }
  const failure = { code: FailureCode.Unavailable, message };
  return { kind: 'transient', error: failure, retryAfterMs, counts: !outageStatuses.has(status) };
}
