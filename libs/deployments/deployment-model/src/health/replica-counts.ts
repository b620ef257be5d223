import type { Deployment } from '@windlass/kube-model';

type ReplicaCounts = {
  readonly desired: number;
  /** Old and new pods together. */
  readonly current: number;
  /** Pods with the newest template. */
  readonly updated: number;
  readonly available: number;
  readonly ready: number;
};

/** Kubernetes leaves out a count of zero, so this fills in the defaults. */
export function getReplicaCounts({ spec, status }: Deployment): ReplicaCounts {
  return {
    desired: spec?.replicas ?? 1,
    current: status?.replicas ?? 0,
    updated: status?.updatedReplicas ?? 0,
    available: status?.availableReplicas ?? 0,
    ready: status?.readyReplicas ?? 0,
  };
}
