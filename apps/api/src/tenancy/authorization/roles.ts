/** Determines who is an admin or a viewer, and what viewers may do. */
import { WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import type { Caller, CallerRole } from '../../common/http/caller.ts';
import { getRouteRole } from './team-roles.ts';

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

/**
 * Whether the viewer role applies to this request. In all other requests, a viewer is a regular
 * user, so mutating handlers don't have to know about viewers.
 */
export function isOpenToViewers(request: FastifyRequest): boolean {
  return getRouteRole(request) === 'reader';
}

/**
 * For resources without an owner, such as streams.
 *
 * @param what completes the message "Only admins can …", such as `read streams`
 * @throws WindlassError `forbidden`
 */
export function requireRole({ role }: Caller, needed: 'viewer' | 'admin', what: string): void {
  if (role === 'admin' || role === needed) return;
  const who = needed === 'admin' ? 'admins' : 'viewers and admins';
  throw new WindlassError('forbidden', `Only ${who} can ${what}.`);
}
