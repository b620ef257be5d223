/**
 * Decides what a caller may do in one request. Pure.
 *
 * A denial tells a member what is missing. Other users get none, so that they learn nothing: the
 * resource is outside their scope, and the route responds as if it didn't exist. That scope is also
 * narrowed to the required role, and every query applies it. So a wrong target gives no role.
 */

import { fail, ok, type Result } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import {
  chooseHigherRole,
  qualifyName,
  shortName,
  splitIdentifier,
  type TeamRole,
} from '@windlass/team-model';
import type { PreviewRecord } from '@windlass/team-store';
import { type Caller, type CallerTeams, toReadScope } from '../../common/http/caller.ts';
import type { Target } from '../../common/http/target.ts';
import { nameLeftOver } from '../../common/use-cases/errors.ts';
import { previewClosed } from '../../common/use-cases/open-preview.ts';
import {
  type Declaration,
  type FurtherRole,
  getRouteRole,
  type PreviewRule,
} from './declaration.ts';
import { checkTeamRole, getRequiredRole, narrowTeams } from './team-roles.ts';

/** All that the decision depends on, besides the caller. authorize.ts reads it. */
export type Facts = {
  readonly route: Pick<Declaration, 'role' | 'roleInOpenPreview' | 'target'>;
  readonly furtherRole: FurtherRole | null;
  readonly previewRule: PreviewRule;
  /** False for GET and HEAD. */
  readonly isChange: boolean;
  readonly target: Target;
  /** Null if the request has no preview's ID, and is not for a namespace of the caller's pools. */
  readonly pool: {
    /** The request has `X-Preview-ID`. */
    readonly hasId: boolean;
    /** The row with that ID, or else that of the target's namespace. */
    readonly row: PreviewRecord | null;
  } | null;
};

type Decision = Result<Caller, WindlassError>;

/** Returns the caller with the scope of this request, which `toScope` gives to the stores. */
export function decide(authenticated: Caller, facts: Facts): Decision {
  const entered = enterPool(authenticated, facts);
  if (!entered.ok) return entered;
  const { caller, role } = chooseRouteRole(entered.value, facts);
  const needed = chooseHigherRole(role, facts.furtherRole?.role ?? 'reader');
  const denial =
    checkRole(caller, facts, needed) ?? checkPreviewRules(facts) ?? checkLeftOver(caller, facts);
  if (denial !== null) return fail(denial);
  const required = getRequiredRole(caller, facts.target.namespace, needed);
  return ok({ ...caller, teams: narrowTeams(caller.teams, required, mayReachPools(facts)) });
}

/** With the lower role of a preview, the scope must lose all namespaces in which that isn't enough. */
function chooseRouteRole(caller: Caller, { route, pool }: Facts) {
  const preview = pool?.row;
  if (route.roleInOpenPreview === undefined || preview?.state !== 'open')
    return { caller, role: getRouteRole(route) };
  const teams = confineTeams(caller.role, caller.teams, preview.namespace);
  return { caller: { ...caller, teams }, role: route.roleInOpenPreview };
}

function checkRole(caller: Caller, facts: Facts, needed: TeamRole): WindlassError | null {
  const { route, target, furtherRole } = facts;
  if (route.role === 'viewer' && caller.role === 'user') {
    return new WindlassError('forbidden', 'Only viewers and admins can read this.');
  }
  if (target.namespace === null) return null;
  return checkTeamRole(caller, target.namespace, needed, furtherRole?.reason);
}

/** Without this, a member would only learn that the name is taken, and not find out by what. */
function checkLeftOver({ teams }: Caller, { route, target }: Facts): WindlassError | null {
  const holder = target.hiddenResource;
  if (!route.target.creates || holder?.hiddenFrom !== 'team') return null;
  if (!teams.roles.has(holder.namespace)) return null;
  return nameLeftOver(route.target.kind === 'database' ? 'database' : 'deployment', holder);
}

/** A resource that appears after the search for it must not escape the rules of its pool. */
function mayReachPools({ route, target, pool }: Facts): boolean {
  const needsNoNamespace = route.target.kind === 'none' || route.target.kind === 'preview';
  return needsNoNamespace || target.namespace !== null || pool !== null;
}

/** Adds the preview to the caller. Its ID also confines them to its namespace. */
function enterPool(caller: Caller, { pool, previewRule, target, isChange }: Facts): Decision {
  if (pool === null) return ok(caller);
  const { hasId, row } = pool;
  if (!hasId) {
    const namespace = target.namespace ?? '';
    // Without a row, no worker has checked yet that the namespace is empty.
    if (row === null || row.state === 'occupied') {
      return ok({ ...caller, occupiedNamespace: namespace });
    }
    return ok(isChange && row.id !== null ? { ...caller, previewId: row.id } : caller);
  }
  if (!row?.id || !isUsable(row, previewRule, hasId)) return fail(previewClosed());
  const teams = confineTeams(caller.role, caller.teams, row.namespace);
  // The caller may have left the team before a token was renewed.
  if (teams.roles.size === 0) return fail(previewClosed());
  const confinement = {
    previewId: row.id,
    isConfined: true,
    unconfinedScope: toReadScope(caller),
    unconfinedRole: caller.role,
  } as const;
  return ok({ ...caller, ...confinement, role: 'user', teams });
}

/** Leaves one namespace. An admin counts as its owner, and a global viewer at least as a reader. */
function confineTeams(role: Caller['role'], teams: CallerTeams, namespace: string): CallerTeams {
  const asMember = teams.roles.get(namespace);
  const granted = ({ admin: 'owner', viewer: asMember ?? 'reader', user: asMember } as const)[role];
  const roles = new Map<string, TeamRole>(granted === undefined ? [] : [[namespace, granted]]);
  const latest = () => confineTeams(role, teams.latest(), namespace);
  return { ...teams, roles, own: [...roles.keys()], latest };
}

/** Whether the state of a pool's namespace allows a request with this rule. */
export function isUsable({ state }: PreviewRecord, rule: PreviewRule, hasId: boolean): boolean {
  if (state === 'open' || rule === 'even-if-closed') return true;
  return rule === 'allowed' && !hasId;
}

function checkPreviewRules({ route, target, pool, previewRule }: Facts): WindlassError | null {
  // An occupied namespace may be production with a wrong label, so these rules don't apply.
  if (pool === null || pool.row === null || pool.row.state === 'occupied') return null;
  const { namespace, state } = pool.row;
  if (!isUsable(pool.row, previewRule, pool.hasId)) {
    const detail = `The namespace ${namespace} is for previews, and it is ${state}. Open a preview, and select it with --preview (in the API, X-Preview-ID).`;
    return new WindlassError('conflict', detail);
  }
  if (typeof previewRule === 'object') return new WindlassError('conflict', previewRule.never);
  // Plain names are global, so a preview's `web` would take that name from production.
  const { creates, name: field = '' } = route.target;
  if (!creates || splitIdentifier(target.name).namespace === namespace) return null;
  const message = `must be ${qualifyName(shortName(target.name), namespace)}`;
  return new WindlassError(
    'validation-failed',
    "In a preview, a name must end in the preview's namespace.",
    {
      fields: [{ field: field.replace(/^body\./, ''), message }],
    },
  );
}
