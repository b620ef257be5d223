/** Converts the result of a use case into a response: status, headers and body. */
import { required } from '@windlass/base';
import type { FastifyReply } from 'fastify';
import { toRelativeUrl } from '../../common/http/relative-url.ts';
import { type ChangeResult, isOpen } from '../complete.ts';
import { getDatabaseEtag, presentDatabase } from '../schemas/database.ts';
import { presentOperation } from '../schemas/operation.ts';

export const databasesPath = '/api/v1/databases';
export const operationsPath = '/api/v1/operations';

/** Operations take at least a few seconds. */
const retryAfterSeconds = '2';

export function sendOperation(reply: FastifyReply, result: ChangeResult): FastifyReply {
  const operation = required(result.operations[0], 'the accepted operation');
  return setStatus(reply, result)
    .header('location', toRelativeUrl(reply.request, `${operationsPath}/${operation.id}`))
    .send({
      database: presentDatabase(result.database, reply.request.caller.teams),
      operation: presentOperation(operation),
      warnings: result.warnings,
    });
}

export function sendPut(reply: FastifyReply, result: ChangeResult): FastifyReply {
  return setStatus(reply, result)
    .header('etag', getDatabaseEtag(result.database))
    .send({
      database: presentDatabase(result.database, reply.request.caller.teams),
      operations: result.operations.map(presentOperation),
      warnings: result.warnings,
    });
}

function setStatus(reply: FastifyReply, { isAccepted, operations }: ChangeResult): FastifyReply {
  if (operations.some(isOpen)) reply.header('retry-after', retryAfterSeconds);
  return reply.code(isAccepted ? 202 : 200);
}
