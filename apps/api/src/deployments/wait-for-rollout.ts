/**
 * `?wait=applied|rollout`: delays the response until the request has finished and, for `rollout`,
 * until the deployment's health has settled. The request continues even if the wait times out. The
 * health is only reported while the revision is in effect: see superseded.ts in deployment-model.
 */
import { isDeepStrictEqual } from 'node:util';
import type { NextStep } from '@windlass/base';
import {
  type AwaitedRevision,
  findReplacedFields,
  getShownHealth,
  isOverwritten,
  isScaling,
  mayBePruned,
  mayBeRepaired,
  Operation,
  RequestStatus,
  RequestType,
  type ShownHealth,
} from '@windlass/deployment-model';
import type { DeploymentRecord, RequestRecord, RequestStore } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { isInScope } from '@windlass/postgres';
import { type Caller, getCurrentScope } from '../common/http/caller.ts';
import { accessLost } from '../common/use-cases/errors.ts';
import { nullIfUnavailable, type WaitSlot } from '../common/use-cases/wait-slots.ts';
import { presentHealth } from './schemas/deployment.ts';
import { type Waited, WaitOutcome } from './schemas/request.ts';

type Store = Pick<RequestStore, 'getRequest' | 'getDeployment' | 'getAwaited' | 'readWarnings'>;

type RolloutWait = {
  readonly caller: Caller;
  readonly record: RequestRecord;
  readonly revision: number;
  /** Whether the caller made this revision. Only then does outside scaling supersede it. */
  readonly isOwn: boolean;
};

/** The revision that the caller waits for, with what the workers last saw in the cluster. */
type OwnRevision = NonNullable<Awaited<ReturnType<Store['getAwaited']>>>;

type Verdict = {
  /** Null until the wait is over. */
  readonly outcome: WaitOutcome | null;
  /** The worker's error code, if the revision has failed. */
  readonly code?: string | undefined;
  /** Why the revision has failed, or what has superseded it. */
  readonly message?: string;
  /** What to do about its error. */
  readonly next?: readonly NextStep[] | undefined;
};

type Progress = Verdict & {
  readonly record: RequestRecord;
  /** Its health is part of the response. Null if it wasn't read, or doesn't matter. */
  readonly deployment: DeploymentRecord | null;
};

/** Returns the request as it is after the wait, and the result of the wait. */
export async function waitForRollout(
  requests: Store,
  slot: WaitSlot,
  wait: RolloutWait,
): Promise<{ readonly record: RequestRecord; readonly waited: Waited }> {
  let progress: Progress = { record: wait.record, deployment: null, outcome: null };
  // The last warnings that were found stay, even if a later read finds none.
  const found: Pick<Waited, 'warnings'> = {};
  const readProgressAndWarnings = async () => {
    const read = await readProgress(requests, wait, slot.until, progress);
    if (read.outcome === null && read.deployment === null) return read;
    const warnings = await requests.readWarnings(wait.record.identifier, wait.revision);
    if (warnings.length > 0) found.warnings = warnings;
    return read;
  };
  const result = await slot.wait(wait.record.identifier, async () => {
    const read = await nullIfUnavailable(readProgressAndWarnings());
    // During an outage of PostgreSQL, the wait continues, but the last health is out of date.
    progress = read ?? { ...progress, deployment: null };
    if (!isInScope(getCurrentScope(wait.caller), wait.record)) throw accessLost();
    return progress.outcome !== null;
  });
  const unfinished = result === 'timeout' ? WaitOutcome.Timeout : WaitOutcome.Interrupted;
  const outcome = progress.outcome ?? unfinished;
  const { record, code } = progress;
  const waited = { outcome, ...(code && { code }), ...presentDetails(progress), ...found };
  return { record, waited };
}

function presentDetails(
  progress: Progress,
): Pick<Waited, 'health' | 'reason' | 'message' | 'next'> {
  const steps = progress.next === undefined ? {} : { next: [...progress.next] };
  if (progress.message !== undefined) return { message: progress.message, ...steps };
  if (progress.deployment === null) return steps;
  const { health, healthReason, healthMessage } = presentHealth(progress.deployment);
  return { health, reason: healthReason, message: healthMessage };
}

/** Checks the request, and only reads the deployment's health if the request doesn't decide. */
async function readProgress(
  requests: Store,
  wait: RolloutWait,
  until: WaitSlot['until'],
  previous: Progress,
): Promise<Progress> {
  const latest = await requests.getRequest(getCurrentScope(wait.caller), previous.record.id);
  const record = latest === null ? previous.record : shareSpec(latest, wait.record);
  if (record.revision !== wait.revision) {
    const own = await requests.getAwaited(record, wait.revision);
    if (own === null && mayBePruned(wait.revision, record.revision))
      return superseded(record, `Revision ${wait.revision} has finished, and is no longer kept.`);
    if (own === null) throw noRevision(record, wait.revision);
    const verdict = judgeEarlierRevision(own, record);
    if (verdict !== null) return { ...verdict, record, deployment: null };
  }
  if (record.status === RequestStatus.Failure)
    return {
      ...withoutHealth(record, WaitOutcome.Failed),
      code: record.error?.code,
      next: record.error?.next,
    };
  if (record.status === RequestStatus.Created) return withoutHealth(record, null);
  if (until === 'applied') return withoutHealth(record, WaitOutcome.Applied);
  return readRollout(requests, wait, record, previous.deployment);
}

