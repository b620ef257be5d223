/**
 * The verdict of a wait for a revision: first from its request, and then from the pods. The health
 * only counts while the revision is in effect: see ../changes/superseded.ts.
 */
import type { NextStep } from '@windlass/diagnosis';
import type { ObservedState } from '../changes/changed-by-others.ts';
import type { Drift } from '../changes/index.ts';
import {
  type AwaitedRevision,
  findReplacedFields,
  isOverwritten,
  isScaling,
} from '../changes/superseded.ts';
import type { Waiting } from '../files/types.ts';
import { getShownHealth, type Health, mayBeRepaired, type ShownHealth } from '../health/index.ts';
import type { Warning } from '../preflight/types.ts';
import {
  Operation,
  RequestStatus,
  RequestType,
  type RevisionError,
  type RevisionStatus,
} from '../requests/index.ts';
import type { DeploymentSpec } from '../spec/index.ts';

/** The result of a wait. */
export const WaitOutcome = {
  /** `wait=applied`: the request has the status SUCCESS. `wait=rollout`: the pods work, but there is minor drift. */
  Applied: 'applied',
  /** The request has the status FAILURE. */
  Failed: 'failed',
  /** `wait=rollout`: the health that the deployment settled on. */
  Healthy: 'healthy',
  Degraded: 'degraded',
  Suspended: 'suspended',
  /** The pods are ready, but an object that they or their requests need is missing, changed or broken. */
  Drifted: 'drifted',
  /** The deployment has 0 replicas, so nothing shows whether the change works. */
  Unverified: 'unverified',
  /** The deployment was deleted, as requested. */
  Deleted: 'deleted',
  /** A later revision, or an edit in the cluster, has replaced this revision. */
  Superseded: 'superseded',
  /** Timed out. The request continues. */
  Timeout: 'timeout',
  /** The server is shutting down. The request continues. */
  Interrupted: 'interrupted',
} as const;
export type WaitOutcome = (typeof WaitOutcome)[keyof typeof WaitOutcome];

export type WaitedRequest = {
  readonly id: string;
  readonly type: RequestType;
  readonly operation: Operation;
  readonly status: RequestStatus;
  /** The newest one. */
  readonly revision: number;
  readonly spec: DeploymentSpec;
  readonly error: RevisionError | null;
  readonly completedAt: Date | null;
};

/** The revision that the caller waits for, with what the workers last saw in the cluster. */
export type OwnRevision = AwaitedRevision & {
  readonly status: RevisionStatus;
  readonly error: RevisionError | null;
  readonly createdAt: Date;
  readonly waitsFor: Waiting | null;
  readonly seen: ObservedState | null;
};

export type ObservedRollout = {
  readonly requestId: string;
  readonly revision: number;
  readonly generation: number;
  readonly observedGeneration: number;
  readonly replicas: number;
  readonly scaledAt: Date;
  readonly health: Health;
  readonly healthReason: string;
  readonly drift: readonly Drift[];
  readonly warnings: readonly Warning[];
  readonly outsideChanges: readonly {
    readonly manager: string;
    readonly fields: readonly string[];
  }[];
  /** Set if the cluster hasn't been read for too long. */
  readonly unreadSince: Date | null;
};

export type WaitVerdict = {
  /** Null until the wait is over. */
  readonly outcome: WaitOutcome | null;
  /** The worker's error code, if the revision has failed. */
  readonly code?: string | undefined;
  /** Why the revision has failed or isn't served, or what has superseded it. */
  readonly message?: string;
  /** What to do about its error. */
  readonly next?: readonly NextStep[] | undefined;
  /** Whether the deployment's health is about the awaited revision. */
  readonly hasHealth?: true;
};

/**
 * Null if the request is applied, and the pods decide: see `judgeRollout`.
 *
 * @param own only needed if `revision` isn't the newest. Null if it is no longer kept
 */
export function judgeRequest(
  record: WaitedRequest,
  revision: number,
  own: OwnRevision | null,
  until: 'applied' | 'rollout',
): WaitVerdict | null {
  if (record.revision !== revision) {
    if (own === null)
      return superseded(`Revision ${revision} has finished, and is no longer kept.`);
    const verdict = judgeEarlierRevision(own, record);
    if (verdict !== null) return verdict;
  }
  if (record.status === RequestStatus.Failure)
    return { outcome: WaitOutcome.Failed, code: record.error?.code, next: record.error?.next };
  if (record.status === RequestStatus.Created) return { outcome: null };
  return until === 'applied' ? { outcome: WaitOutcome.Applied } : null;
}

/** Null if the newest revision continues the rollout of the awaited one, and so decides the wait. */
function judgeEarlierRevision(own: OwnRevision, newest: WaitedRequest): WaitVerdict | null {
  if (own.status === 'FAILURE') {
    const { code, message = '', next } = own.error ?? {};
    return { outcome: WaitOutcome.Failed, code, message, next };
  }
  // A worker is about to end it.
  if (own.waitsFor !== null) return { outcome: null };
  // Later revisions wait for the release, which may still fail.
  if (own.status === 'OPEN' && own.spec.release !== undefined) return { outcome: null };
  const message = describeReplacement(own, newest);
  return message === null ? null : superseded(message);
}

type RolloutFacts = {
  readonly record: WaitedRequest;
  /** Read it after `deployment`, so that it includes every edit that the health is based on. */
  readonly own: OwnRevision | null;
  readonly deployment: ObservedRollout | null;
  /** Whether the caller made this revision. Only then does outside scaling supersede it. */
  readonly isOwn: boolean;
  /** The deployment at the previous check of this wait. */
  readonly previous: ObservedRollout | null;
};

