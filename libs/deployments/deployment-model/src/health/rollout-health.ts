/**
 * The health of a rollout, and the reason for it. The states are those of Argo CD's health check
 * for Deployments. The reasons are more detailed, down to the containers.
 *
 * The first row that applies is the result:
 *
 * | health | when | reason |
 * |---|---|---|
 * | Missing | there is no Deployment | `NotFound` |
 * | Deleting | it is being deleted | `Terminating`, `StuckTerminating` |
 * | Suspended | it is paused | `Paused`, `NodeNotResponding`, `VolumeUnreachable` |
 * | Progressing, Degraded after a grace period | its controller can't create the new replica set | `ReplicaSetCreateError` |
 * | Progressing | its controller hasn't seen the newest generation | `NotObserved` |
 * | Healthy | all replicas are new, available and stable (container.ts), and no old one is left | `ScaledToZero`, `RolloutComplete` |
 * | Progressing, Degraded after a grace period | pods can't be created (a quota, an admission webhook …) | from the condition, such as `FailedCreate` |
 * | Degraded | `Recreate` waits for an old pod that won't go away | `StuckTerminating` |
 * | Degraded | all new pods are on lost nodes, and no other pod is ready | `NodeNotResponding` |
 * | Progressing, Degraded after a grace period | a new pod has a problem that probably needs action | from the pod, in the order of problem.ts |
 * | Progressing, Degraded after the deadline | a new pod has a problem that may be transient | from the pod, such as `Starting`, `NotReady`, `Evicted` |
 * | Progressing, Degraded after the deadline | no pod is ready, and an old one is on a lost node | `NodeNotResponding` |
 * | Degraded | the deadline for progress has passed | `ProgressDeadlineExceeded` |
 * | Progressing, Degraded after the deadline | not all replicas are new and available yet | `UpdatingReplicas`, `TerminatingOldReplicas`, `WaitingForReplicas` |
 *
 * Otherwise, old and terminating pods are ignored. The deadline is the Deployment's `progressDeadlineSeconds`. Kubernetes only
 * applies it to rollouts. After a rollout, Windlass counts it from when Available became False.
 */
import { formatCount } from '@windlass/base';
import {
  type Deployment,
  findPodCondition,
  isTerminated,
  type KubeEvent,
  type ObjectCondition,
  type Pod,
} from '@windlass/kube-model';
import { progressDeadlineSecondsDefault } from '../spec/checks/rollout.ts';
import { parseFacts } from './facts.ts';
import { findNewestPods, findOwnPods, getName, type NewestPods } from './newest-pods.ts';
import {
  findBlockedDeletion,
  findBlockedRecreation,
  findNodeLoss,
  findWorstNodeProblem,
  mentionNodeLoss,
} from './node-loss.ts';
import { findEvictionLoop, findRecheckMs, findWorstPodProblem } from './pod-problem.ts';
import { getGracePeriodEndMs, isCrash, type PodProblem } from './problem.ts';
import { getReplicaCounts } from './replica-counts.ts';
import { Health, type RolloutHealth, type RolloutInput, stoppedMessage } from './types.ts';

/** Limit of RolloutHealth.message, because the kubelet can write long messages. */
const messageLengthMax = 1024;

/** Most deletions are over by then, and never need their pods. */
const deletionMs = 30_000;

/**
 * The health of a rollout. The order of the lists doesn't matter.
 *
 * @param nowMs the wall clock
 */
export function assessRollout(input: RolloutInput, nowMs: number): RolloutHealth {
  const { deployment } = input;
  if (deployment === null) return missing;
  const settled = getHealthWithoutPods(deployment);
  if (settled !== null) {
    if (!needsPods(deployment, nowMs)) return settled;
    return addNodeProblem(settled, findOwnPods(deployment, input), nowMs);
  }
  const newest = findNewestPods(deployment, input);
  if (isComplete(deployment)) return completeHealth(deployment, newest, input.events, nowMs);
  return incompleteHealth(deployment, newest, input, nowMs);
}

/**
 * The last health of pods that are about to be replaced. They get no further chance, so a failure
 * counts as Degraded even in its grace period, or while the rollout is paused. A pod that is still
 * starting has only failed if it is rolled back, because other changes can follow each other quickly.
 */
export function assessOutgoingPods(
  input: RolloutInput,
  nowMs: number,
  { isRollback }: { readonly isRollback: boolean },
): RolloutHealth {
  if (input.deployment === null) return missing;
  const { pods } = findNewestPods(input.deployment, input);
  const worst = findWorstPodProblem(pods, input.events, nowMs);
  if (worst !== null && isCrash(worst.reason)) return toHealth(worst, true, nowMs);
  const unready = pods.filter(
    (pod) => !isTerminated(pod) && findPodCondition(pod, 'Ready')?.status !== 'True',
  );
  const problem = findWorstPodProblem(unready, input.events, nowMs);
  const hasFailed = problem !== null && (isRollback || problem.reason === 'NotReady');
  return hasFailed ? toHealth(problem, true, nowMs) : assessRollout(input, nowMs);
}

