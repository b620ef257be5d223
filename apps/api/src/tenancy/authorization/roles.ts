/** Determines who is an admin or a viewer. */

import { WindlassError } from '@windlass/errors';
import type { TeamRole } from '@windlass/team-model';
import type { Caller, CallerRole } from '../../common/http/caller.ts';

/** These settings are documented in config.ts. */
export type RoleSettings = {
  readonly adminUsers: readonly string[];
  readonly adminRole: string | null;
  readonly viewerUsers: readonly string[];
  readonly viewerRole: string | null;
};

/** @param roles from the token, or from a trusted proxy */
export function resolveRole(
  settings: RoleSettings,
  userId: string,
  roles: readonly string[],
): CallerRole {
  const has = (users: readonly string[], role: string | null) =>
    users.includes(userId) || (role !== null && roles.includes(role));
  if (has(settings.adminUsers, settings.adminRole)) return 'admin';
  return has(settings.viewerUsers, settings.viewerRole) ? 'viewer' : 'user';
}

/** Except on a reader's routes, a viewer is a regular user. So changes needn't know about viewers. */
export function getEffectiveRole(role: CallerRole, needed: TeamRole): CallerRole {
  return role === 'viewer' && needed !== 'reader' ? 'user' : role;
}

/**
 * For what only admins may do on a route that is open to members.
 *
 * @param what completes the message "Only admins can …", such as `adopt a database for another user`
 * @throws WindlassError `forbidden`
 */
export function requireAdmin({ role }: Caller, what: string): void {
  if (role !== 'admin') throw new WindlassError('forbidden', `Only admins can ${what}.`);
}
