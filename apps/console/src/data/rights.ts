/** Decides which links and buttons are shown. The API decides what is allowed. */
import type { Schemas } from '@windlass/api-client';

type Me = Pick<Schemas['Me'], 'role' | 'userId' | 'teams'>;
export type Owner = { readonly userId: string | null; readonly team?: string | null };

/** @param owner null if the answer doesn't name it */
export function mayChange(me: Me, owner: Owner | null): boolean {
  // Users only see what they may change.
  if (me.role !== 'viewer') return true;
  if (owner === null) return false;
  return owner.team ? me.teams.includes(owner.team) : owner.userId === me.userId;
}

export function seesEverything(me: Me): boolean {
  return me.role !== 'user';
}
