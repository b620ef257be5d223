/**
 * Searches the caller's namespaces for a name, and checks in advance what they want to do with it.
 * The other routes never search: for them, a plain name is the resource that was created with it.
 */
import { isUuid } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import {
  isInScope,
  qualifyName,
  type ResourceIdentity,
  type Scope,
  shortName,
  splitIdentifier,
  type TeamRole,
} from '@windlass/team-model';
import type { FastifyRequest } from 'fastify';
import { type Caller, toScope } from '../../common/http/caller.ts';
import { chooseNamespace } from '../../common/use-cases/names.ts';
import { type AuthorizationDeps, readFacts } from '../authorization/authorize.ts';
import { decide, type Facts } from '../authorization/decide.ts';
import type { Declaration } from '../authorization/declaration.ts';
import { getEffectiveRole } from '../authorization/roles.ts';
import type { NamespaceRules } from '../teams/membership.ts';
import { checkOwnNamespace } from '../teams/route.ts';

export type NameDeps = AuthorizationDeps & { readonly rules: NamespaceRules };

/** In the order of the search. */
export const kinds = ['deployment', 'database'] as const;
type Kind = (typeof kinds)[number];

type Question = {
  readonly identifier: string;
  readonly kind?: Kind;
  readonly namespace?: string;
  readonly role: TeamRole;
};

type Found = {
  readonly question: Question;
  readonly kind: Kind;
  /** The stored name, or the one with which to create it. */
  readonly name: string;
  /** From the name, the query or the preview. Null if all namespaces were searched. */
  readonly selected: string | null;
  readonly resource: ResourceIdentity | null;
};

/** At most one query for each kind. @throws WindlassError if the name is in several namespaces */
export async function findByName(
  deps: NameDeps,
  caller: Caller,
  question: Question,
): Promise<Found> {
  const { identifier, role } = question;
  const inPreview = caller.isConfined ? caller.teams.own[0] : undefined;
  const given = chooseNamespace(identifier, question.namespace);
  const selected = splitIdentifier(identifier).namespace ?? given ?? inPreview ?? null;
  const plain = shortName(identifier);
  const base = { question, selected };
  let deleted: Found | null = null;
  for (const kind of question.kind === undefined ? kinds : [question.kind]) {
    const matches = await search(deps, toScope(caller), kind, plain, selected);
    const live = matches.filter(({ isDeleted }) => !isDeleted);
    if (live.length > 1) {
      throw needsNamespace(`The ${kind} "${plain}" exists in several namespaces.`, live);
    }
    const [resource] = matches;
    if (resource === undefined) continue;
    const found = { ...base, kind, name: resource.name, resource };
    if (!resource.isDeleted) return found;
    // Its history can be read, but a change would create a new one.
    if (role === 'reader') deleted ??= found;
  }
  const kind = question.kind ?? 'deployment';
  const name = selected === null || isId(kind, plain) ? plain : qualifyName(plain, selected);
  return deleted ?? { ...base, kind, name, resource: null };
}

function isId(kind: Kind, text: string): boolean {
  return kind === 'database' && isUuid(text);
}

/** Deleted resources come last. An ID is found in any namespace. */
async function search(
  { requests, databases }: NameDeps,
  scope: Scope,
  kind: Kind,
  name: string,
  namespace: string | null,
): Promise<readonly ResourceIdentity[]> {
  if (isId(kind, name)) {
    return (await databases.identifyById(name)).filter((each) => isInScope(scope, each));
  }
  const store = kind === 'deployment' ? requests : databases;
  return store.searchByName(scope, { name, namespace });
}

function needsNamespace(detail: string, choices: readonly ResourceIdentity[]) {
  const namespaces = choices.map(({ namespace }) => namespace).sort();
  return new WindlassError('validation-failed', detail, {
    fields: [{ field: 'query.namespace', message: `must be ${namespaces.join(' or ')}` }],
    extra: { namespaces },
  });
}

/** The facts of a request that uses the name with the role in the question. */
export function readFactsOfUse(
  deps: NameDeps,
  { caller, method, headers }: FastifyRequest,
  { question, kind, selected, resource }: Found,
): Promise<Facts> {
  const { identifier, role } = question;
  // A rule for previews belongs to a route, so this uses the one that allows the most.
  const route: Declaration = { role, target: { kind, name: 'path.id' }, previews: 'allowed' };
  const namespace = resource?.namespace ?? selected ?? deps.defaultNamespace;
  const id = isId(kind, identifier) ? identifier : qualifyName(shortName(identifier), namespace);
  const request = { caller: actAs(caller, role), method, headers, query: {}, body: null };
  return readFacts(deps, route, { ...request, params: { id } });
}

function actAs(caller: Caller, needed: TeamRole): Caller {
  return { ...caller, role: getEffectiveRole(caller.role, needed) };
}

/** @throws WindlassError with the reason why that request would fail, or shouldn't be sent */
export function checkAccess(deps: NameDeps, caller: Caller, found: Found, facts: Facts): void {
  const { question, kind, selected, resource } = found;
  const acting = actAs(caller, question.role);
  const decision = decide(acting, facts);
  if (!decision.ok) throw decision.error;
  if (resource === null) {
    if (selected !== null) checkOwnNamespace(acting, deps.rules, selected);
    return;
  }
  if (!isInScope(toScope(decision.value), resource)) {
    throw new WindlassError('forbidden', `You have read-only access to ${resource.namespace}.`);
  }
  // Admins can change everything, so a forgotten namespace must not select another team's resource.
  const isAdminChange = caller.role === 'admin' && question.role !== 'reader';
  const isInDefault =
    resource.name === question.identifier && resource.namespace === deps.defaultNamespace;
  const isExplicit = selected !== null || isId(kind, question.identifier) || isInDefault;
  if (isAdminChange && !isExplicit && !isOwn(caller, resource)) {
    const detail = `The ${kind} "${question.identifier}" belongs to others.`;
    throw needsNamespace(detail, [resource]);
  }
}

/** The caller has created it, or is in its team. */
function isOwn({ userId, teams }: Caller, resource: ResourceIdentity): boolean {
  const team = teams.findTeam(resource.namespace);
  return resource.userId === userId || teams.own.some((each) => teams.findTeam(each) === team);
}
