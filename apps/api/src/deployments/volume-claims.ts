/** What the deletion of a deployment means for its volume claims. */
import { readVolumeClaims } from '@windlass/deployment-cluster';
import type { DeploymentSpec, SpecChange } from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { isDenied } from '@windlass/kube';
import { type Deployment, isManaged } from '@windlass/kube-model';
import { clusterDeadlineMs, clusterFailure, requireKube } from '../common/cluster/connection.ts';
import type { DeploymentDeps } from './dependencies.ts';
import type { DryRun } from './schemas/dry-run.ts';

/** A deletion with `data=delete`. The worker finds the claims of earlier specs by their label. */
export function toDataDeletion(spec: DeploymentSpec): SpecChange {
  return { spec, patch: { deletesVolumeClaims: listClaimNames(spec) } };
}

function listClaimNames({ volumeClaims = [], volumes = [] }: DeploymentSpec): string[] {
  const mounted = volumes.flatMap((each) => each.persistentVolumeClaim?.claimName ?? []);
  return [...new Set([...volumeClaims.map(({ name }) => name), ...mounted])];
}

/** The specs already show which claims the Deployments of Windlass use. */
const isForeign = ({ metadata }: Deployment) => !isManaged(metadata);

/** For the dry run of a deletion. The field is absent if the API may not read the claims. */
export async function describeVolumeClaims(
  { kube, requests }: DeploymentDeps,
  { identifier, namespace, spec }: RequestRecord,
): Promise<Pick<DryRun, 'volumeClaims'>> {
  const adopted = await requests.getAdopted(identifier);
  const own = { identifier, adopted, names: listClaimNames(spec) };
  const sources = { ...requests, kube: requireKube(kube) };
  const scope = { namespace, deadlineMs: clusterDeadlineMs };
  try {
    const claims = await readVolumeClaims(sources, own, scope, isForeign);
    return { volumeClaims: claims.map(({ name, managed, usedBy }) => ({ name, managed, usedBy })) };
  } catch (error) {
    if (isDenied(error)) return {};
    throw clusterFailure(error);
  }
}
