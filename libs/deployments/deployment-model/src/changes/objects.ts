/** The inputs of a plan (the change and the cluster state) and its output (Kubernetes calls). */

import type { Deployment, KubeObject, PodTemplate } from '@windlass/kube-types';
import type { Fields } from '../pod/fields.ts';
import type { DeploymentIdentity, DeploymentSpec, IngressSettings } from '../spec/index.ts';

export type DesiredChange = {
  readonly identity: DeploymentIdentity;
  /** Such as UPDATE or ROLLBACK. */
  readonly operation: string;
  /** The spec after the change. */
  readonly spec: DeploymentSpec;
  /** The change as a JSON Merge Patch of the spec; null: all fields. */
  readonly patch: object | null;
  /**
   * Whether the namespace belongs to a team, whose members share its Secrets. Only used by
   * rollbacks.
   */
  readonly isTeam?: boolean;
  readonly ingressSettings?: IngressSettings;
  /** UID of the Deployment when it was last seen; null if there was none. */
  readonly uid: string | null;
  /** The revision that was applied last; null if there is none. */
  readonly applied: { readonly revision: number; readonly spec: DeploymentSpec } | null;
};

export type ClusterState = {
  readonly deployment: Deployment | null;
  /** The live objects of the kinds that were read. Some may belong to others. */
  readonly dependents: { readonly [Kind in DependentKind]?: readonly KubeObject[] };
  /** All objects in the namespace, for the rows with `isRival` whose own object is missing. */
  readonly neighbors?: ClusterState['dependents'];
  /** False if an older revision was restored outside of Windlass. */
  readonly isRevisionOurs: boolean;
  /**
   * Somebody else's HorizontalPodAutoscaler that controls the replicas. Null if there is none, or
   * if the replica count wouldn't change.
   */
  readonly autoscaler: string | null;
  /**
   * The pod template that a rollback restores. Null for other changes, or if it no longer exists.
   */
  readonly formerTemplate: PodTemplate | null;
  /** Those of the Deployment and its replica sets, Jobs and CronJobs. Only if it has old files. */
  readonly templates?: readonly (PodTemplate | undefined)[];
  /** The spec of the revision that `findUnexpectedRevision` finds, if there is a record of it. */
  readonly unexpectedSpec?: DeploymentSpec;
  /** Hash of the Deployment's pod template. Only for an adoption. */
  readonly podHash?: string;
};

type DependentKind =
  | 'Service'
  | 'Ingress'
  | 'HorizontalPodAutoscaler'
  | 'PodDisruptionBudget'
  | 'ConfigMap'
  | 'ServiceAccount'
  | 'CronJob';

export type PlannedKind = 'Deployment' | DependentKind;

/** One kind of object that belongs to a Deployment. */
export type DependentRow<Kind extends KubeObject = KubeObject> = {
  readonly kind: DependentKind;
  /** The kind is only read if the desired or the applied spec has this field. */
  readonly field: keyof DeploymentSpec;
  readonly isAlwaysRead?: boolean;
  /** The pods need it, so it is created before the release and the Deployment. It never changes. */
  readonly isEarly?: boolean;
  /** Others may use it, or have created it. It gets no owner, and is never deleted. */
  readonly isShared?: boolean;
  /** It runs the Deployment's pod. Every revision creates it if it is missing, unless paused. */
  readonly hasPods?: boolean;
  /** The names to read. By default, the deployment's short name. */
  getNames?(spec: DeploymentSpec, identity: DeploymentIdentity): readonly string[];
  /** Also finds the live objects that have these labels. */
  getLabels?(identity: DeploymentIdentity): Readonly<Record<string, string>>;
  /** The desired objects. @param deployment as it will be after the change */
  render(spec: DeploymentSpec, identity: DeploymentIdentity, deployment: Deployment): Kind[];
  /** Adds fields that are only set when the object is created. */
  toNew?(manifest: Kind, change: DesiredChange): Kind;
  /** Adds live fields that the merge would drop, because it replaces lists. */
  keep?(manifest: Kind, live: Kind, isPaused: boolean): Kind;
  /**
   * The fields of the object's `spec` that are set even if they are unchanged; a null replaces the
   * whole field. By default all, if the change names the row's field.
   */
  toNamed?(manifest: Kind, named: Fields): Fields;
  /** What an adoption changes, besides our labels and annotations. */
  toAdoptPatch?(identity: DeploymentIdentity): Fields;
  /** Whether an object with another name already does the same, so that ours can't be created. */
  isRival?(other: Kind, deployment: Deployment): boolean;
  /** Delays the deletion of an object that is no longer desired. */
  isInUse?(live: Kind, state: ClusterState): boolean;
};

/** One call to the API server. */
export type PlannedCall = {
  readonly kind: PlannedKind;
  readonly name: string;
  /** These calls come first in a plan. The release runs after them. */
  readonly isEarly?: boolean;
} /** Makes the Deployment the owner of an object that was created before it. Has no dry run. */ & (
  | { readonly verb: 'own' }
  | { readonly verb: 'create'; readonly object: object }
  /** JSON Merge Patch (RFC 7396). It contains the resource version on which the plan is based. */
  | { readonly verb: 'patch'; readonly patch: object }
  /** Deletes only the object with this UID and resource version. */
  | { readonly verb: 'delete'; readonly uid: string; readonly resourceVersion: string }
);
