/** Decides whose slots a request uses. Read next: slots.ts. */
import { getShare } from '@windlass/team-model';
import type { Caller } from './caller.ts';

/** A slot counts towards all three. */
export type Claimant = Readonly<Record<'user' | 'share' | 'team', string>>;

/**
 * A request counts towards the namespace that it names, if that is one of the caller's. Otherwise,
 * it counts towards the caller's first namespace. So leaving the namespace out gains nothing, and
 * naming that of another team takes nothing from it.
 *
 * Admins count as one team, and so do all users without a team. Each of them is a share.
 *
 * @param named null if the request names no namespace
 */
export function toClaimant(caller: Caller, named: string | null): Claimant {
  const { userId: user, role, teams } = caller;
  const own = role === 'admin' ? [] : listChargeableNamespaces(caller);
  const namespace = own.find((each) => each === named) ?? own[0];
  // No namespace or team has brackets in its name.
  if (namespace === undefined) return { user, share: `(${user})`, team: `(${role}s)` };
  const share = getShare(namespace, teams.find(namespace)?.pool ?? null);
  return { user, share, team: teams.findTeam(namespace) ?? namespace };
}

/** Sorted. A team that lets other teams read its namespace doesn't lend them its slots. */
function listChargeableNamespaces({ teams: { roles } }: Caller): readonly string[] {
  const all = [...roles.keys()].sort();
  const changeable = all.filter((namespace) => roles.get(namespace) !== 'reader');
  return changeable.length > 0 ? changeable : all;
}