/** The health of a Deployment whose replicas are not all new and available. */
function incompleteHealth(
  deployment: Deployment,
  newest: NewestPods,
  input: RolloutInput,
  nowMs: number,
): RolloutHealth {
  const ownPods = findOwnPods(deployment, input);
  const loss = findNodeLoss(deployment, newest, ownPods, nowMs);
  const problem =
    findCreationFailure(deployment) ??
    findReplicaFailure(deployment) ??
    findBlockedRecreation(deployment, input, nowMs) ??
    findEvictionLoop(newest.pods, nowMs) ??
    findWorstPodProblem(newest.pods, input.events, nowMs, ownPods) ??
    // Old pods on a lost node only matter while no other pod is ready.
    (loss?.isDown ? loss.problem : null);
  const pastDeadline = findExceededDeadline(newest, deployment);
  const isOutage = loss?.isOutage === true || isLongUnavailable(deployment, newest, nowMs);
  if (problem !== null) {
    return toHealth(mentionNodeLoss(problem, loss), pastDeadline !== null || isOutage, nowMs);
  }
  if (pastDeadline !== null) {
    const message = truncate(pastDeadline.message ?? 'The rollout exceeded its progress deadline');
    return { health: Health.Degraded, reason: 'ProgressDeadlineExceeded', message };
  }
  const rollout = progress(deployment);
  return isOutage ? { ...rollout, health: Health.Degraded } : rollout;
}

/**
 * True if replica sets, pods and events can change the result. Otherwise the Deployment is enough,
 * and the lists can be empty.
 */
export function needsPods(deployment: Deployment | null, nowMs: number): boolean {
  if (deployment === null) return false;
  const { deletionTimestamp } = deployment.metadata;
  if (deletionTimestamp !== undefined) return nowMs > Date.parse(deletionTimestamp) + deletionMs;
  const { desired, ready } = getReplicaCounts(deployment);
  return deployment.spec?.paused ? ready < desired : getHealthWithoutPods(deployment) === null;
}

/** A deletion or a pause determines the health, but must not hide a lost node. */
function addNodeProblem(
  settled: RolloutHealth,
  ownPods: readonly Pod[],
  nowMs: number,
): RolloutHealth {
  const blocked = settled.health === Health.Deleting ? findBlockedDeletion(ownPods, nowMs) : null;
  const problem = blocked ?? findWorstNodeProblem(ownPods, nowMs);
  if (problem === null) return settled;
  const message = truncate(`${settled.message}. ${problem.message}`);
  return { ...settled, reason: problem.reason, message, facts: problem.facts };
}

const missing: RolloutHealth = {
  health: Health.Missing,
  reason: 'NotFound',
  message: 'The deployment does not exist in the cluster',
};

/** The health, if the Deployment alone determines it; null if the pods are needed too. */
function getHealthWithoutPods(deployment: Deployment): RolloutHealth | null {
  const { metadata, spec } = deployment;
  if (metadata?.deletionTimestamp !== undefined) {
    const { finalizers = [] } = metadata;
    const blocked =
      finalizers.length === 0 ? '' : ` (waiting for finalizers: ${finalizers.join(', ')})`;
    const message = truncate(`The deployment is being deleted${blocked}`);
    return { health: Health.Deleting, reason: 'Terminating', message };
  }
  if (spec?.paused === true) {
    return { health: Health.Suspended, reason: 'Paused', message: 'The rollout is paused' };
  }
  if (findCreationFailure(deployment) !== null) return null;
  if (!isObserved(deployment)) {
    const message = `Kubernetes has not observed generation ${metadata?.generation} yet`;
    return { health: Health.Progressing, reason: 'NotObserved', message };
  }
  if (!isComplete(deployment) || getReplicaCounts(deployment).desired > 0) return null;
  return { health: Health.Healthy, reason: 'ScaledToZero', message: stoppedMessage };
}

function isObserved({ metadata, status }: Deployment): boolean {
  return (metadata?.generation ?? 0) <= (status?.observedGeneration ?? 0);
}

/** Whether Kubernetes counts all replicas as available. That includes pods between two crashes. */
export function isComplete(deployment: Deployment): boolean {
  const { desired, current, updated, available } = getReplicaCounts(deployment);
  const counted = updated >= desired && current <= updated && available >= updated;
  return isObserved(deployment) && counted && deadlineCondition(deployment) === null;
}

function completeHealth(
  deployment: Deployment,
  { pods }: NewestPods,
  events: readonly KubeEvent[],
  nowMs: number,
): RolloutHealth {
  const live = pods.filter((pod) => !isTerminated(pod));
  const problem = findEvictionLoop(pods, nowMs) ?? findWorstPodProblem(live, events, nowMs);
  if (problem !== null) return toHealth(problem, false, nowMs);
  const { desired, ready } = getReplicaCounts(deployment);
  return {
    health: Health.Healthy,
    reason: 'RolloutComplete',
    message: `${ready} of ${desired} replicas ready`,
    recheckAtMs: findRecheckMs(live, nowMs),
  };
}

