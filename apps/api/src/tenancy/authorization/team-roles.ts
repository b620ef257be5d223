/** Applies a member's roles to one request. Read next: ./authorize.ts. */
import {
  describeMissingRole,
  includesRole,
  type RouteRole,
  routeRoles,
  type TeamRole,
} from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import type { Caller, CallerTeams } from '../../common/http/caller.ts';

const rolesByOperation: Readonly<Record<string, RouteRole>> = routeRoles;

/** A route that is missing from the table is only open to owners. */
export function getOperationRole(operationId = ''): RouteRole {
  return rolesByOperation[operationId] ?? 'owner';
}

/** The lowest role that gives access to a namespace on this route. HEAD has the role of its GET. */
export function getRouteRole({ routeOptions }: FastifyRequest): TeamRole {
  const role = getOperationRole(routeOptions.schema?.operationId);
  return role === 'none' || role === 'viewer' ? 'reader' : role;
}

/**
 * Keeps only those namespaces in `own` in which the caller has this role, so that every check of
 * the scope denies the others. That includes later checks: a demoted owner's shell closes.
 */
export function narrowTeams(teams: CallerTeams, needed: TeamRole): CallerTeams {
  if (needed === 'reader') return teams;
  return {
    ...teams,
    own: teams.own.filter((namespace) => includesRole(teams.roles.get(namespace), needed)),
    latest: () => narrowTeams(teams.latest(), needed),
  };
}

/** A 403 for a member. The audit trail shows it to the whole team. */
export class RoleDenial extends WindlassError {
  readonly namespace: string;

  constructor(namespace: string, detail: string) {
    super('forbidden', detail);
    this.namespace = namespace;
  }
}

/**
 * Null unless the caller is a member with a lower role. It doesn't deny other users: the scope does.
 *
 * @param reason a sentence that says why this request needs more than its route usually does
 */
export function checkTeamRole(
  caller: Caller,
  namespace: string,
  needed: TeamRole,
  reason?: string,
): RoleDenial | null {
  const role = caller.teams.roles.get(namespace);
  if (caller.role === 'admin' || role === undefined || includesRole(role, needed)) return null;
  const denial = describeMissingRole(role, namespace, needed);
  return new RoleDenial(namespace, reason === undefined ? denial : `${denial} ${reason}`);
}
