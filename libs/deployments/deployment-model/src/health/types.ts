import {
  type Deployment,
  type KubeEvent,
  NodeReason,
  type Pod,
  type ReplicaSet,
} from '@windlass/kube-model';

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

export const stoppedMessage = 'Scaled to 0 replicas, so the rollout was not verified';

/** Healthy pods aren't enough if another object has drifted. And no pods prove nothing. */
export function getShownHealth({
  health,
  replicas,
  drift = [],
}: {
  readonly health: Health;
  readonly replicas: number;
  readonly drift?: readonly unknown[];
}): ShownHealth {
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
export function addLastNode(reason: string, message: string, node: string | null): string {
  if (reason !== NodeReason.VolumeUnreachable || node === null) return message;
  const alreadyNamesNode = message.includes(' on node ');
  return alreadyNamesNode ? message : `${message}. A pod last ran on node ${node}`;
}

export type RolloutHealth = {
  readonly health: Health;
  /** Machine-readable, UpperCamelCase, such as CrashLoopBackOff or ProgressDeadlineExceeded. */
  readonly reason: string;
  /** Human-readable, at most 1,024 characters. */
  readonly message: string;
  /** Exit code of the container that the reason refers to, if it has exited. */
  readonly exitCode?: number | undefined;
  /** The names of the pod and the container that the reason refers to, if any. */
  readonly pod?: string | undefined;
  readonly container?: string | undefined;
  /** When the result may change although the Deployment doesn't, on the wall clock. Always in the future. */
  readonly recheckAtMs?: number | undefined;
};
