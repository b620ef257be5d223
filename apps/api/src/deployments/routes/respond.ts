/** Converts the result of a use case into a response: status, headers and body. */
import { RequestStatus } from '@windlass/deployment-model';
import type { FastifyReply } from 'fastify';
import { entityTag } from '../../common/http/entity-tag.ts';
import { toRelativeUrl } from '../../common/http/relative-url.ts';
import type { ChangeResult } from '../complete.ts';
import { presentRequest } from '../schemas/request.ts';

export const requestsPath = '/api/v1/deployments/requests';

/** Most requests are done within a second. */
const retryAfterSeconds = '1';

export function sendResult(reply: FastifyReply, result: ChangeResult): FastifyReply {
  if (!('record' in result)) return asPlainJson(reply).send(result);
  const { record, isAccepted, ...details } = result;
  reply
    .header('location', toRelativeUrl(reply.request, `${requestsPath}/${record.id}`))
    .header('etag', entityTag(record.version))
    .header('x-request-id', record.idempotencyKey);
  if (record.status === RequestStatus.Created) reply.header('retry-after', retryAfterSeconds);
  const body = { ...presentRequest(record, reply.request.caller.teams), ...details };
  return (isAccepted ? reply.code(202) : asPlainJson(reply)).send(body);
}

/**
 * A 200 can be a request or a dry run. A compiled serializer would have to find out which one it
 * is, so this uses plain JSON.
 */
function asPlainJson(reply: FastifyReply): FastifyReply {
  return reply.type('application/json; charset=utf-8').serializer(JSON.stringify);
}
