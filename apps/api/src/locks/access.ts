/**
 * Decides which locks a caller can see and release. A key only belongs to a team if the lock manager
 * enforces tenants. Otherwise, any client could use it, and only the role gives access.
 */
import { WindlassError } from '@windlass/errors';
import type { ScopeName } from '@windlass/lock-status';
import type { Caller } from '../http/caller.ts';
import type { LockDeps } from './dependencies.ts';

/** Returns the namespace that this key or prefix belongs to, or null if it is none of these. */
export function findNamespace(key: string, namespaces: readonly string[]): string | null {
  return namespaces.find((namespace) => key.startsWith(`${namespace}/`)) ?? null;
}

/**
 * Returns the sorted prefixes of the member's keys that start with `prefix`.
 *
 * @throws WindlassError `forbidden` if there are none
 */
export function narrowPrefix({ teams: { own } }: Caller, prefix: string): string[] {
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
 * For callers whose role gives them no access.
 *
 * @param rule such as `Only admins can force-release locks`
 * @throws WindlassError `forbidden`; `unavailable` if no node responds
 */
export async function requireTenant(
  locks: LockDeps,
  { teams }: Caller,
  scope: ScopeName,
  rule: string,
): Promise<void> {
  if (teams.own.length === 0) {
    throw new WindlassError('forbidden', `${rule} without being in a team.`);
  }
  if (locks.isConnected && (await locks.cluster(scope)).enforcesTenants) return;
  const detail = `${rule}. Teams only have access if the lock manager enforces client authentication (clientAuth).`;
  throw new WindlassError('forbidden', detail);
}
