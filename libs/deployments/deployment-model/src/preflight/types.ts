/** The inputs and the result of the preflight check. */
import type { NextStep } from '@windlass/diagnosis';
import type {
  Gateway,
  PersistentVolumeClaim,
  Pod,
  QuotaAmounts,
  ResourceQuota,
} from '@windlass/kube-model';
import type { CertificateVerdict, Issuance, TlsSecret } from '../certificates/index.ts';
import type { ClusterState, DesiredChange, PlannedCall } from '../changes/objects.ts';
import type { SecretHolder } from '../policy/index.ts';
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
  /** Only meaningful for a Secret. */
  readonly holder?: SecretHolder | undefined;
  /** Only meaningful for a Secret. */
  readonly isPoolCredential?: boolean;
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

export type IngressClasses = { readonly names: readonly string[]; readonly hasDefault: boolean };

/** A Deployment that mounts a volume claim. */
export type ClaimUser = { readonly name: string; readonly isRunning: boolean };

/** Another deployment of the same namespace, with the spec that it has or is about to get. */
export type Neighbor = { readonly identifier: string; readonly spec: DeploymentSpec };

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
  /**
   * What earlier documents of the same file create without data: `PersistentVolumeClaim/NAME`, or
   * `Database/NAME` with the short name.
   */
  readonly newStores?: ReadonlySet<string> | undefined;
  /** By the name of the Secret. */
  readonly issuances?: ReadonlyMap<string, Issuance | undefined>;
  readonly claimUsers?: ClaimUsers | undefined;
  readonly storageClasses?: StorageClasses | undefined;
  /** The classes of the PersistentVolumes. A static volume's class needs no StorageClass. */
  readonly volumeClasses?: readonly string[] | undefined;
  readonly quotas?: readonly ResourceQuota[] | undefined;
  /** The Deployment's pods. They are only read if the quotas are nearly full. */
  readonly pods?: readonly Pod[] | undefined;
  /** All pods of the namespace. They are only read together with `pods`. */
  readonly namespacePods?: readonly Pod[] | undefined;
  /** The hosts of the namespace's team, such as `*.shop.example.com`. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** The team's wildcards don't include those that these teams list exactly. */
  readonly hostsOfOtherTeams?: readonly string[];
  /** By `NAMESPACE/NAME`. Null: it doesn't exist. */
  readonly gateways?: ReadonlyMap<string, Gateway | null | undefined>;
  readonly ingressClasses?: IngressClasses | undefined;
  /** False with the setting IGNORE_INGRESS_ADDRESS. */
  readonly expectsIngressAddress?: boolean;
  /** The last spec that was healthy. Null if there is none. */
  readonly healthySpec?: DeploymentSpec | null;
  /** Those that may call its Service. They are only read if that loses a port. */
  readonly neighbors?: readonly Neighbor[];
  /** The lasting warnings that the deployment has now. */
  readonly reported?: readonly Warning[];
};

/** The kinds of harm that a user can accept. docs/reference/deployments.md explains them. */
export const risks = [
  'outage',
  'data-loss',
  'data-swap',
  'host-swap',
  'port-swap',
  'wrong-port',
  'broken-caller',
] as const;
export type Risk = (typeof risks)[number];

