/** Reads the two inputs of a plan: the desired change, and the state of the cluster. */

import {
  type DeploymentState,
  readDeploymentState,
  toIdentity,
} from '@windlass/deployment-cluster';
import {
  type DeploymentSpec,
  type DesiredChange,
  dependentRows,
  findUnexpectedRevision,
  type ManifestSettings,
} from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import type { TeamStore } from '@windlass/team-store';

export type ReadDeps = {
  readonly kube: KubeClient;
  readonly signal: AbortSignal;
  readonly teams: Pick<TeamStore, 'findNamespace'>;
  readonly findSpec: (identifier: string, revision: number) => Promise<DeploymentSpec | null>;
  readonly manifestSettings: ManifestSettings;
};

const emptyState: DeploymentState = {
  deployment: null,
  dependents: {},
  isRevisionOurs: true,
  autoscaler: null,
  formerTemplate: null,
};

export async function readChange(
  { teams, manifestSettings }: ReadDeps,
  lease: LeasedRevision,
): Promise<DesiredChange> {
  const found = await teams.findNamespace(lease.namespace);
  const isTeam = found !== null && found.team !== null;
  return { ...lease, identity: toIdentity(lease), isTeam, settings: manifestSettings };
}

/**
 * Skips the read for a new deployment without other objects. Its Deployment shouldn't exist yet. If
 * it does, the POST fails, and the next pass reads the cluster.
 */
export async function readState(
  { kube, signal }: ReadDeps,
  change: DesiredChange,
  isFirstPass: boolean,
): Promise<DeploymentState> {
  const isNew = isFirstPass && change.operation === 'CREATE';
  const hasDependents = dependentRows.some(({ field }) => Boolean(change.spec[field]));
  if (isNew && !hasDependents) return emptyState;
  return readDeploymentState(kube, change, { signal });
}

/**
 * The cluster can have another revision than the one that was applied last, for example after
 * `kubectl rollout undo`. The plan then needs the spec of that revision too.
 */
export async function addUnexpectedSpec(
  { findSpec }: ReadDeps,
  change: DesiredChange,
  state: DeploymentState,
): Promise<DeploymentState> {
  const revision = findUnexpectedRevision(change, state);
  if (revision === null) return state;
  const unexpectedSpec = await findSpec(change.identity.identifier, revision);
  return unexpectedSpec === null ? state : { ...state, unexpectedSpec };
}
