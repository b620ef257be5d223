/** Who is in which team's namespace. Pure. Read next: directory.ts, which keeps this up to date. */
import { isReservedNamespace, type SafetyPolicy } from '@windlass/deployment-model';
import type { TeamNamespace } from '@windlass/postgres';
import type { CallerTeams, Identity } from '../common/http/caller.ts';

export type NamespaceRules = Pick<SafetyPolicy, 'namespacesAllowed' | 'ownNamespace'>;

/** The teams at one moment. */
export type Membership = Omit<CallerTeams, 'own' | 'latest'> & {
  /** The namespaces that name the user or one of the groups, sorted. */
  readonly getOwnNamespaces: (identity: Pick<Identity, 'userId' | 'groups'>) => readonly string[];
};

/** Builds indexes, so that the time of a request doesn't grow with the number of teams. */
export function buildMembership(rows: readonly TeamNamespace[], rules: NamespaceRules): Membership {
  const closed = rows.filter((row) => isClosed(row, rules));
  const byName = new Map(closed.map((row) => [row.namespace, row]));
  const labelled = closed.filter(({ team }) => team !== null);
  const byTeam = namespacesBy(labelled, ({ team }) => (team === null ? [] : [team]));
  const byUser = namespacesBy(labelled, ({ users }) => users);
  const byGroup = namespacesBy(labelled, ({ groups }) => groups);
  return {
    all: [...byName.keys()],
    find: (namespace) => byName.get(namespace) ?? null,
    findTeam: (namespace) => byName.get(namespace)?.team ?? null,
    listNamespaces: (team) => byTeam.get(team) ?? [],
    getOwnNamespaces: ({ userId, groups }) => {
      const ofGroups = groups.flatMap((group) => byGroup.get(group) ?? []);
      return [...new Set([...(byUser.get(userId) ?? []), ...ofGroups])].sort();
    },
  };
}

/**
 * A namespace that loses its team label stays restricted until NAMESPACE_ALLOW_LIST has its exact
 * name. A label can't assign a Kubernetes or Windlass namespace to a team.
 */
function isClosed({ namespace, team }: TeamNamespace, rules: NamespaceRules): boolean {
  if (isReservedNamespace(namespace, rules)) return false;
  return team !== null || !rules.namespacesAllowed.includes(namespace);
}

function namespacesBy(
  rows: readonly TeamNamespace[],
  getKeys: (row: TeamNamespace) => readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const index = new Map<string, string[]>();
  for (const row of rows) {
    for (const key of getKeys(row)) {
      const namespaces = index.get(key) ?? [];
      namespaces.push(row.namespace);
      index.set(key, namespaces);
    }
  }
  return index;
}

/** @param latest returns the newest membership, and the same object until there is a newer one */
export function getCallerTeams(
  identity: Pick<Identity, 'userId' | 'groups'>,
  latest: () => Membership,
): CallerTeams {
  let membership = latest();
  const snapshot = (): CallerTeams => {
    const { getOwnNamespaces, ...shared } = membership;
    return { ...shared, own: getOwnNamespaces(identity), latest: refreshed };
  };
  const refreshed = (): CallerTeams => {
    if (latest() !== membership) {
      membership = latest();
      teams = snapshot();
    }
    return teams;
  };
  let teams = snapshot();
  return teams;
}
