import {
  type Deployment,
  type KubeEvent,
  NodeReason,
  namespaceDeletedReason,
  type Pod,
  type ReplicaSet,
} from '@windlass/kube-model';
import type { HealthFacts } from './facts.ts';

/** The Kubernetes objects that determine the health. */
export type RolloutInput = {
  /** Null if it doesn't exist in the cluster. */
  readonly deployment: Deployment | null;
  /** The replica sets of the deployment. Others are ignored. */
  readonly replicaSets: readonly ReplicaSet[];
  /** The pods of the replica sets. Others are ignored. */
  readonly pods: readonly Pod[];
  /** The events of the deployment's pods. Others are ignored. */
  readonly events: readonly KubeEvent[];
};

/** The health of a rollout, in the terms of Argo CD. */
export const Health = {
  /** Every replica runs the newest template, is ready, and has stayed up. */
  Healthy: 'Healthy',
  /** Not complete yet, but without a problem that needs action. */
  Progressing: 'Progressing',
  /** Stuck: past its deadline, crashing, or impossible to schedule. */
  Degraded: 'Degraded',
  /** Paused by the user. */
  Suspended: 'Suspended',
  /** Requested, but not in the cluster. */
  Missing: 'Missing',
  /** Being deleted. Something may block the deletion, such as a finalizer. */
  Deleting: 'Deleting',
} as const;
export type Health = (typeof Health)[keyof typeof Health];

/** The Deployment is gone, or soon will be. Kubernetes deletes its other objects with it. */
export const goneHealths: readonly Health[] = [Health.Missing, Health.Deleting];

/** What users see. Stopped: it has 0 replicas. Unknown: the cluster data is out of date. */
export const ShownHealth = { ...Health, Stopped: 'Stopped', Unknown: 'Unknown' } as const;
export type ShownHealth = (typeof ShownHealth)[keyof typeof ShownHealth];

/** The reasons that Windlass itself sets. All others are those of Kubernetes, or of drift. Public. */
export const healthReasons = {
  RolloutComplete: 'All replicas are up to date and ready.',
  ScaledToZero: 'It has 0 replicas.',
  Paused: 'The rollout is paused.',
  NotObserved: 'Kubernetes has not seen the last change yet.',
  UpdatingReplicas: 'Not all replicas have the newest template yet.',
  TerminatingOldReplicas: 'Old replicas are still terminating.',
  WaitingForReplicas: 'Not all new replicas are available yet.',
  Starting: 'A container has just started.',
  NotStarted: 'A node has not reported on its new pod.',
  NotReady: 'A pod is running, but not ready.',
  ContainerExited: 'A container has exited.',
  PodFailed: 'A pod has failed, and Kubernetes gives no reason.',
  StartupProbeFailed: 'A container was stopped because of its startup probe.',
  LivenessProbeFailed: 'A container was stopped because of its liveness probe.',
  [NodeReason.NotResponding]: 'A pod is on a lost node.',
  [NodeReason.StuckTerminating]: 'A terminating pod blocks the rollout or the deletion.',
  [NodeReason.VolumeUnreachable]: 'No node can run a pod with its volume.',
  Terminating: 'The Deployment is being deleted.',
  NotFound: 'The Deployment is not in the cluster.',
  [namespaceDeletedReason]: 'Its namespace was deleted.',
  Pending: 'Its first revision is not applied yet.',
  Releasing: 'The release of its first revision is running.',
  ReleaseFailed: 'The release of its first revision has failed.',
  ChangeFailed: 'Its first revision has failed.',
  NotRead: 'The cluster has not been read recently.',
} as const;

export const stoppedMessage = 'Scaled to 0 replicas, so the rollout was not verified';

/** A strategy such as Recreate removes the ready pods at once. This allows for a late observation. */
export const removalByChangeMs = 30_000;

/** Whether a deployment has lost all its ready pods, and no change has just removed them. */
export function isDownWithoutChange(downSince: Date | null, rolloutSince: Date | null): boolean {
  if (downSince === null) return false;
  return rolloutSince === null || downSince.getTime() - rolloutSince.getTime() > removalByChangeMs;
}

/**
 * Healthy pods aren't enough if another object has drifted. And no pods prove nothing. Only a
 * change that removes all ready pods gets a grace period.
 */
export function getShownHealth({
  health,
  replicas,
  drift = [],
  downSince = null,
  rolloutSince = null,
}: {
  readonly health: Health;
  readonly replicas: number;
  readonly drift?: readonly unknown[];
  readonly downSince?: Date | null;
  readonly rolloutSince?: Date | null;
}): ShownHealth {
  const isDown = isDownWithoutChange(downSince, rolloutSince);
  if (health === Health.Progressing && isDown) return Health.Degraded;
  if (health !== Health.Healthy) return health;
  if (drift.length > 0) return Health.Degraded;
  return replicas === 0 ? ShownHealth.Stopped : health;
}

/**
 * Adds the node to the message about an unreachable volume. Once the pod that used a local volume is
 * gone, only Windlass's record shows on which node the volume is.
 *
 * @param node where a pod of the deployment last ran; null if that is unknown
 */
export function addLastNode(
  { reason, message, facts }: Pick<RolloutHealth, 'reason' | 'message' | 'facts'>,
  node: string | null,
): string {
  const lacksNode = reason === NodeReason.VolumeUnreachable && !facts?.isVolumeNodeKnown;
  return lacksNode && node !== null ? `${message}. A pod last ran on node ${node}` : message;
}

export type RolloutHealth = {
  readonly health: Health;
  /** Machine-readable, UpperCamelCase, such as CrashLoopBackOff or ProgressDeadlineExceeded. */
  readonly reason: string;
  /** Human-readable, at most 1,024 characters. */
  readonly message: string;
  /** Only set if `message` may end with a program's output, which can contain a password. */
  readonly messageWithoutOutput?: string | undefined;
  readonly facts?: HealthFacts | undefined;
  /** Exit code of the container that the reason refers to, if it has exited. */
  readonly exitCode?: number | undefined;
  /** The names of the pod and the container that the reason refers to, if any. */
  readonly pod?: string | undefined;
  readonly container?: string | undefined;
  /** When the result may change although the Deployment doesn't, on the wall clock. Always in the future. */
  readonly recheckAtMs?: number | undefined;
};
