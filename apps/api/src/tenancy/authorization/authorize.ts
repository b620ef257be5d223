/**
 * The hook that authorizes each request, after it was validated:
 *
 *     1. The route says what it needs, and where its target is.       declaration.ts
 *     2. The target is looked up, and so is its preview.              find-target.ts
 *     3. A pure function returns the caller's scope, or a denial.     decide.ts
 *
 * Handlers, the counting of a preview's changes and the audit trail all use that result.
 */
import type { PreviewStore } from '@windlass/team-store';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Caller } from '../../common/http/caller.ts';
import type { Target } from '../../common/http/target.ts';
import { decide, type Facts } from './decide.ts';
import {
  checkDeclaration,
  type Declaration,
  getDeclaration,
  getRouteRole,
  type RequestParts,
} from './declaration.ts';
import { findTarget, type TargetDeps } from './find-target.ts';

export type AuthorizationDeps = TargetDeps & { readonly previews: PreviewStore };

declare module 'fastify' {
  interface FastifyRequest {
    /** What its authorization was based on. Set for the same handlers as `target`. */
    facts: Facts;
  }
}

/** Call this before adding routes. A route without a complete declaration then can't be added. */
export function authorizeRequests(server: FastifyInstance, deps: AuthorizationDeps): void {
  server.decorateRequest('target');
  server.decorateRequest('facts');
  server.addHook('onRoute', (route) => checkDeclaration(route, (id) => server.getSchema(id)));
  server.addHook('preHandler', async (request) => {
    request.facts = await readFacts(deps, getDeclaration(request.routeOptions.config), request);
    request.target = request.facts.target;
    const decision = decide(request.caller, request.facts);
    if (!decision.ok) throw decision.error;
    request.caller = decision.value;
  });
}

type Request = RequestParts & Pick<FastifyRequest, 'caller' | 'method' | 'headers'>;

/** Also for a handler that has to know what another request would be allowed to do. */
export async function readFacts(
  deps: AuthorizationDeps,
  route: Declaration,
  request: Request,
): Promise<Facts> {
  const { caller, method } = request;
  const { furtherRole, previews } = route;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the route's schema has validated it
  const validated = request as never;
  const selected = await readSelectedPreview(deps, request);
  const viewpoint = { caller, previewNamespace: selected?.row?.namespace ?? null };
  const target = await findTarget(deps, viewpoint, route.target, request);
  const mayLackRole = furtherRole !== undefined && !hasEveryRole(caller);
  return {
    route,
    furtherRole: mayLackRole ? await furtherRole(validated) : null,
    previewRule: typeof previews === 'function' ? previews(validated) : previews,
    isChange: method !== 'GET' && method !== 'HEAD',
    target,
    pool: selected ?? (await readPoolOfTarget(deps, route, caller, target)),
  };
}

function hasEveryRole({ role, teams }: Caller): boolean {
  return role === 'admin' || [...teams.roles.values()].every((each) => each === 'owner');
}

async function readSelectedPreview(
  { previews }: AuthorizationDeps,
  { caller, headers }: Request,
): Promise<Facts['pool']> {
  const id = headers['x-preview-id'];
  if (id === undefined) return null;
  const row = await previews.findPreview({ id: String(id) });
  // Another team's ID counts as unknown, also for the target, which the caller's trail shows.
  const isVisible =
    row !== null && (caller.role !== 'user' || caller.teams.roles.has(row.namespace));
  return { hasId: true, row: isVisible ? row : null };
}

async function readPoolOfTarget(
  { previews }: AuthorizationDeps,
  route: Declaration,
  caller: Caller,
  { namespace }: Target,
): Promise<Facts['pool']> {
  // Readers may do the same in every state.
  if (namespace === null || getRouteRole(route) === 'reader') return null;
  const hasAccess = caller.role === 'admin' || caller.teams.roles.has(namespace);
  if (!hasAccess || !caller.teams.find(namespace)?.pool) return null;
  return { hasId: false, row: await previews.findPreview({ namespace }) };
}
