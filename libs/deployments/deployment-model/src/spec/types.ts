/**
 * The spec that a user requests. The API has already validated all fields. They have the same names
 * as in Kubernetes (apps/v1 Deployment), in a flat structure for one main container.
 */
export type DeploymentSpec = {
  /** Image reference, 1 to 512 characters. */
  readonly image: string;
  /** 0 to 1,000; 1 by default. If an autoscaler sets the number, Windlass doesn't overwrite it. */
  readonly replicas: number;
  readonly ports?: readonly ContainerPort[];
  readonly env?: readonly EnvironmentVariable[];
  readonly envFrom?: readonly EnvironmentSource[];
  readonly resources?: Resources;
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly startupProbe?: Probe;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly volumes?: readonly Volume[];
  /** They run one after the other, in this order, before the main container starts. */
  readonly initContainers?: readonly InitContainer[];
  readonly nodeSelector?: Readonly<Record<string, string>>;
  readonly tolerations?: readonly Toleration[];
  readonly serviceAccountName?: string;
  readonly imagePullSecrets?: readonly string[];
  readonly securityContext?: SecurityContext;
  readonly strategy?: Strategy;
  readonly minReadySeconds?: number;
  readonly progressDeadlineSeconds?: number;
  readonly revisionHistoryLimit?: number;
  readonly terminationGracePeriodSeconds?: number;
  /** A Service of the same name in front of the pods. */
  readonly service?: ServiceSpec;
  /** An Ingress of the same name, for the first port of the Service. */
  readonly ingress?: IngressSpec;
  /** True while the rollout is paused: from the operation PAUSE until RESUME. */
  readonly paused?: boolean;
  /** RFC 3339; a new value restarts the pods (operation RESTART). Set by the server. */
  readonly restartedAt?: string;
};

const Protocol = { Tcp: 'TCP', Udp: 'UDP', Sctp: 'SCTP' } as const;
type Protocol = (typeof Protocol)[keyof typeof Protocol];

type ContainerPort = {
  readonly name?: string;
  readonly containerPort: number;
  readonly protocol?: Protocol;
  /** Not allowed by the baseline Pod Security Standard. */
  readonly hostPort?: number;
};

type KeyReference = {
  readonly name: string;
  readonly key: string;
  readonly optional?: boolean;
};

/** Exactly one of value, secretKeyRef and configMapKeyRef. */
export type EnvironmentVariable = {
  readonly name: string;
  readonly value?: string;
  readonly secretKeyRef?: KeyReference;
  readonly configMapKeyRef?: KeyReference;
  /** Where the API took `value` or `secretKeyRef` from. It never reaches the cluster. */
  readonly database?: { readonly name: string; readonly key: DatabaseKey };
};

export const databaseKeys = ['host', 'port', 'database', 'username', 'password'] as const;
export type DatabaseKey = (typeof databaseKeys)[number];

/** All keys of an object as variables. Exactly one of secretRef and configMapRef. */
type EnvironmentSource = {
  readonly prefix?: string;
  readonly secretRef?: { readonly name: string; readonly optional?: boolean };
  readonly configMapRef?: { readonly name: string; readonly optional?: boolean };
};

/** Kubernetes quantities by resource name, such as {"cpu": "250m", "memory": "128Mi"}. */
export type Quantities = Readonly<Record<string, string>>;
export type Resources = { readonly requests?: Quantities; readonly limits?: Quantities };

/** Exactly one of httpGet, tcpSocket, grpc and exec. */
export type Probe = {
  readonly httpGet?: {
    readonly path?: string;
    readonly port: number | string;
    readonly scheme?: 'HTTP' | 'HTTPS';
  };
  readonly tcpSocket?: { readonly port: number | string };
  readonly grpc?: { readonly port: number; readonly service?: string };
  readonly exec?: { readonly command: readonly string[] };
  readonly initialDelaySeconds?: number;
  readonly periodSeconds?: number;
  readonly timeoutSeconds?: number;
  readonly successThreshold?: number;
  readonly failureThreshold?: number;
};

