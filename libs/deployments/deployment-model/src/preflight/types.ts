/** The inputs and the result of the preflight check. */
import type { PersistentVolumeClaim } from '@windlass/kube-model';
import type { CertificateVerdict, Issuance, TlsSecret } from '../certificates/index.ts';
import type { ClusterState, DesiredChange, PlannedCall } from '../changes/objects.ts';
import type { DeploymentSpec } from '../spec/index.ts';

/** A planned change. With the applied spec and no calls, it describes the present state. */
export type Proposal = {
  readonly change: DesiredChange;
  readonly state: Pick<ClusterState, 'deployment' | 'dependents'> &
    Partial<Pick<ClusterState, 'formerTemplate'>>;
  readonly calls: readonly PlannedCall[];
};

export type ObjectName = {
  readonly kind: 'Secret' | 'ConfigMap' | 'PersistentVolumeClaim' | 'ServiceAccount';
  readonly name: string;
};

/** What the check needs of an object. It has no secret values. */
export type Referenced = TlsSecret & {
  readonly keys: readonly string[];
  readonly isDeleting?: boolean;
  /** Only meaningful for a service account. */
  readonly belongsToOperator?: boolean;
  /** For a Secret: the service account whose token it holds. */
  readonly tokenAccount?: string | undefined;
  readonly claimSpec?: PersistentVolumeClaim['spec'];
};

/**
 * `unmanaged`: Windlass has no record of it, but it may still run. `login-off`: it is present, but
 * lacks the read-only login that the variables use.
 */
export type DatabaseState = 'present' | 'login-off' | 'deleted' | 'unmanaged';

export type StorageClasses = {
  readonly names: readonly string[];
  /** Empty if the cluster has no default class. */
  readonly defaultName: string;
};

/** A Deployment that mounts a volume claim. */
export type ClaimUser = { readonly name: string; readonly isRunning: boolean };

/** Those of a namespace, by the name of the claim. */
export type ClaimUsers = ReadonlyMap<string, readonly ClaimUser[]>;

/**
 * What exists around a deployment. Whatever is undefined is unknown, because it wasn't needed or
 * Windlass may not read it. No rule reports something unknown as missing.
 */
export type Surroundings = {
  readonly nowMs: number;
  /** By `KIND/NAME`. Null: it doesn't exist. */
  readonly objects?: ReadonlyMap<string, Referenced | null | undefined>;
  /** By the ID that `toDatabaseId` returns. */
  readonly databases?: ReadonlyMap<string, DatabaseState>;
  /** By the name of the Secret. */
  readonly issuances?: ReadonlyMap<string, Issuance | undefined>;
  readonly claimUsers?: ClaimUsers | undefined;
  readonly storageClasses?: StorageClasses | undefined;
  /** The classes of the PersistentVolumes. A static volume's class needs no StorageClass. */
  readonly volumeClasses?: readonly string[] | undefined;
  /** The hosts of the namespace's team, such as `*.shop.example.com`. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** The last spec that was healthy. Null if there is none. */
  readonly healthySpec?: DeploymentSpec | null;
  /** The lasting warnings that the deployment has now. */
  readonly reported?: readonly Warning[];
};

/** The kinds of harm that a user can accept. docs/reference/deployments.md explains them. */
export const risks = ['outage', 'data-loss', 'data-swap', 'host-swap'] as const;
export type Risk = (typeof risks)[number];

/** `field` is a path in the spec, or an object such as `Secret/shop`. `message` has whole sentences. */
export type Warning = {
  readonly field: string;
  readonly message: string;
  /** Only in a lasting warning about a certificate. */
  readonly certificate?: Pick<CertificateVerdict, 'state' | 'severity' | 'sinceMs'>;
};

/** Nothing overrides it. As in a validation error, `message` continues the name of the field. */
export type Rejection = {
  readonly code: 'policy-violation' | 'object-missing';
  readonly field: string;
  readonly message: string;
};

export type Refusal =
  | Rejection
  | (Warning & { readonly code: 'unsafe-change'; readonly risk: Risk });

export type Preflight = {
  /** The change may only be made if there are none. */
  readonly refusals: readonly Refusal[];
  /** For whoever makes the change. They include its risks, accepted or not. */
  readonly warnings: readonly Warning[];
  /** For the deployment's status: the warnings whose cause remains after the change. */
  readonly lasting: readonly Warning[];
};