function toHealth(problem: PodProblem, isPastDeadline: boolean, nowMs: number): RolloutHealth {
  const gracePeriodEndMs = getGracePeriodEndMs(problem);
  const isDegraded = isPastDeadline || gracePeriodEndMs <= nowMs;
  const isWaiting = !isDegraded && Number.isFinite(gracePeriodEndMs);
  const { message, output } = problem;
  return {
    health: isDegraded ? Health.Degraded : Health.Progressing,
    reason: problem.reason,
    message: truncate(output === undefined ? message : `${message}: ${output}`),
    messageWithoutOutput: output === undefined ? undefined : truncate(message),
    facts: problem.facts,
    exitCode: problem.exitCode,
    pod: problem.pod,
    container: problem.container,
    recheckAtMs: isWaiting ? gracePeriodEndMs : problem.untilMs,
  };
}

function progress(deployment: Deployment): RolloutHealth {
  const { desired, current, updated, available, ready } = getReplicaCounts(deployment);
  const health = Health.Progressing;
  if (updated < desired) {
    const message = `${updated} of ${desired} replicas updated, ${ready} ready`;
    return { health, reason: 'UpdatingReplicas', message };
  }
  if (current > updated) {
    const message = `${formatCount(current - updated, 'old replica is', 'old replicas are')} still terminating`;
    return { health, reason: 'TerminatingOldReplicas', message };
  }
  const message = `${available} of ${updated} updated replicas available, ${ready} ready`;
  return { health, reason: 'WaitingForReplicas', message };
}

function deadlineCondition(deployment: Deployment): ObjectCondition | null {
  const progressing = condition(deployment, 'Progressing');
  const past = progressing?.status === 'False' && progressing.reason === 'ProgressDeadlineExceeded';
  return past ? progressing : null;
}

/** Ignores an exceeded deadline of an older replica set. */
function findExceededDeadline(newest: NewestPods, deployment: Deployment): ObjectCondition | null {
  const past = deadlineCondition(deployment);
  return isAboutOlderReplicaSet(past, newest) ? null : past;
}

/**
 * After a rollback to an existing replica set, the condition is still about the replaced one for a moment. Only the
 * message says so: `ReplicaSet "web-1" has timed out progressing.`
 */
function isAboutOlderReplicaSet(
  progressing: ObjectCondition | null,
  { replicaSet }: NewestPods,
): boolean {
  const replicaSetName = /^ReplicaSet "([^"]+)"/.exec(progressing?.message ?? '')?.[1];
  return (
    replicaSetName !== undefined && replicaSet !== null && replicaSetName !== getName(replicaSet)
  );
}

/** True if, after a complete rollout, Available has been False for longer than the deadline. */
function isLongUnavailable(deployment: Deployment, newest: NewestPods, nowMs: number): boolean {
  const { current, updated } = getReplicaCounts(deployment);
  const progressing = condition(deployment, 'Progressing');
  const isRolledOut = progressing?.reason === 'NewReplicaSetAvailable';
  // A rollback to an existing replica set keeps this reason for a moment.
  if (!isRolledOut || updated === 0 || current > updated) return false;
  const available = condition(deployment, 'Available');
  // A rollback doesn't reset the time of the condition either, so its pods get their own deadline.
  const created = newest.pods
    .filter(
      ({ status }) => isAboutOlderReplicaSet(progressing, newest) && status?.phase !== 'Failed',
    )
    .map(({ metadata }) => Date.parse(metadata?.creationTimestamp ?? '') || 0);
  const sinceMs = Math.max(
    Date.parse(available?.lastTransitionTime ?? ''),
    created.length === 0 ? 0 : Math.min(...created),
  );
  const { progressDeadlineSeconds = progressDeadlineSecondsDefault } = deployment.spec ?? {};
  return available?.status === 'False' && nowMs - sinceMs >= progressDeadlineSeconds * 1_000;
}

/** This failure doesn't update observedGeneration. If the generation was observed, the condition is outdated. */
function findCreationFailure(deployment: Deployment): PodProblem | null {
  const failure = condition(deployment, 'Progressing');
  const failed = failure?.status === 'False' && failure.reason === 'ReplicaSetCreateError';
  return failed && !isObserved(deployment) ? toProblem(failure) : null;
}

function findReplicaFailure(deployment: Deployment): PodProblem | null {
  const failure = condition(deployment, 'ReplicaFailure');
  return failure?.status === 'True' ? toProblem(failure) : null;
}

function toProblem(failure: ObjectCondition): PodProblem {
  const reason = failure.reason ?? 'ReplicaFailure';
  const { lastTransitionTime: since, message = reason } = failure;
  return { reason, message, facts: parseFacts(message), stuck: true, since };
}

function condition(deployment: Deployment, type: string): ObjectCondition | undefined {
  return deployment.status?.conditions?.find((candidate) => candidate.type === type);
}

/** Shortens a message to the limit, without cutting a character in half. */
function truncate(message: string): string {
  if (message.length <= messageLengthMax) return message;
  return `${message.slice(0, messageLengthMax - 1).toWellFormed()}…`;
}
