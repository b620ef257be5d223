import type { PodFields } from '../pod/index.ts';

/** The spec that a user requests: the fields of its pods, and those of the Deployment. The API has validated them. */
export type DeploymentSpec = PodFields & {
  /** 0 to 1,000; 1 by default. An autoscaler's number is never overwritten: see autoscale.ts. */
  readonly replicas: number;
  readonly strategy?: Strategy;
  readonly minReadySeconds?: number;
  readonly progressDeadlineSeconds?: number;
  readonly revisionHistoryLimit?: number;
  /** A Service of the same name in front of the pods. */
  readonly service?: ServiceSpec;
  /** An Ingress or HTTPRoute of the same name, for the first port of the Service. */
  readonly ingress?: IngressSpec;
  /** A HorizontalPodAutoscaler of the same name. It sets the replicas. */
  readonly autoscale?: Autoscale;
  /** A PodDisruptionBudget of the same name. */
  readonly disruptionBudget?: Readonly<
    Partial<Record<'maxUnavailable' | 'minAvailable', number | string>>
  >;
  /** PersistentVolumeClaims, which outlive the deployment. `volumes` mounts them. */
  readonly volumeClaims?: readonly VolumeClaim[];
  /** False turns the default hook of pre-stop.ts off. */
  readonly preStopSleep?: boolean;
  /** False turns the default probe of pod-defaults.ts off. */
  readonly defaultReadinessProbe?: boolean;
  /** Text files in the main container, from a ConfigMap. */
  readonly files?: readonly { readonly path: string; readonly content: string }[];
  /** Whether to create the account that `serviceAccountName` names, if it is missing. */
  readonly createServiceAccount?: boolean;
  /** Must succeed before pods with a new image start, such as a schema migration. */
  readonly release?: JobCommand;
  /** A CronJob each. */
  readonly jobs?: readonly CronJobEntry[];
  /** True while the rollout is paused: from the operation PAUSE until RESUME. */
  readonly paused?: boolean;
  /** RFC 3339; a new value restarts the pods (operation RESTART). Set by the server. */
  readonly restartedAt?: string;
};

export type VolumeClaim = {
  readonly name: string;
  /** A quantity, such as 10Gi. */
  readonly size: string;
  readonly storageClassName?: string;
  /** ReadWriteOnce by default. */
  readonly accessMode?: 'ReadWriteOnce' | 'ReadWriteMany';
};

/** `cpu` is the target in percent of the pods' CPU requests. */
type Autoscale = { readonly min: number; readonly max: number; readonly cpu: number };

/** A command that runs to its end, in a pod like those of the Deployment. */
export type JobCommand = {
  /** These two replace the main container's. With only `args`, the image's ENTRYPOINT runs. */
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  /** Replaces the main container's resources. */
  readonly resources?: NonNullable<PodFields['resources']>;
  readonly timeoutSeconds?: number;
};

export type CronJobEntry = JobCommand & {
  readonly name: string;
  /** In cron format, such as `0 3 * * *`. */
  readonly schedule: string;
  /** A name of the IANA database; UTC by default. */
  readonly timeZone?: string;
  readonly suspend?: boolean;
};

/** Whole numbers or percentages such as "25%". */
type Strategy =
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
    readonly protocol?: 'TCP' | 'UDP' | 'SCTP';
    readonly appProtocol?: string;
  }[];
};

export type IngressSpec = {
  readonly host: string;
  /** Further hosts, with the same path. */
  readonly aliases?: readonly string[];
  /** Matches this path and all below it; `/` by default. */
  readonly path?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  /** The Secret with the certificate, instead of one from CERTIFICATE_ISSUER. */
  readonly tlsSecret?: string;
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

/** A Deployment that was created outside of Windlass, as it was when the API checked it. */
export type Adopted = {
  /** Name of the Deployment. Unlike a short name, it can have dots, and up to 253 characters. */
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
  /** Only for a takeover: the installation that the Deployment's annotations name. */
  readonly installation?: string;
  /**
   * Windlass originally created it with this identifier, so it doesn't count as adopted after the
   * takeover.
   */
  readonly isNative?: boolean;
};
