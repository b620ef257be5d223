/** The result of one attempt to apply a revision, always decided in `attemptRevision`. */
import { Obstacle, type Plan } from '@windlass/deployment-model';
import { classifyKubeError, type Deployment, type KubeError } from '@windlass/kube';
import type { Failure } from '@windlass/postgres';

export type AttemptOutcome =
  /** The cluster matches the revision. `written` is the object, if this attempt wrote it. */
  | { readonly kind: 'done'; readonly written: Deployment | null }
  /** Retries can't help. The error has Kubernetes' message, or names the conflicting object. */
  | { readonly kind: 'permanent'; readonly error: Failure }
  /** A retry may help. */
  | {
      readonly kind: 'transient';
      readonly error: Failure;
      readonly retryAfterMs: number | null;
      /** False for outages, which don't use up attempts. */
      readonly counts: boolean;
    };

export const nothingToDo: AttemptOutcome = { kind: 'done', written: null };

/** The values are public, as `error.code` of a request. */
export const FailureCode = {
  /** An object with this name exists, but wasn't created by Windlass. */
  ForeignObject: 'foreign-object',
  /** An adopted Deployment was deleted with another tool. */
  ObjectMissing: 'object-missing',
  /** A Deployment was changed between the checks for its adoption and the adoption. */
  ObjectChanged: 'object-changed',
  /** PostgreSQL has lost later revisions, which the cluster has. */
  RecordsOutdated: 'records-outdated',
  /** An autoscaler sets the number of replicas. */
  Autoscaled: 'autoscaled',
  /** The spec uses something that is forbidden, even though the API accepted it. */
  PolicyViolation: 'policy-violation',
  /** It was accepted on top of a change that has failed since, and is incomplete without it. */
  EarlierChangeFailed: 'earlier-change-failed',
  /** Kubernetes rejected it: invalid, forbidden, or not possible. */
  Rejected: 'refused-by-kubernetes',
  /** Kubernetes is unavailable, or throttles requests. */
  Unavailable: 'kubernetes-unavailable',
  /** The object changes too often to be updated. */
  Contended: 'object-contended',
  /** The object is being deleted, and something blocks the deletion. */
  Terminating: 'object-terminating',
  /** All attempts failed with transient errors. */
  AttemptsExhausted: 'attempts-used-up',
} as const;

/** Delay until an object that is being deleted is checked again. */
const terminatingRetryMs = 1_000;

/** No response, or a failure that the request didn't cause, such as expired credentials. */
const outageStatuses: ReadonlySet<number> = new Set([0, 401, 429, 502, 503, 504]);

export function toObstacleOutcome({
  obstacle,
  message,
}: Extract<Plan, { readonly kind: 'obstacle' }>): AttemptOutcome {
  switch (obstacle) {
    case Obstacle.Foreign:
      return { kind: 'permanent', error: { code: FailureCode.ForeignObject, message } };
    case Obstacle.Missing:
      return { kind: 'permanent', error: { code: FailureCode.ObjectMissing, message } };
    case Obstacle.Unchecked:
      return { kind: 'permanent', error: { code: FailureCode.ObjectChanged, message } };
    case Obstacle.Autoscaled:
      return { kind: 'permanent', error: { code: FailureCode.Autoscaled, message } };
    case Obstacle.NodeAccess:
      return { kind: 'permanent', error: { code: FailureCode.PolicyViolation, message } };
    case Obstacle.Terminating:
      return {
        kind: 'transient',
        error: { code: FailureCode.Terminating, message },
        retryAfterMs: terminatingRetryMs,
        counts: false,
      };
    default:
      return obstacle satisfies never;
  }
}

export function toErrorOutcome(error: KubeError): AttemptOutcome {
  const kind = classifyKubeError(error);
  switch (kind) {
    case 'permanent':
    case 'not-found':
      return { kind: 'permanent', error: { code: FailureCode.Rejected, message: error.message } };
    case 'already-exists':
    case 'conflict':
    case 'gone':
    case 'transient':
      return {
        kind: 'transient',
        error: { code: FailureCode.Unavailable, message: error.message },
        retryAfterMs: error.retryAfterMs,
        counts: !outageStatuses.has(error.status),
      };
    default:
      return kind satisfies never;
  }
}
