/** The change and the Kubernetes objects that a plan reads, and the calls that it consists of. */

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
  /** Whether the namespace belongs to a team, which shares its Secrets and claims. Only a rollback needs it. */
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
  /** Whether Windlass wrote the Deployment's revision. False if somebody else has restored an older one. */
  readonly isRevisionOurs: boolean;
  /** Name of a HorizontalPodAutoscaler that sets the replicas. Also null if the cluster has the desired number. */
  readonly autoscaler: string | null;
  /** The pods that a rollback restores. Null for all other changes, and if Kubernetes no longer has them. */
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