/** Stored and public, so never rename one. The meanings are part of the OpenAPI document. */
export const warningCodes = {
  'object-missing': 'An object that new pods need does not exist, or lacks the `keys`.',
  'pull-secret-invalid': 'An image pull secret does not exist, or has no login.',
  'object-reserved': 'The pods use a Secret or service account that is now reserved.',
  'certificate-invalid':
    'A certificate expires soon, or is not valid: see `state`. `wrong-host` has the `hosts`.',
  'database-missing': 'A database of the variables was deleted or unadopted.',
  'database-login-off': 'The variables use a read-only login that is turned off.',
  'data-swapped': 'The pods switch `from` one claim or database `to` another. Null: other storage.',
  'claim-recreated': 'A claim that was deleted is created again, without its data.',
  'claim-created-empty': 'A claim that another deployment mounts is created without data.',
  'claim-unmounted': 'No container mounts a claim.',
  'claim-contended': 'Two pods could use a claim that only one node can attach.',
  'claim-kept': 'A deletion has kept the `claim`, or else all claims.',
  'storage-class-missing': 'The storage class of the `claim` does not exist.',
  'target-port-unknown': 'The Service sends requests to a `port` that the pods do not declare.',
  'service-in-use': 'The change removes a Service, or its `port`, which the `caller` uses.',
  'routes-dropped': 'The deployment no longer serves some of its addresses.',
  'routes-moved':
    'The `hosts` move `from` one port of the pods `to` another, and the old one stays.',
  'not-served':
    'No controller serves the Ingress, or the `hosts` of the HTTPRoute. `state` is `no-address`, `gateway-missing`, `no-listener`, `not-accepted`, `no-status` or `not-programmed`.',
  'field-ignored':
    'An option of `ingress`, an annotation of the Ingress, or a pull policy has no effect.',
  'route-pending':
    'No Gateway has reported on the HTTPRoute yet. A wait for the rollout continues.',
  'still-pending': 'A volume has not grown yet, or a load balancer has no address yet.',
  'variable-unexpanded':
    'A `variable` of a `container` keeps the text `$(NAME)`, because that `reference` is not defined before it.',
  'edit-undone': 'The change undoes an edit or a deletion that was made with another tool.',
  'jobs-continue': 'The cron jobs keep running while the deployment is stopped or paused.',
  'quota-too-small': 'A ResourceQuota has no room for some of the pods.',
  'field-differs': 'An export has a value from the cluster that differs from the stored spec.',
  'field-omitted': 'The Deployment has a field that a spec cannot express.',
  'field-rejected': 'An export has a value that a new deployment cannot have.',
  'cluster-not-read': 'An export has the stored spec, because the Deployment could not be read.',
  unknown: 'An earlier version of Windlass has stored the warning.',
} as const;

export type WarningCode = keyof typeof warningCodes;

/** `warningCodes` says which ones each code has. */
type WarningParameters = {
  readonly keys?: readonly string[];
  readonly state?: string;
  readonly hosts?: readonly string[];
  readonly from?: string | null;
  readonly to?: string | null;
  readonly claim?: string;
  readonly caller?: string;
  readonly port?: string;
  readonly container?: string;
  readonly variable?: string;
  readonly reference?: string;
};

/** The code, the field and the parameters identify a warning. */
export type Warning = {
  readonly code: WarningCode;
  /** A path in the spec, or an object such as `Secret/shop`. */
  readonly field: string;
  readonly parameters?: WarningParameters;
  /** Whole sentences. For an export or an adoption, it continues the name of the field. */
  readonly message: string;
  /** Only in a lasting warning. `critical`: requests fail. The default is `warning`. */
  readonly severity?: 'critical' | 'warning';
  /** Only in a lasting warning about a certificate. */
  readonly certificate?: Pick<CertificateVerdict, 'state' | 'sinceMs'>;
};

/** Nothing overrides it. As in a validation error, `message` continues the name of the field. */
export type Rejection = {
  readonly code: 'policy-violation' | 'object-missing' | 'refused-by-kubernetes';
  readonly field: string;
  readonly message: string;
  readonly next?: NextStep[];
};

export type Refusal =
  Rejection | (Omit<Rejection, 'code'> & { readonly code: 'unsafe-change'; readonly risk: Risk });

export type Verdict = {
  /** The change may only be made if there are none. */
  readonly refusals: readonly Refusal[];
  /** For whoever makes the change. They include its risks, accepted or not. */
  readonly warnings: readonly Warning[];
};

export type Preflight = Verdict & {
  /** For the deployment's status: the warnings whose cause remains after the change. */
  readonly lasting: readonly Warning[];
  /** What its pods and claims use more than before, once the change is complete. */
  readonly quotaIncreases: QuotaAmounts;
  /** What it also uses for a while: the extra pods of its rollout, or the pod of its release. */
  readonly quotaSurge: QuotaAmounts;
};
