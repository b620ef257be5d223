/**
 * Decides which links and buttons are shown, and which are disabled. The API decides what is
 * allowed. A member sees all actions of a namespace, and a viewer outside the team sees none.
 */
import type { Schemas } from '@windlass/api-client';
import { includesRole, routeRoles, type TeamRole } from '@windlass/team-model';

type Me = Pick<Schemas['Me'], 'role' | 'userId' | 'namespaces'>;
type Namespace = string | null | undefined;
type Owner = {
  readonly userId?: string | null;
  readonly team?: string | null;
  readonly namespace?: Namespace;
};

/** Undefined in a shared namespace, and in those of other teams. */
export function findRole(me: Me, namespace: Namespace): TeamRole | undefined {
  return me.namespaces.find(({ name }) => name === namespace)?.role;
}

/** Returns `needed` if the user is a member with a lower role, and otherwise null. */
export function findMissingRole(me: Me, namespace: Namespace, needed: TeamRole): TeamRole | null {
  const role = findRole(me, namespace);
  return role === undefined || includesRole(role, needed) ? null : needed;
}

/** False for the pools of other teams, which only viewers see. */
export function isInPool(me: Me, namespace: Namespace): boolean {
  return me.namespaces.some(({ name, pool }) => name === namespace && pool !== undefined);
}

/** A viewer also sees the namespaces of other teams, about which `me` says nothing. */
export function mayBeInPool(me: Me, namespace: string): boolean {
  const isListed = me.namespaces.some(({ name }) => name === namespace);
  return isListed ? isInPool(me, namespace) : me.role === 'viewer';
}

/** For menus. A pool has up to 100 namespaces, to which the page for previews links instead. */
export function listNamespacesOutsidePools({ namespaces }: Me): Me['namespaces'] {
  return namespaces.filter(({ pool }) => pool === undefined);
}

/** Where the user may create deployments and databases. */
export function listWritableNamespaces(me: Me): Me['namespaces'] {
  return listNamespacesOutsidePools(me).filter(
    ({ role }) => role === undefined || includesRole(role, routeRoles.putDeployment),
  );
}

export function seesActions(me: Me, owner: Owner): boolean {
  // Only viewers can see the resources of others without being able to change them.
  if (me.role !== 'viewer') return true;
  return owner.team ? findRole(me, owner.namespace) !== undefined : owner.userId === me.userId;
}

export function seesEverything(me: Me): boolean {
  return me.role !== 'user';
}

export function mayOpenPage(me: Schemas['Me'], path: string): boolean {
  if (path === '/locks') return me.canListLocks;
  return path !== '/streams' || seesEverything(me);
}

/** The user's namespace that a key belongs to, if the lock manager enforces tenants. */
export function findLockNamespace(me: Me, key: string): string | undefined {
  return me.namespaces.find(({ name, team }) => team !== null && key.startsWith(`${name}/`))?.name;
}

export function seesLockRelease(me: Me, key: string, enforcesTenants: boolean): boolean {
  return me.role === 'admin' || (enforcesTenants && findLockNamespace(me, key) !== undefined);
}
