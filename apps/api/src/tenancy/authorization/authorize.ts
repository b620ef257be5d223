/**
 * Responds with 403 if a request is for a namespace in which the caller's role is too low.
 *
 * Security doesn't depend on finding that namespace. The caller's scope is narrowed to the required
 * role as well, so a resource that appears after this check gets a 404.
 */
import {
  acceptRiskRole,
  chooseHigherRole,
  databaseOperationRoles,
  includesRole,
  splitIdentifier,
  type TeamRole,
} from '@windlass/base';
import { isDeletion, type OperationType, operationRules } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import { getReplayRole, isDeleted, RequestStatus } from '@windlass/deployment-model';
import type { DeploymentStores } from '@windlass/deployment-store';
import type { Scope } from '@windlass/postgres';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { toReadScope } from '../../common/http/caller.ts';
import { findNamespace } from '../../locks/access.ts';
import { checkTeamRole, getRouteRole, narrowTeams } from './team-roles.ts';

type Deps = Pick<DeploymentStores, 'requests' | 'deadLetters'> & {
  readonly databases: DatabaseStore;
  readonly defaultNamespace: string;
};

/** The fields that matter here. A route's schema has validated them, and rejects those of others. */
type Fields = {
  Params: { id?: string; namespace?: string };
  Querystring: { acceptRisk?: string };
  Body?: {
    namespace?: string;
    identifier?: string;
    name?: string;
    key?: string;
    type?: OperationType;
    restore?: { database?: string };
  } | null;
};
type Request = FastifyRequest<Fields>;

type Requirement = { readonly role: TeamRole; readonly reason?: string };

export function authorizeMembers(server: FastifyInstance, deps: Deps): void {
  server.addHook<Fields>('preHandler', async (request) => {
    // Reads, admins and those who own all their namespaces need no query.
    const { role, teams } = request.caller;
    const isUnrestricted = role === 'admin' || getRouteRole(request) === 'reader';
    if (isUnrestricted || [...teams.roles.values()].every((each) => each === 'owner')) return;
    await authorize(deps, request);
  });
}

async function authorize(deps: Deps, request: Request): Promise<void> {
  const { caller } = request;
  const scope = toReadScope(caller);
  const further = await findRequirement(deps, scope, request);
  const needed = chooseHigherRole(getRouteRole(request), further?.role ?? 'reader');
  if ([...caller.teams.roles.values()].every((role) => includesRole(role, needed))) return;
  request.caller = { ...caller, teams: narrowTeams(caller.teams, needed) };
  const namespace = await findTargetNamespace(deps, scope, request);
  if (namespace === undefined) return;
  const denial = checkTeamRole(caller, namespace, needed, further?.reason);
  if (denial !== null) throw denial;
}

/** What the request needs besides the role of its route. */
async function findRequirement(
  { databases, deadLetters }: Deps,
  scope: Scope,
  { routeOptions, params: { id = '' }, query, body }: Request,
): Promise<Requirement | null> {
  switch (routeOptions.schema?.operationId ?? '') {
    case 'startDatabaseOperation':
      return body?.type === undefined ? null : { role: databaseOperationRoles[body.type] };
    case 'retryOperation': {
      const operation = await databases.getOperation(scope, id);
      return operation === null ? null : { role: databaseOperationRoles[operation.type] };
    }
    case 'cancelOperation': {
      const reason = 'The database would be deleted without this backup.';
      return (await holdsDeletion(databases, scope, id)) ? { role: 'owner', reason } : null;
    }
    case 'replayDeadLetter': {
      const letter = await deadLetters.getDeadLetter(scope, id);
      return letter === null ? null : { role: getReplayRole(letter.operation) };
    }
    default:
      return query.acceptRisk === undefined ? null : { role: acceptRiskRole };
  }
}

/** Whether a deletion waits for this operation, and would start if it were cancelled. */
async function holdsDeletion(databases: DatabaseStore, scope: Scope, id: string): Promise<boolean> {
  const operation = await databases.getOperation(scope, id);
  if (operation === null || operation.isSettled) return false;
  if (!operationRules[operation.type].queue.holdsDeletion) return false;
  const database = await databases.getDatabase(scope, operation.databaseId);
  if (database === null) return false;
  const { unsettled } = await databases.readQueue(database);
  return unsettled.some(isDeletion);
}

/** The namespace that the request names, or that of its resource, or the default for a new one. */
async function findTargetNamespace(
  deps: Deps,
  scope: Scope,
  request: Request,
): Promise<string | undefined> {
  const { caller, method, params, routeOptions } = request;
  // A patch can repeat its namespace, but only its path counts. A DELETE's body isn't validated.
  const readsBody = method !== 'PATCH' && routeOptions.schema?.body !== undefined;
  const body = readsBody ? request.body : null;
  if (body?.key !== undefined)
    return findNamespace(body.key, [...caller.teams.roles.keys()]) ?? undefined;
  const nameToCreate = method === 'PUT' ? params.id : (body?.identifier ?? body?.name);
  const named = params.namespace ?? body?.namespace;
  if (named !== undefined) return named;
  const existing = await findResource(deps, scope, request);
  if (existing !== null || nameToCreate === undefined) return existing?.namespace;
  // A copy is created next to its source, which `findRestore` checks.
  const fallback = body?.restore?.database === undefined ? deps.defaultNamespace : undefined;
  return splitIdentifier(nameToCreate).namespace ?? fallback;
}

/** The resource in the path, as the caller's GET would find it. */
async function findResource(
  { requests, deadLetters, databases }: Deps,
  scope: Scope,
  { method, routeOptions: { url = '' }, params: { id } }: Request,
): Promise<{ readonly namespace: string } | null> {
  if (id === undefined) return null;
  if (url.includes('/requests/:id')) return requests.getRequest(scope, id);
  if (url.includes('/dead-letters/:id')) return deadLetters.getDeadLetter(scope, id);
  if (url.includes('/databases/:id')) return databases.getDatabase(scope, id);
  if (url.includes('/operations/:id')) {
    const operation = await databases.getOperation(scope, id);
    return operation === null ? null : databases.getDatabase(scope, operation.databaseId);
  }
  const page = await requests.listRequests(scope, { identifier: id }, { limit: 1, after: null });
  const [newest] = page.items;
  if (newest === undefined) return null;
  const isNameFree = isDeleted(newest) && newest.status === RequestStatus.Success;
  return method === 'PUT' && isNameFree ? null : newest;
}
