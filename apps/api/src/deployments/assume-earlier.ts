/** Lets the preflight check of a dry run see what the earlier documents of a file would do. */
import type { PreflightSources } from '@windlass/deployment-cluster';
import { assumeSurroundings, type DesiredChange, listDatabases } from '@windlass/deployment-model';
import type { FileTurn, NamespaceEffects } from '../common/use-cases/file-turn.ts';

export function assumeEarlier(
  sources: Omit<PreflightSources, 'kube'>,
  { spec, identity: { namespace } }: DesiredChange,
  turn: FileTurn,
  effects: NamespaceEffects,
): PreflightSources {
  const used = listDatabases({ spec, namespace });
  const emptyDatabases = used.filter((name) => turn.emptyDatabases.includes(name));
  return {
    ...sources,
    kube: turn.cachedKube,
    assume: (surroundings) =>
      assumeSurroundings(surroundings, effects, emptyDatabases, effects.quotaIncreases),
  };
}
