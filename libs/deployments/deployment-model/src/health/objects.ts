/**
 * The fields of Kubernetes objects that determine the health, in the JSON format of the API server.
 * Whole objects are valid too.
 */

type Metadata = {
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  readonly generation?: number | undefined;
  readonly creationTimestamp?: string | undefined;
  readonly deletionTimestamp?: string | undefined;
  readonly finalizers?: readonly string[] | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly managedFields?:
    | readonly { readonly subresource?: string | undefined; readonly time?: string | undefined }[]
    | undefined;
  readonly ownerReferences?: readonly { readonly uid?: string | undefined }[] | undefined;
};

export type StatusCondition = {
  readonly type?: string | undefined;
  readonly status?: string | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly lastTransitionTime?: string | undefined;
};

export type DeploymentObject = {
  readonly metadata?: Metadata | undefined;
  readonly spec?:
    | {
        readonly replicas?: number | undefined;
        readonly paused?: boolean | undefined;
        readonly progressDeadlineSeconds?: number | undefined;
      }
    | undefined;
  readonly status?:
    | {
        readonly observedGeneration?: number | undefined;
        readonly replicas?: number | undefined;
        readonly updatedReplicas?: number | undefined;
        readonly readyReplicas?: number | undefined;
        readonly availableReplicas?: number | undefined;
        readonly conditions?: readonly StatusCondition[] | undefined;
      }
    | undefined;
};

export type ReplicaSetObject = { readonly metadata?: Metadata | undefined };

export type PodObject = {
  readonly metadata?: Metadata | undefined;
  readonly spec?:
    | {
        readonly initContainers?: readonly ContainerSpec[] | undefined;
        readonly containers?: readonly ContainerSpec[] | undefined;
      }
    | undefined;
  readonly status?:
    | {
        readonly phase?: string | undefined;
        readonly reason?: string | undefined;
        readonly message?: string | undefined;
        readonly conditions?: readonly StatusCondition[] | undefined;
        readonly initContainerStatuses?: readonly ContainerStatus[] | undefined;
        readonly containerStatuses?: readonly ContainerStatus[] | undefined;
      }
    | undefined;
};

export type ContainerSpec = {
  readonly name?: string | undefined;
  readonly readinessProbe?: object | undefined;
  readonly startupProbe?: object | undefined;
  readonly livenessProbe?:
    | {
        readonly initialDelaySeconds?: number | undefined;
        readonly periodSeconds?: number | undefined;
        readonly timeoutSeconds?: number | undefined;
      }
    | undefined;
};

export type ContainerStatus = {
  readonly name?: string | undefined;
  readonly ready?: boolean | undefined;
  readonly restartCount?: number | undefined;
  readonly state?: ContainerState | undefined;
  readonly lastState?: ContainerState | undefined;
};

export type ContainerState = {
  readonly waiting?:
    | { readonly reason?: string | undefined; readonly message?: string | undefined }
    | undefined;
  readonly running?: { readonly startedAt?: string | undefined } | undefined;
  readonly terminated?: Terminated | undefined;
};

export type Terminated = {
  readonly exitCode?: number | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly startedAt?: string | undefined;
  readonly finishedAt?: string | undefined;
};

/** An Event of v1 (not events.k8s.io). */
export type EventObject = {
  readonly metadata?: Metadata | undefined;
  readonly involvedObject?:
    | {
        readonly uid?: string | undefined;
        readonly name?: string | undefined;
        /** The container, such as `spec.containers{web}`. */
        readonly fieldPath?: string | undefined;
      }
    | undefined;
  readonly type?: string | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly lastTimestamp?: string | null | undefined;
  readonly eventTime?: string | null | undefined;
  readonly series?: { readonly lastObservedTime?: string | undefined } | null | undefined;
};

export type RolloutInput = {
  /** Null if it doesn't exist in the cluster. */
  readonly deployment: DeploymentObject | null;
  /** The replica sets of the deployment. Others are ignored. */
  readonly replicaSets: readonly ReplicaSetObject[];
  /** The pods of the replica sets. Others are ignored. */
  readonly pods: readonly PodObject[];
  /** The events of the deployment, its replica sets and their pods. Others are ignored. */
  readonly events: readonly EventObject[];
};
