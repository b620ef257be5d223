/** Reads which teams' namespaces lack a boundary in Kubernetes. @windlass/diagnosis words the problems. */
import { type Diagnosis, diagnoseBoundaries } from '@windlass/diagnosis';
import {
  type KubeClient,
  KubeError,
  namespaces,
  networkPolicies,
  type Resource,
  resourceQuotas,
} from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { clusterDeadlineMs } from '../common/cluster/connection.ts';
import type { CallerTeams } from '../common/http/caller.ts';

type Lister = Pick<KubeClient, 'listMetadata'>;
type Teams = Pick<CallerTeams, 'all' | 'findTeam'>;

/** A fix shows as quickly as a change of a team's members. */
const cacheMs = 10_000;

/** Makes three lists in each period, however many teams and callers there are, and none without a caller. */
export function createBoundaryReader(
  kube: Lister | null,
  getTeams: () => Teams,
  monotonicMs: () => number,
): () => Promise<readonly Diagnosis[]> {
  let cached: { readonly problems: readonly Diagnosis[]; readonly readAtMs: number } | null = null;
  return async () => {
    if (cached !== null && monotonicMs() - cached.readAtMs < cacheMs) return cached.problems;
    const teams = getTeams();
    if (kube === null || teams.all.length === 0) return [];
    const problems = await readProblems(kube, teams);
    cached = { problems, readAtMs: monotonicMs() };
    return problems;
  };
}

async function readProblems(kube: Lister, teams: Teams): Promise<readonly Diagnosis[]> {
  const [all = [], withQuota, withPolicy] = await Promise.all([
    tryList(kube, namespaces),
    tryList(kube, resourceQuotas).then(toNamespaceNames),
    tryList(kube, networkPolicies).then(toNamespaceNames),
  ]);
  return all.flatMap(({ metadata: { name = '', labels, annotations, deletionTimestamp } }) => {
    if (teams.findTeam(name) === null || deletionTimestamp !== undefined) return [];
    const found = { hasQuota: withQuota?.has(name), hasNetworkPolicy: withPolicy?.has(name) };
    return diagnoseBoundaries({ name, labels, annotations, ...found });
  });
}

/** Undefined without the permission, or during an outage, which the overview reports separately. */
async function tryList(kube: Lister, resource: Resource) {
  try {
    return await kube.listMetadata(resource, { namespace: null, deadlineMs: clusterDeadlineMs });
  } catch (error) {
    if (error instanceof KubeError) return undefined;
    throw error;
  }
}

function toNamespaceNames(objects: readonly KubeObject[] | undefined) {
  return objects && new Set(objects.map(({ metadata }) => metadata.namespace));
}