/** The progress of the pods, after the request has been applied. */
export function judgeRollout(facts: RolloutFacts, nowMs: number): WaitVerdict {
  const { record, own, deployment } = facts;
  const isDeletion = record.type === RequestType.Delete;
  // The identifier may have been reused, even by another request of the same user.
  if (deployment === null || deployment.requestId !== record.id)
    return { outcome: isDeletion ? WaitOutcome.Deleted : null };
  // The cluster hasn't been read for too long, so the health is unknown.
  if (deployment.unreadSince !== null) return { outcome: null };
  if (isDeletion || own === null) return { outcome: null, hasHealth: true };

  const overwrite = describeOverwrite(own);
  if (overwrite !== null) return superseded(overwrite);
  const isUpToDate =
    deployment.revision >= record.revision &&
    deployment.observedGeneration >= deployment.generation;
  if (!isUpToDate) return { outcome: null, hasHealth: true };
  const scaling = describeOutsideScaling(facts, own, deployment);
  if (scaling !== null) return superseded(scaling);
  const appliedAtMs = record.completedAt?.getTime() ?? 0;
  const isTooEarly = mayBeRepaired(deployment.healthReason, appliedAtMs, nowMs);
  const outcome = isTooEarly ? null : toOutcome(deployment);
  const arePodsReady = outcome === WaitOutcome.Healthy || outcome === WaitOutcome.Applied;
  return (arePodsReady ? judgeServing(deployment) : null) ?? { outcome, hasHealth: true };
}

/** Null unless the requests for ready pods fail, or may not arrive yet. */
function judgeServing({ warnings }: ObservedRollout): WaitVerdict | null {
  const critical = warnings.find(({ severity }) => severity === 'critical');
  if (critical !== undefined) return { outcome: WaitOutcome.Drifted, message: toMessage(critical) };
  const pending = warnings.find(({ code }) => code === 'route-pending');
  return pending === undefined
    ? null
    : { outcome: null, message: toMessage(pending), hasHealth: true };
}

function toMessage({ message }: Warning): string {
  return message.replace(/\.$/, '');
}

function superseded(message: string): WaitVerdict {
  return { outcome: WaitOutcome.Superseded, message };
}

/** Null unless the revision was undone in the cluster, for example with kubectl. */
function describeOverwrite(own: OwnRevision): string | null {
  if (own.seen === null || !isOverwritten(own, own.seen)) return null;
  const verb = own.seen.isMissing ? 'deleted' : 'changed';
  return `The Deployment was ${verb} outside of Windlass.`;
}

/** Null unless something else has scaled the Deployment in a way that supersedes the revision. */
function describeOutsideScaling(
  { isOwn, previous }: RolloutFacts,
  own: OwnRevision,
  deployment: ObservedRollout,
): string | null {
  const isScalingUndone = isScaling(own) && !hasExpectedReplicas(own, deployment);
  if (isOwn && isScalingUndone && !isAutoscaled(deployment)) {
    return `The Deployment was scaled to ${deployment.replicas} outside of Windlass.`;
  }
  const isStoppedUnexpectedly = own.spec.replicas > 0 && deployment.replicas === 0;
  // If an autoscaler such as KEDA already held the Deployment at 0, the revision is only unverified.
  const hadPods = isOwn ? deployment.scaledAt > own.createdAt : (previous?.replicas ?? 0) > 0;
  if (isStoppedUnexpectedly && hadPods)
    return 'The Deployment was scaled to 0 before its pods were verified.';
  return null;
}

function hasExpectedReplicas({ spec }: OwnRevision, deployment: ObservedRollout): boolean {
  // With autoscaling, any number of pods is as expected, except for none.
  if (spec.autoscale && spec.replicas > 0) return deployment.replicas > 0;
  return deployment.replicas === spec.replicas;
}

/** A deployment with drift is never reported as healthy. The worst drift is listed first. */
function toOutcome({ health, replicas, drift }: ObservedRollout): WaitOutcome | null {
  const outcome = outcomeByHealth[getShownHealth({ health, replicas })];
  const [worstDrift] = drift;
  if (health !== 'Healthy' || worstDrift === undefined) return outcome;
  if (worstDrift.isCritical) return WaitOutcome.Drifted;
  return replicas === 0 ? outcome : WaitOutcome.Applied;
}

/** Scaling by an autoscaler is intended, so it doesn't supersede a revision. */
function isAutoscaled({ outsideChanges }: ObservedRollout): boolean {
  return outsideChanges.some(
    ({ manager, fields }) =>
      manager === 'kube-controller-manager' && fields.includes('spec.replicas'),
  );
}

/** Null if the newest revision continues the rollout of the awaited one. */
function describeReplacement(own: AwaitedRevision, newest: WaitedRequest): string | null {
  const { revision, type, operation, spec } = newest;
  if (type === RequestType.Delete)
    return `Revision ${revision} removes the deployment from Windlass.`;
  // This happens after a restore.
  if (operation === Operation.Adopt)
    return `Revision ${revision} adopts the live state of the cluster.`;
  const fields = findReplacedFields(own, spec);
  return fields.length === 0 ? null : `Revision ${revision} differs in ${fields.join(', ')}.`;
}

/** Null: the health hasn't settled. */
const outcomeByHealth: Readonly<Record<ShownHealth, WaitOutcome | null>> = {
  Healthy: WaitOutcome.Healthy,
  Stopped: WaitOutcome.Unverified,
  Degraded: WaitOutcome.Degraded,
  Suspended: WaitOutcome.Suspended,
  Progressing: null,
  Missing: null,
  Deleting: null,
  Unknown: null,
};
