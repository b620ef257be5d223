/** Finds the databases of a page of deployments, by the same rule as /why. */
import { compareText } from '@windlass/base';
import { listSpecReferences } from '@windlass/deployment-model/diagnosis';
import type { Scope } from '@windlass/team-model';
import type { DeploymentDeps } from './dependencies.ts';
import type { Deployment } from './schemas/deployment.ts';

type Deps = Pick<DeploymentDeps, 'requests' | 'readUsedDatabases'>;

/** Omits databases outside the scope. Takes three queries, unless the specs are very large. */
export async function addDatabases(
  deps: Deps,
  scope: Scope,
  deployments: readonly Deployment[],
): Promise<Deployment[]> {
  const references = await readReferences(deps, scope, deployments);
  const found = await deps.readUsedDatabases(scope, [...references.values()].flat());
  return deployments.map((deployment) => {
    const own = references.get(deployment.requestId) ?? [];
    const used = new Set(own.flatMap((reference) => found.get(reference) ?? []));
    const databases = [...used].toSorted((left, right) => compareText(left.name, right.name));
    return { ...deployment, databases };
  });
}

/** By the ID of the request. Only one batch of specs is in memory at a time. */
async function readReferences(
  { requests }: Deps,
  scope: Scope,
  deployments: readonly Deployment[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const references = new Map<string, readonly string[]>();
  const unread = new Set(deployments.map(({ requestId }) => requestId));
  while (unread.size > 0) {
    const batch = await requests.listAppliedSpecs(scope, [...unread]);
    const hasProgressed = batch.some(({ requestId }) => unread.has(requestId));
    if (!hasProgressed) break;
    for (const { requestId, namespace, spec } of batch) {
      references.set(requestId, listSpecReferences(spec, namespace));
      unread.delete(requestId);
    }
  }
  return references;
}
