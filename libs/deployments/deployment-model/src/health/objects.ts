/** The Kubernetes objects that determine the health. */
import type { Deployment, KubeEvent, Pod, ReplicaSet } from '@windlass/kube-types';

export type RolloutInput = {
  /** Null if it doesn't exist in the cluster. */
  readonly deployment: Deployment | null;
  /** The replica sets of the deployment. Others are ignored. */
  readonly replicaSets: readonly ReplicaSet[];
  /** The pods of the replica sets. Others are ignored. */
  readonly pods: readonly Pod[];
  /** The events of the deployment, its replica sets and their pods. Others are ignored. */
  readonly events: readonly KubeEvent[];
};
