/** Sends the response for a request: status, headers, and the result of the wait. */
import { RequestStatus } from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { toActor } from '../../http/caller.ts';
import { entityTag } from '../../http/entity-tag.ts';
import { parseIdempotencyKey } from '../../http/idempotency-key.ts';
import { toRelativeUrl } from '../../http/relative-url.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import type { DryRun } from '../schemas/dry-run.ts';
import type { WaitQuery } from '../schemas/parameters.ts';
import { presentRequest, type Waited } from '../schemas/request.ts';
import { waitForRollout } from '../wait-for-rollout.ts';

export const requestsPath = '/api/v1/deployments/requests';

/** Most requests are done within a second. */
const retryAfterSeconds = '1';

/**
 * Runs `produce`, waits if the query asks for it, and sends the request. The place for waiting is
 * reserved first, so that nothing is queued if the call is refused.
 *
 * @param produce saves or reads the request. Its status is 202 if something was queued, 200 if not
 */
export async function respondWithRequest(
  deps: DeploymentDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  query: WaitQuery,
  produce: () => Promise<{ readonly status: 200 | 202; readonly record: RequestRecord }>,
): Promise<FastifyReply> {
  const { wait: waitFor, timeoutSeconds = 0 } = query;
  if (waitFor === undefined) {
    const { status, record } = await produce();
    return sendRequest(reply, status, record);
  }
  const slot = deps.waits.reserve(request.caller.userId);
  try {
    const { status, record } = await produce();
    const isOwn = status === 202 || query.revision !== undefined;
    // A retry returns the newest revision, which may be somebody else's.
    const call = { actor: toActor(request.caller), key: parseIdempotencyKey(request.headers) };
    const retried = isOwn ? null : await deps.requests.findRevisionByKey(record, call);
    const revision = query.revision ?? retried ?? record.revision;
    const wait = {
      caller: request.caller,
      record,
      revision,
      isOwn,
      waitFor,
      timeoutSeconds,
      signal: request.signal,
    };
    const finished = await waitForRollout(deps.requests, slot, wait);
    return await sendRequest(reply, status, finished.record, finished.waited);
  } finally {
    slot.release();
  }
}

export function sendRequest(
  reply: FastifyReply,
  status: 200 | 202,
  record: RequestRecord,
  waited: Waited | null = null,
): FastifyReply {
  reply
    .code(status)
    .header('location', toRelativeUrl(reply.request, `${requestsPath}/${record.id}`))
    .header('etag', entityTag(record.version))
    .header('x-request-id', record.requestId);
  if (record.status === RequestStatus.Created) reply.header('retry-after', retryAfterSeconds);
  if (status === 200) asPlainJson(reply);
  const presented = presentRequest(record, reply.request.caller.teams);
  return reply.send(waited === null ? presented : { ...presented, waited });
}

export function sendDryRun(reply: FastifyReply, dryRun: DryRun): FastifyReply {
  return asPlainJson(reply.code(200)).send(dryRun);
}

/**
 * A 200 can be a request or a dry run. A compiled serializer would have to find out which one it
 * is, so this uses plain JSON.
 */
function asPlainJson(reply: FastifyReply): FastifyReply {
  return reply.type('application/json; charset=utf-8').serializer(JSON.stringify);
}
