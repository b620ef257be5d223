import type * as kube from '@windlass/kube-model';

/**
 * A pod as a flat list of Kubernetes' own fields. A field belongs to the main container if Kubernetes has it there,
 * and to the pod otherwise. Only the fields that differ from Kubernetes are listed here.
 */
export type PodFields = Omit<ContainerFields, 'name' | 'restartPolicy' | 'securityContext'> &
  Omit<kube.PodSpec, Reshaped | 'ephemeralContainers' | 'resources' | 'serviceAccount'> & {
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    /** Containers other than the main one. */
    readonly containers?: readonly ContainerFields[];
    readonly initContainers?: readonly ContainerFields[];
    readonly volumes?: readonly Volume[];
    readonly imagePullSecrets?: readonly string[];
    /**
     * Each field applies to the pod if PodSecurityContext has it, and otherwise to the main
     * container.
     */
    readonly securityContext?: SecurityContext;
    /** Only for the main container. It overrides `securityContext`. */
    readonly containerSecurityContext?: kube.SecurityContext;
    /** The main container's restart policy. `restartPolicy` applies to the pod. */
    readonly containerRestartPolicy?: string;
    /** Pod-level resources. `resources` applies to the main container. */
    readonly podResources?: Resources;
    /** Connects the main container to the lock manager: see locks.ts. */
    readonly locks?: boolean;
  };

type Reshaped =
  'containers' | 'imagePullSecrets' | 'initContainers' | 'securityContext' | 'volumes';

export type ContainerFields = Omit<kube.Container, 'env' | 'image'> & {
  readonly image: string;
  readonly env?: readonly EnvironmentVariable[];
};

type VariableSource = NonNullable<kube.EnvVar['valueFrom']>;

/** Exactly one of `value`, `valueFrom`, and its shorthands `secretKeyRef` and `configMapKeyRef`. */
export type EnvironmentVariable = kube.EnvVar &
  Pick<VariableSource, 'configMapKeyRef' | 'secretKeyRef'> & {
    /**
     * The database from which the API resolved `value` or `secretKeyRef`. Not sent to Kubernetes.
     */
    readonly database?: {
      readonly name: string;
      readonly key: DatabaseKey;
      readonly readOnly?: boolean;
    };
  };

export const databaseKeys = ['host', 'port', 'database', 'username', 'password', 'url'] as const;
export type DatabaseKey = (typeof databaseKeys)[number];

/** With `mountPath`, the main container mounts it. Items with the same name are mounts of one volume. */
export type Volume = kube.Volume & Partial<kube.VolumeMount>;

export type SecurityContext = kube.PodSecurityContext & kube.SecurityContext;
type Resources = NonNullable<kube.Container['resources']>;
/** By resource name, such as {"cpu": "250m", "memory": "128Mi"}. */
export type Quantities = Readonly<Record<string, string>>;
