/** Lets the preflight check of a dry run see what the earlier documents of a file would do. */
import type { PreflightSources } from '@windlass/deployment-cluster';
import {
  assumeSurroundings,
  type DesiredChange,
  databaseNames,
  toNewDatabaseValue,
} from '@windlass/deployment-model';
import {
  type Earlier,
  findEffects,
  findNewDatabase,
  readQuotaIncreases,
} from '../common/http/earlier.ts';

export function assumeEarlier(
  sources: PreflightSources,
  { spec, identity: { namespace } }: DesiredChange,
  earlier: Earlier,
): PreflightSources {
  const newDatabases = databaseNames(spec).flatMap(
    (name) => findNewDatabase(earlier, name, namespace) ?? [],
  );
  const emptyDatabases = newDatabases.filter(({ isEmpty }) => isEmpty).map(({ name }) => name);
  const isNew = (source: string) =>
    newDatabases.some(({ name }) => toNewDatabaseValue(name) === source);
  const effects = findEffects(earlier, namespace);
  const quotaIncreases = readQuotaIncreases(effects);
  return {
    ...sources,
    findDatabase: async (source) =>
      isNew(source) ? { status: 'present' } : sources.findDatabase(source, namespace),
    assume: (surroundings) =>
      assumeSurroundings(surroundings, effects, emptyDatabases, quotaIncreases),
  };
}
