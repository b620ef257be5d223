import type { Deployment } from '@windlass/kube-model';
import type { ClusterState, DesiredChange, PlannedCall } from '../changes/objects.ts';
import type { DatabaseConnections } from '../spec/database-variables.ts';
import type { DeploymentSpec } from '../spec/index.ts';

/** `field` is a path in the spec, or an object such as `Secret/shop`. `message` has whole sentences. */
export type Warning = { readonly field: string; readonly message: string };

export type Finding = Warning & {
  /** If set, the change is refused unless it accepts this risk. */
  readonly risk?: 'outage' | 'data-loss' | 'data-swap' | undefined;
};

/** A planned change. Without `applied` and `calls`, it describes the present state. */
export type Proposal = {
  readonly change: Omit<DesiredChange, 'operation'>;
  readonly state: Pick<ClusterState, 'deployment' | 'dependents'>;
  readonly calls: readonly PlannedCall[];
};

/** What the check needs of an object. It has no secret values. */
export type Referenced = {
  readonly keys: readonly string[];
  readonly isDeleting?: boolean;
  readonly accessModes?: readonly string[] | undefined;
  readonly certificate?: { validToDate: Date; checkHost(host: string): unknown } | undefined;
};

export type Surroundings = {
  /** By `KIND/NAME`. Null: it doesn't exist. Undefined: it can't be read, so it is unknown. */
  readonly objects: ReadonlyMap<string, Referenced | null | undefined>;
  readonly databases: DatabaseConnections;
  /** The Deployments of the namespace. Only needed if the pods mount a volume claim. */
  readonly neighbors: readonly Deployment[];
  /** The last spec that was healthy. Only needed for a rollback. */
  readonly healthySpec: DeploymentSpec | null;
  readonly nowMs: number;
};
