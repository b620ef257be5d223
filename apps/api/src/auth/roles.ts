/** Who is an admin or a viewer, and what the role viewer is good for. */
import { WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import type { Caller, CallerRole } from '../http/caller.ts';

/** config.ts describes them. */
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
 * Whether the role viewer counts for this call. For all others, a viewer is a user, so no handler
 * that changes something has to know about viewers.
 */
export function isOpenToViewers({ method, routeOptions }: FastifyRequest): boolean {
  return (method === 'GET' || method === 'HEAD') && routeOptions.config.showsCredentials !== true;
}

/**
 * For what belongs to nobody, such as locks and streams.
 *
 * @param what continues "Only admins can", such as `release locks`
 * @throws WindlassError `forbidden`
 */
export function requireRole({ role }: Caller, needed: 'viewer' | 'admin', what: string): void {
  if (role === 'admin' || role === needed) return;
  const who = needed === 'admin' ? 'admins' : 'viewers and admins';
  throw new WindlassError('forbidden', `Only ${who} can ${what}.`);
}
