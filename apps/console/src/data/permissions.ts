/** Decides which links and buttons are shown. The API decides what is allowed. */
import type { Schemas } from '@windlass/api-client';

type Me = Pick<Schemas['Me'], 'role' | 'userId' | 'teams'>;
type Owner = { readonly userId?: string | null; readonly team?: string | null };

export function mayChange(me: Me, owner: Owner): boolean {
  // Except for viewers, users can only see what they may change.
  if (me.role !== 'viewer') return true;
  return owner.team ? me.teams.includes(owner.team) : owner.userId === me.userId;
}

export function seesEverything(me: Me): boolean {
  return me.role !== 'user';
}

/** Keys only belong to teams if the lock manager enforces tenants. */
export function mayReleaseLock(me: Schemas['Me'], key: string, enforcesTenants: boolean): boolean {
  const isOwn = me.namespaces.some(({ name, team }) => team !== null && key.startsWith(`${name}/`));
  return me.role === 'admin' || (enforcesTenants && isOwn);
}
