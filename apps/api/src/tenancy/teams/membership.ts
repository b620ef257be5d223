/** Who is in which team's namespace. Pure. Read next: directory.ts, which keeps this up to date. */

import { compareText } from '@windlass/base';
import { isReservedNamespace, type SafetyPolicy } from '@windlass/deployment-model';
import { chooseHigherRole, type TeamRole } from '@windlass/team-model';
import type { TeamNamespace } from '@windlass/team-store';
import type { CallerTeams, Identity } from '../../common/http/caller.ts';

export type NamespaceRules = Pick<SafetyPolicy, 'namespacesAllowed' | 'ownNamespace'>;

/** The teams at one moment. */
export type Membership = Omit<CallerTeams, 'roles' | 'own' | 'latest'> & {
  /** The highest role in each namespace that names the user or one of the groups, sorted. */
  readonly getRoles: (identity: Pick<Identity, 'userId' | 'groups'>) => CallerTeams['roles'];
};

/**
 * Builds indexes, so that the time of a request doesn't grow with the number of teams.
 *
 * @param adminsAndViewers their user IDs, only for `listOtherSpellings`
 */
export function buildMembership(
  rows: readonly TeamNamespace[],
  rules: NamespaceRules,
  adminsAndViewers: readonly string[] = [],
): Membership {
  const closed = rows.filter((row) => isClosed(row, rules));
  const byName = new Map(closed.map((row) => [row.namespace, row]));
  const labelled = closed.filter(({ team }) => team !== null);
  const byTeam = Map.groupBy(labelled, ({ team }) => team);
  const grants = labelled.flatMap(({ namespace, members }) =>
    members.map((member) => ({ ...member, namespace })),
  );
  const byMember = Map.groupBy(grants, ({ kind, name }) => `${kind} ${name}`);
  const users = grants.filter(({ kind }) => kind === 'user').map(({ name }) => name);
  const bySpelling = Map.groupBy(new Set([...users, ...adminsAndViewers]), foldSpelling);
  return {
    all: [...byName.keys()],
    find: (namespace) => byName.get(namespace) ?? null,
    findTeam: (namespace) => byName.get(namespace)?.team ?? null,
    listNamespaces: (team) => (byTeam.get(team) ?? []).map(({ namespace }) => namespace),
    listOtherSpellings: (userId) =>
      (bySpelling.get(foldSpelling(userId)) ?? []).filter((name) => name !== userId),
    getRoles: ({ userId, groups }) => {
      const keys = [`user ${userId}`, ...groups.map((group) => `group ${group}`)];
      return toHighestRoles(keys.flatMap((key) => byMember.get(key) ?? []));
    },
  };
}

/** Only for hints. At a provider, `Ada` and `ada` can be two people, so roles need the exact ID. */
function foldSpelling(userId: string): string {
  return userId.toUpperCase().normalize('NFD');
}

/**
 * A namespace that loses its team label stays restricted until NAMESPACE_ALLOW_LIST has its exact
 * name. A label can't assign a Kubernetes or Windlass namespace to a team.
 */
function isClosed({ namespace, team }: TeamNamespace, rules: NamespaceRules): boolean {
  if (isReservedNamespace(namespace, rules)) return false;
  return team !== null || !rules.namespacesAllowed.includes(namespace);
}

function toHighestRoles(
  grants: readonly { readonly namespace: string; readonly role: TeamRole }[],
): CallerTeams['roles'] {
  const sorted = grants.toSorted((left, right) => compareText(left.namespace, right.namespace));
  const roles = new Map<string, TeamRole>();
  for (const { namespace, role } of sorted) {
    roles.set(namespace, chooseHigherRole(role, roles.get(namespace) ?? role));
  }
  return roles;
}

/** @param latest returns the newest membership, and the same object until there is a newer one */
export function getCallerTeams(
  identity: Pick<Identity, 'userId' | 'groups'>,
  latest: () => Membership,
): CallerTeams {
  let membership = latest();
  const snapshot = (): CallerTeams => {
    const { getRoles, ...shared } = membership;
    const roles = getRoles(identity);
    return { ...shared, roles, own: [...roles.keys()], latest: refreshed };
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
