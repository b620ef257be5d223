/** Accepts operations. All changes of a database that need the cluster go through here. */
import type { OperationInput } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { currentTraceparent } from '@windlass/telemetry';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { toActor, toScope } from '../http/caller.ts';
import { parseIfMatch } from '../http/entity-tag.ts';
import { parseIdempotencyKey } from '../http/idempotency-key.ts';
import { payloadHash } from '../http/payload-hash.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { sendAccepted } from './routes/respond.ts';
import type { OperationWaitQuery } from './schemas/parameters.ts';

export function acceptance(
  deps: DatabaseDeps,
  request: FastifyRequest,
  action: string,
  body: unknown,
) {
  return {
    scope: toScope(request.caller),
    actor: toActor(request.caller),
    key: parseIdempotencyKey(request.headers),
    payloadHash: payloadHash(action, body),
    quota: deps.quota,
    deadlineMs: deps.operationDeadlineMs,
    traceparent: currentTraceparent(),
  };
}

/** Accepts an operation on a database and sends the response. */
export async function acceptOperation(
  deps: DatabaseDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  {
    target,
    body,
    query,
    plan,
  }: {
    readonly target: string;
    readonly query: OperationWaitQuery;
    readonly body: unknown;
    readonly plan: OperationInput['plan'];
  },
): Promise<FastifyReply> {
  const outcome = await deps.databases.acceptOperation({
    ...acceptance(deps, request, `OPERATION ${target}`, body),
    target,
    ifVersion: parseIfVersion(request),
    openOperationsMax: deps.openOperationsMax,
    plan,
  });
  return sendAccepted(deps, request, reply, { outcome, name: target, query });
}

export function parseIfVersion(request: FastifyRequest): number | null {
  const desired = parseIfMatch(request.headers['if-match']);
  if (desired.kind === 'any') return null;
  const [version, ...others] = desired.kind === 'versions' ? desired.versions : [];
  if (version !== undefined && others.length === 0) return version;
  throw new WindlassError('validation-failed', 'If-Match must be a single ETag.', {
    fields: [{ field: 'header.if-match', message: 'must be * or one quoted tag such as "7"' }],
  });
}
