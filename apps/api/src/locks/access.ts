/**
 * Decides which locks a caller can see and release. A key only belongs to a team if the lock manager
 * enforces tenants. Otherwise, any client could use it, and only the role gives access.
 */
import { WindlassError } from '@windlass/errors';
import type { LockCluster, ScopeName } from '@windlass/lock-status';
import type { Caller } from '../common/http/caller.ts';
import type { LockDeps } from './dependencies.ts';

/** Returns the namespace that this key or prefix belongs to, or null if it is none of these. */
export function findNamespace(key: string, namespaces: readonly string[]): string | null {
  return namespaces.find((namespace) => key.startsWith(`${namespace}/`)) ?? null;
}

/** True if the lock manager gives the keys of this namespace to the team in this region. */
export function isTenant({ tenants }: LockCluster, namespace: string): boolean {
  return tenants.includes('*') || tenants.includes(namespace);
}

/**
 * Returns the sorted prefixes of the member's keys that start with `prefix`.
 *
 * @throws WindlassError `forbidden` if there are none
 */
export function narrowPrefix(own: readonly string[], prefix: string): string[] {
  if (findNamespace(prefix, own) !== null) return [prefix];
  // The slash changes the order: `shop-staging/` comes before `shop/`.
  const prefixes = own.map((name) => `${name}/`).filter((each) => each.startsWith(prefix));
  if (prefixes.length === 0) throw toForeignKeyError(own);
  return prefixes.sort();
}

export function toForeignKeyError(own: readonly string[]): WindlassError {
  const detail = `You only have access to locks whose key starts with ${own.join('/ or ')}/.`;
  return new WindlassError('forbidden', detail);
}

/**
 * For callers whose role gives them no access. Returns the namespaces whose locks are theirs.
 *
 * @param rule such as `Only admins can force-release locks`
 * @throws WindlassError `forbidden`; `unavailable` if no node responds
 */
export async function requireTenant(
  locks: LockDeps,
  { teams }: Caller,
  scope: ScopeName,
  rule: string,
): Promise<readonly string[]> {
  if (teams.roles.size === 0) {
    throw new WindlassError('forbidden', `${rule} without being in a team.`);
  }
  if (teams.own.length === 0) {
    throw new WindlassError('forbidden', `${rule} without being a responder in a team.`);
  }
  const cluster = locks.isConnected ? await locks.cluster(scope) : null;
  const own = teams.own.filter((namespace) => cluster !== null && isTenant(cluster, namespace));
  if (own.length > 0) return own;
  const condition = cluster?.enforcesTenants
    ? 'lists their namespace in clientAuth.globalTenants'
    : 'enforces client authentication (clientAuth)';
  const detail = `${rule}. Teams only have access if the lock manager ${condition}.`;
  throw new WindlassError('forbidden', detail);
}
