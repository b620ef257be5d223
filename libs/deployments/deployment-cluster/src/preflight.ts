/** Reads what the preflight check of deployment-model needs, and runs it. */
import {
  databaseNames,
  listReferences,
  type Preflight,
  type Proposal,
  preflight,
  type Referenced,
  readRestored,
  type Surroundings,
  toMergedDeployment,
} from '@windlass/deployment-model';
import { deployments, type KubeClient } from '@windlass/kube';
import { createReferenceReader, ignoreDenial, type ReferenceCache } from './read-references.ts';
import type { NamespaceScope } from './resources.ts';

export type PreflightSources = {
  readonly kube: Pick<KubeClient, 'get' | 'listAll' | 'listMetadata'>;
  readonly readDatabases: (
    names: readonly string[],
    from: string,
  ) => Promise<Surroundings['databases']>;
  readonly findHealthySpec: (request: string) => Promise<Surroundings['healthySpec']>;
};

/**
 * Creates the check for the deployments of one namespace. Each object is read once, and only if a
 * spec refers to it.
 *
 * @param cache for the periodic check, which keeps it between its runs
 * @returns the check, which throws KubeError
 */
export function createPreflight(
  { kube, readDatabases, findHealthySpec }: PreflightSources,
  scope: NamespaceScope,
  cache?: ReferenceCache,
): (proposal: Proposal) => Promise<Preflight> {
  const readReference = createReferenceReader(kube, scope, cache);
  /** By kind and name. Null if the object doesn't exist, and undefined if Windlass may not read it. */
  const objects = new Map<string, Referenced | null | undefined>();
  /** The namespace's Deployments. They are only read for a volume claim, which they may use too. */
  let neighbors: Surroundings['neighbors'] | undefined;

  return async (proposal) => {
    const { spec, patch, identity } = proposal.change;
    const proposed = toMergedDeployment(proposal.state.deployment, proposal.calls);
    const databases = await readDatabases(databaseNames(spec), scope.namespace);
    for (const reference of listReferences(spec, proposed, databases)) {
      const key = `${reference.kind}/${reference.name}`;
      if (!objects.has(key)) objects.set(key, await readReference(reference).catch(ignoreDenial));
      if (reference.kind === 'PersistentVolumeClaim') {
        neighbors ??= await listDeploymentsIfPermitted(kube, scope);
      }
    }
    return preflight(proposal, {
      objects,
      neighbors: neighbors ?? [],
      databases,
      healthySpec: readRestored(patch) ? await findHealthySpec(identity.requestId) : null,
      nowMs: Date.now(),
    });
  };
}

async function listDeploymentsIfPermitted(
  kube: PreflightSources['kube'],
  scope: NamespaceScope,
): Promise<Surroundings['neighbors']> {
  const list = await kube.listAll(deployments, scope).catch(ignoreDenial);
  return list?.items ?? [];
}
