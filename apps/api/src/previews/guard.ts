/**
 * Keeps a request from reaching another preview than the one that it is meant for.
 *
 * - With `X-Preview-ID`, that preview must be open. The caller then only has its namespace.
 * - Without it, a change that names a pool's namespace belongs to the preview that is there now.
 * - Any other change names its resource by an ID, or is not for a pool. It costs no query here:
 *   its scope just lacks the previews that it may not change.
 *
 * A preview's changes are counted while they run, and its cleanup waits for them.
 * Read next: rules.ts.
 */

import type { TeamRole } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { lentStates, type PreviewRecord } from '@windlass/postgres';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type Caller, type CallerTeams, toReadScope } from '../common/http/caller.ts';
import { previewClosed } from '../common/use-cases/open-preview.ts';
import { getRouteRole, narrowTeams } from '../tenancy/authorization/team-roles.ts';
import { listPoolNamespaces, type PreviewDeps } from './previews.ts';
import {
  checkPreviewRules,
  type Fields,
  findChangedNamespace,
  findRestriction,
  type Request,
} from './rules.ts';

const previewHeader = 'x-preview-id';

/** Call this before `authorizeMembers` and `limitRequestsInFlight`, and before adding routes. */
export function guardPreviews(server: FastifyInstance, deps: PreviewDeps): void {
  server.addHook<Fields>('preHandler', async (request) => {
    const id = request.headers[previewHeader];
    if (id !== undefined) await admitWithId(deps, request, String(id));
    else if (isChange(request)) await admitWithoutId(deps, request);
  });
  server.addHook('onRoute', (route) => {
    const { handler } = route;
    route.handler = (request, reply) => {
      const run = () => handler.call(request.server, request, reply);
      const { previewId } = request.caller;
      const isCounted = previewId !== undefined && isChange(request);
      return isCounted ? runCounted(deps, request, previewId, run) : run();
    };
  });
}

function isChange({ method }: FastifyRequest): boolean {
  return method !== 'GET' && method !== 'HEAD';
}

async function admitWithId({ previews }: PreviewDeps, request: Request, id: string): Promise<void> {
  const preview = await previews.findPreview({ id });
  if (preview === null || !isUsable(preview, request)) throw previewClosed();
  const { caller } = request;
  const teams = confineTeams(caller.role, caller.teams, preview.namespace);
  // Another team's ID gets the same response as an unknown one.
  if (teams.roles.size === 0) throw previewClosed();
  request.caller = {
    ...caller,
    role: 'user',
    teams: narrowTeams(teams, getRouteRole(request)),
    previewId: id,
    scopeLimits: { isConfined: true },
    unconfinedScope: toReadScope(caller),
  };
  checkPreviewRules(request, preview.namespace);
}

/** Leaves one namespace. An admin counts as its owner, and a global viewer at least as a reader. */
function confineTeams(role: Caller['role'], teams: CallerTeams, namespace: string): CallerTeams {
  const asMember = teams.roles.get(namespace);
  const granted = ({ admin: 'owner', viewer: asMember ?? 'reader', user: asMember } as const)[role];
  const roles = new Map<string, TeamRole>(granted === undefined ? [] : [[namespace, granted]]);
  const latest = () => confineTeams(role, teams.latest(), namespace);
  return { ...teams, roles, own: [...roles.keys()], latest };
}

async function admitWithoutId({ previews }: PreviewDeps, request: Request): Promise<void> {
  const namespaces = listPoolNamespaces(request.caller);
  if (namespaces.length === 0) return;
  const namespace = findChangedNamespace(request);
  if (namespace === null || !namespaces.includes(namespace)) return hidePreviews(request);
  const preview = await previews.findPreview({ namespace });
  // It may be production with a wrong label, so it works like any other namespace.
  if (preview === null || preview.state === 'occupied') return;
  if (!isUsable(preview, request)) {
    const detail = `The namespace ${namespace} is for previews, and it is ${preview.state}. Open a preview, and select it with --preview (in the API, X-Preview-ID).`;
    throw new WindlassError('conflict', detail);
  }
  if (preview.id !== null) request.caller = { ...request.caller, previewId: preview.id };
  checkPreviewRules(request, namespace);
}

function hidePreviews(request: Request): void {
  if (request.method === 'DELETE') return;
  // A copy is created next to its source, where it would have a plain name.
  const isCopy = request.body?.restore !== undefined;
  const hiddenPreviews = isCopy || findRestriction(request) !== null ? lentStates : ['closing'];
  request.caller = { ...request.caller, scopeLimits: { hiddenPreviews } };
}

/** Closing can be repeated. A deletion without an ID can remove what blocks a cleanup. */
function isUsable({ state }: PreviewRecord, request: FastifyRequest): boolean {
  const isClose = request.routeOptions.schema?.operationId === 'closePreview';
  const isPlainDeletion = request.method === 'DELETE' && !(previewHeader in request.headers);
  return state === 'open' || isClose || isPlainDeletion;
}

async function runCounted(
  { previews, log }: PreviewDeps,
  request: FastifyRequest,
  id: string,
  run: () => unknown,
): Promise<unknown> {
  const preview = await previews.enterPreview(id);
  if (preview === null) throw previewClosed();
  try {
    if (!isUsable(preview, request)) throw previewClosed();
    return await run();
  } finally {
    // This only delays the cleanup, so it must not fail a change that was accepted.
    await previews.leavePreview(id).catch((error: unknown) => {
      log.warn('preview_request_not_released', { namespace: preview.namespace, error });
    });
  }
}
