/** Applies a member's roles to one request. Read next: decide.ts. */

import { WindlassError } from '@windlass/errors';
import { describeMissingRole, includesRole, type TeamRole } from '@windlass/team-model';
import type { Caller, CallerTeams } from '../../common/http/caller.ts';

/**
 * Keeps only those namespaces in `own` in which the caller has this role, so that every check of
 * the scope denies the others. That includes later checks: a demoted owner's shell closes.
 *
 * @param keepsPools if false, it also removes the namespaces of pools
 */
export function narrowTeams(teams: CallerTeams, needed: TeamRole, keepsPools = true): CallerTeams {
  if (needed === 'reader') return teams;
  const isKept = (namespace: string) =>
    includesRole(teams.roles.get(namespace), needed) &&
    (keepsPools || !teams.find(namespace)?.pool);
  return {
    ...teams,
    own: teams.own.filter(isKept),
    latest: () => narrowTeams(teams.latest(), needed, keepsPools),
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
 * In an occupied namespace, what usually needs a deployer needs an owner. All pull requests are
 * deployers, and they couldn't delete what they would create there.
 */
export function getRequiredRole(
  caller: Caller,
  namespace: string | null,
  usual: TeamRole,
): TeamRole {
  return usual === 'deployer' && namespace === caller.occupiedNamespace ? 'owner' : usual;
}

const occupiedReason =
  'The namespace is in a pool for previews, but it is occupied. Until an owner frees it, deployers can only do what responders can.';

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
  const required = getRequiredRole(caller, namespace, needed);
  if (caller.role === 'admin' || role === undefined || includesRole(role, required)) return null;
  const denial = describeMissingRole(role, namespace, required);
  const cause = required === needed ? reason : occupiedReason;
  return new RoleDenial(namespace, cause === undefined ? denial : `${denial} ${cause}`);
}
