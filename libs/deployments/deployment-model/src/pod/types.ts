import type * as kube from '@windlass/kube-types';

/**
 * A pod as a flat list of Kubernetes' own fields. A field belongs to the main container if Kubernetes has it there,
 * and to the pod otherwise. Only the fields that differ from Kubernetes are listed here.
 */
export type PodFields = Omit<ContainerFields, 'name' | 'restartPolicy' | 'securityContext'> &
  Omit<kube.PodSpec, Reshaped | 'ephemeralContainers' | 'resources' | 'serviceAccount'> & {
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    /** Besides the main container. */
    readonly containers?: readonly ContainerFields[];
    readonly initContainers?: readonly ContainerFields[];
    readonly volumes?: readonly Volume[];
    readonly imagePullSecrets?: readonly string[];
    /** A member belongs to the pod if Kubernetes has it there, and to the main container otherwise. */
    readonly securityContext?: SecurityContext;
    /** Only for the main container. It overrides `securityContext`. */
    readonly containerSecurityContext?: kube.SecurityContext;
    /** `restartPolicy` is the pod's. */
    readonly containerRestartPolicy?: string;
    /** `resources` are the main container's. */
    readonly podResources?: Resources;
  };

type Reshaped =
  | 'containers'
  | 'imagePullSecrets'
  | 'initContainers'
  | 'securityContext'
  | 'volumes';

export type ContainerFields = Omit<kube.Container, 'env' | 'image'> & {
  readonly image: string;
  readonly env?: readonly EnvironmentVariable[];
};

type VariableSource = NonNullable<kube.EnvVar['valueFrom']>;

/** Exactly one of `value`, `valueFrom`, and its shorthands `secretKeyRef` and `configMapKeyRef`. */
export type EnvironmentVariable = kube.EnvVar &
  Pick<VariableSource, 'configMapKeyRef' | 'secretKeyRef'> & {
    /** Where the API took `value` or `secretKeyRef` from. It never reaches the cluster. */
    readonly database?: { readonly name: string; readonly key: DatabaseKey };
  };

export const databaseKeys = ['host', 'port', 'database', 'username', 'password'] as const;
export type DatabaseKey = (typeof databaseKeys)[number];

/** With `mountPath`, the main container mounts it. Items with the same name are mounts of one volume. */
export type Volume = kube.Volume & Partial<kube.VolumeMount>;

export type SecurityContext = kube.PodSecurityContext & kube.SecurityContext;
type Resources = NonNullable<kube.Container['resources']>;
/** By resource name, such as {"cpu": "250m", "memory": "128Mi"}. */
export type Quantities = Readonly<Record<string, string>>;
