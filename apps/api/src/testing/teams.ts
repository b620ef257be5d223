/** Teams for tests. With a running API, use `setTeams` of test-api.ts. */
import type { TeamRole } from '@windlass/team-model';
import type { ListedNamespace } from '@windlass/team-store';
import type { Caller } from '../common/http/caller.ts';
import { buildMembership, getCallerTeams } from '../tenancy/teams/membership.ts';

/** Lists that are left out are empty. */
export type TestTeam = Pick<ListedNamespace, 'namespace' | 'team'> &
  Partial<ListedNamespace> & {
    /** Owners. */
    readonly users?: readonly string[];
    /** Owners. */
    readonly groups?: readonly string[];
    /** By user ID. */
    readonly roles?: Readonly<Record<string, TeamRole>>;
  };

export function teamNamespace({
  users = [],
  groups = [],
  roles = {},
  ...given
}: TestTeam): ListedNamespace {
  const members = [
    ...users.map((name) => ({ kind: 'user', name, role: 'owner' }) as const),
    ...groups.map((name) => ({ kind: 'group', name, role: 'owner' }) as const),
    ...Object.entries(roles).map(([name, role]) => ({ kind: 'user', name, role }) as const),
  ];
  return { members, hosts: [], pool: null, ...given };
}

/** A user without groups. `teams` is called again for each `caller.teams.latest()`. */
export function testCaller(userId: string, teams: () => readonly TestTeam[] = () => []): Caller {
  const identity = { userId, groups: [], groupsOmitted: false };
  const rules = { namespacesAllowed: ['default'], ownNamespace: null };
  return {
    ...identity,
    role: 'user',
    remoteAddress: '127.0.0.1',
    expiresAtMs: null,
    teams: getCallerTeams(identity, () => buildMembership(teams().map(teamNamespace), rules)),
  };
}