export type VolumeMount = {
  readonly name: string;
  readonly mountPath: string;
  readonly subPath?: string;
  readonly readOnly?: boolean;
};

/** Exactly one of configMap, secret and emptyDir. Items with the same name mount the same volume. */
export type Volume = VolumeMount & {
  readonly configMap?: { readonly name: string; readonly optional?: boolean };
  readonly secret?: { readonly secretName: string; readonly optional?: boolean };
  readonly emptyDir?: { readonly medium?: 'Memory'; readonly sizeLimit?: string };
};

export type SecurityContext = {
  readonly privileged?: boolean;
  readonly allowPrivilegeEscalation?: boolean;
  readonly runAsNonRoot?: boolean;
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
  readonly fsGroup?: number;
  readonly readOnlyRootFilesystem?: boolean;
  readonly capabilities?: { readonly add?: readonly string[]; readonly drop?: readonly string[] };
  readonly seccompProfile?: {
    readonly type: 'RuntimeDefault' | 'Unconfined' | 'Localhost';
    readonly localhostProfile?: string;
  };
};

/** The fields that the main container and init containers have in common. */
export type ContainerFields = Pick<
  DeploymentSpec,
  'image' | 'command' | 'args' | 'env' | 'envFrom' | 'resources'
>;

export type InitContainer = ContainerFields & {
  readonly name: string;
  /** Each one names an item of the spec's `volumes`. */
  readonly volumeMounts?: readonly VolumeMount[];
  /** User, group and seccomp profile default to those of the spec. The other fields don't. */
  readonly securityContext?: Omit<SecurityContext, 'fsGroup'>;
};

export type Toleration = {
  /** Missing: all taints. */
  readonly key?: string;
  readonly operator?: 'Equal' | 'Exists';
  readonly value?: string;
  /** Missing: all effects. */
  readonly effect?: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute';
  readonly tolerationSeconds?: number;
};

/** Whole numbers or percentages such as "25%". */
export type Strategy =
  | { readonly type: 'Recreate' }
  | {
      readonly type: 'RollingUpdate';
      readonly maxSurge?: number | string;
      readonly maxUnavailable?: number | string;
    };

type ServiceSpec = {
  readonly type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
  readonly ports: readonly {
    readonly name?: string;
    readonly port: number;
    readonly targetPort?: number | string;
    readonly protocol?: Protocol;
  }[];
};

export type IngressSpec = {
  readonly host: string;
  /** Matches this path and all below it; `/` by default. */
  readonly path?: string;
};

/** The deployment that a spec belongs to, and the spec's revision. */
export type DeploymentIdentity = {
  /** Names the objects that Windlass creates; unique among all users. An RFC 1123 label. */
  readonly identifier: string;
  /** Null or absent: Windlass creates the Deployment. */
  readonly adopted?: Adopted | null;
  readonly namespace: string;
  readonly userId: string;
  /** The user ID as a label value: see `userLabelValue`. */
  readonly userLabel: string;
  readonly requestId: string;
  /** UUID of the installation of Windlass. */
  readonly installation: string;
  /** Increases by 1 with each accepted change. Continues after a deletion and re-creation. */
  readonly revision: number;
};

/** A Deployment that somebody else has created, as it was when the API checked it. */
export type Adopted = {
  /** Name of the Deployment. Unlike an identifier, it can have dots, and up to 253 characters. */
  readonly name: string;
  /** Name of the container that the spec describes. */
  readonly container: string;
  /** Another object with the same name was never checked, so it isn't ours. */
  readonly uid: string;
  /** Hash of the whole pod template. */
  readonly podHash: string;
  /** The labels that its selector uses, with their values on the pods. Null: the pods lack it. */
  readonly selectorLabels: Readonly<Record<string, string | null>>;
  /** The former value of the managed-by label, such as `Helm`. Null: it had none. */
  readonly managedBy: string | null;
  /** Only for a takeover: the installation whose marks the Deployment has. */
  readonly installation?: string;
  /** Windlass has created it under this identifier. After the takeover, it no longer counts as adopted. */
  readonly isNative?: boolean;
};