/** Hundreds of waits can be open, so each one holds a single copy of a spec that hasn't changed. */
function shareSpec(latest: RequestRecord, { spec }: RequestRecord): RequestRecord {
  return isDeepStrictEqual(latest.spec, spec) ? { ...latest, spec } : latest;
}

function withoutHealth(record: RequestRecord, outcome: WaitOutcome | null): Progress {
  return { record, deployment: null, outcome };
}

/**
 * Judges the awaited revision when it is no longer the newest. Returns null if the newest revision
 * continues its rollout, and so decides the wait.
 */
function judgeEarlierRevision(own: OwnRevision, newest: RequestRecord): Verdict | null {
  if (own.status === 'FAILURE')
    return {
      outcome: WaitOutcome.Failed,
      code: own.error?.code,
      message: own.error?.message ?? '',
      next: own.error?.next,
    };
  // Later revisions wait for the release, which may still fail.
  if (own.status === 'OPEN' && own.spec.release !== undefined) return { outcome: null };
  const message = describeReplacement(own, newest);
  return message === null ? null : { outcome: WaitOutcome.Superseded, message };
}

/**
 * The progress of the pods, after the request has been applied.
 *
 * @param previous the deployment at the previous check of this wait
 */
async function readRollout(
  requests: Store,
  wait: RolloutWait,
  record: RequestRecord,
  previous: DeploymentRecord | null,
): Promise<Progress> {
  const deployment = await requests.getDeployment({ userId: null }, record.identifier);
  const isDeletion = record.type === RequestType.Delete;
  // The identifier may have been reused, even by another request of the same user.
  if (deployment === null || deployment.requestId !== record.id) {
    return withoutHealth(record, isDeletion ? WaitOutcome.Deleted : null);
  }
  // The cluster hasn't been read for too long, so the health is unknown.
  if (deployment.unreadSince !== null) return withoutHealth(record, null);
  if (isDeletion) return { record, deployment, outcome: null };

  // Read this after the health, so that it includes every edit that the health is based on.
  const own = await requireAwaited(requests, record, wait.revision);
  const overwrite = describeOverwrite(own);
  if (overwrite !== null) return superseded(record, overwrite);
  const isUpToDate =
    deployment.revision >= record.revision &&
    deployment.observedGeneration >= deployment.generation;
  if (!isUpToDate) return { record, deployment, outcome: null };
  const scaling = describeOutsideScaling(wait, own, deployment, previous);
  if (scaling !== null) return superseded(record, scaling);
  const appliedAtMs = record.completedAt?.getTime() ?? 0;
  const isTooEarly = mayBeRepaired(deployment.healthReason, appliedAtMs, Date.now());
  return { record, deployment, outcome: isTooEarly ? null : toOutcome(deployment) };
}

function superseded(record: RequestRecord, message: string): Progress {
  return { ...withoutHealth(record, WaitOutcome.Superseded), message };
}

/** Null unless the revision was undone in the cluster, for example with kubectl. */
function describeOverwrite(own: OwnRevision): string | null {
  if (own.seen === null || !isOverwritten(own, own.seen)) return null;
  const verb = own.seen.isMissing ? 'deleted' : 'changed';
  return `The Deployment was ${verb} outside of Windlass.`;
}

/** Null unless something else has scaled the Deployment in a way that supersedes the revision. */
function describeOutsideScaling(
  { isOwn }: RolloutWait,
  own: OwnRevision,
  deployment: DeploymentRecord,
  previous: DeploymentRecord | null,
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

function hasExpectedReplicas({ spec }: OwnRevision, deployment: DeploymentRecord): boolean {
  // With autoscaling, any number of pods is as expected, except for none.
  if (spec.autoscale && spec.replicas > 0) return deployment.replicas > 0;
  return deployment.replicas === spec.replicas;
}

/** A deployment with drift is never reported as healthy. The worst drift is listed first. */
function toOutcome({ health, replicas, drift }: DeploymentRecord): WaitOutcome | null {
  const outcome = outcomeByHealth[getShownHealth({ health, replicas })];
  const [worstDrift] = drift;
  if (health !== 'Healthy' || worstDrift === undefined) return outcome;
  if (worstDrift.isCritical) return WaitOutcome.Drifted;
  return replicas === 0 ? outcome : WaitOutcome.Applied;
}

/** Scaling by an autoscaler is intended, so it doesn't supersede a revision. */
function isAutoscaled({ outsideChanges }: DeploymentRecord): boolean {
  return outsideChanges.some(
    ({ manager, fields }) =>
      manager === 'kube-controller-manager' && fields.includes('spec.replicas'),
  );
}

async function requireAwaited(
  requests: Store,
  record: RequestRecord,
  revision: number,
): Promise<OwnRevision> {
  const own = await requests.getAwaited(record, revision);
  if (own !== null) return own;
  throw noRevision(record, revision);
}

function noRevision(record: RequestRecord, revision: number): WindlassError {
  return new WindlassError('not-found', `Request ${record.id} has no revision ${revision}.`);
}

/** Null if the newest revision continues the rollout of the awaited one. */
function describeReplacement(own: AwaitedRevision, newest: RequestRecord): string | null {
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
