/** The inputs of a plan (the change and the cluster state) and its output (Kubernetes calls). */

import type { Deployment, Ingress, PodTemplate, Service } from '@windlass/kube-types';
import type { DeploymentIdentity, DeploymentSpec } from '../spec/index.ts';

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
  /** UID of the Deployment when it was last seen; null if there was none. */
  readonly uid: string | null;
  /** The revision that was applied last; null if there is none. */
  readonly applied: { readonly revision: number; readonly spec: DeploymentSpec } | null;
};

export type ClusterState = {
  readonly deployment: Deployment | null;
  readonly service: Service | null;
  /** Also null if it wasn't read, because the deployment can't have one. */
  readonly ingress: Ingress | null;
  /** False if an older revision was restored outside of Windlass. */
  readonly isRevisionOurs: boolean;
  /**
   * The HorizontalPodAutoscaler that controls the replicas. Null if there is none, or if the
   * replica count wouldn't change.
   */
  readonly autoscaler: string | null;
  /**
   * The pod template that a rollback restores. Null for other changes, or if it no longer exists.
   */
  readonly formerTemplate: PodTemplate | null;
  /** The spec of the revision that `findUnexpectedRevision` finds, if there is a record of it. */
  readonly unexpectedSpec?: DeploymentSpec;
  /** Hash of the Deployment's pod template. Only for an adoption. */
  readonly podHash?: string;
};

export type PlannedKind = 'Deployment' | 'Service' | 'Ingress';

/** One call to the API server. */
export type PlannedCall = { readonly kind: PlannedKind } & (
  | { readonly verb: 'create'; readonly object: object }
  /** JSON Merge Patch (RFC 7396). It contains the resource version on which the plan is based. */
  | { readonly verb: 'patch'; readonly patch: object }
  /** Deletes only the object with this UID and resource version. */
  | { readonly verb: 'delete'; readonly uid: string; readonly resourceVersion: string }
);
