/** Sends the response for an accepted operation: status, headers, and the result of the wait. */
import type {
  AcceptedPut,
  CreateDatabaseOutcome,
  OperationOutcome,
} from '@windlass/database-store';
import { getErrorCode } from '@windlass/errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { toScope } from '../../http/caller.ts';
import { toRelativeUrl } from '../../http/relative-url.ts';
import type { WaitSlot, WaitSlots } from '../../use-cases/wait-slots.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { toRejectionError } from '../errors.ts';
import { databaseTag, presentDatabase } from '../schemas/database.ts';
import { presentOperation } from '../schemas/operation.ts';
import type { OperationWaitQuery } from '../schemas/parameters.ts';
import { nullIfUnavailable, waitForOperation, waitForOperations } from '../wait-for-operation.ts';

export const databasesPath = '/api/v1/databases';
export const operationsPath = '/api/v1/operations';

/** Operations take at least a few seconds. */
const retryAfterSeconds = '2';

/** @throws WindlassError if the outcome is a refusal */
export async function sendAccepted(
  deps: DatabaseDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  {
    outcome,
    name,
    query,
  }: {
    readonly outcome: CreateDatabaseOutcome | OperationOutcome;
    readonly name: string;
    readonly query: OperationWaitQuery;
  },
): Promise<FastifyReply> {
  if (!('operation' in outcome)) throw toRejectionError(outcome, name);
  const { kind } = outcome;
  if (kind === 'accepted') deps.onCommitted(outcome.database.name);
  const operation = await waitForOperation(deps.databases, request, outcome.operation, query, () =>
    tryReserve(deps.waits, request.caller.userId),
  );
  const scope = toScope(request.caller);
  const isOld = operation !== outcome.operation;
  const now = isOld
    ? await nullIfUnavailable(deps.databases.getDatabase(scope, operation.databaseId))
    : null;
  if (operation.endedAt === null) reply.header('retry-after', retryAfterSeconds);
  return reply
    .code(kind === 'accepted' ? 202 : 200)
    .header('location', toRelativeUrl(reply.request, `${operationsPath}/${operation.id}`))
    .send({
      database: presentDatabase(now ?? outcome.database, request.caller.teams),
      operation: presentOperation(operation),
    });
}

export async function sendPut(
  deps: DatabaseDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  { kind, database, earlier, added }: AcceptedPut,
  query: OperationWaitQuery,
): Promise<FastifyReply> {
  if (kind === 'accepted') deps.onCommitted(database.name);
  const before = [...earlier, ...added];
  const operations = await waitForOperations(deps.databases, request, before, query, () =>
    tryReserve(deps.waits, request.caller.userId),
  );
  const read = () =>
    nullIfUnavailable(deps.databases.getDatabase(toScope(request.caller), database.id));
  const current = (operations === before ? null : await read()) ?? database;
  if (operations.some(({ endedAt }) => endedAt === null)) {
    reply.header('retry-after', retryAfterSeconds);
  }
  return reply
    .code(kind === 'accepted' ? 202 : 200)
    .header('etag', databaseTag(current))
    .send({
      database: presentDatabase(current, request.caller.teams),
      operations: operations.map(presentOperation),
    });
}

/** Null if too many clients wait. The change is already accepted, so it can't be refused now. */
function tryReserve(waits: WaitSlots, userId: string): WaitSlot | null {
  try {
    return waits.reserve(userId);
  } catch (error) {
    if (getErrorCode(error) === 'rate-limited') return null;
    throw error;
  }
}
