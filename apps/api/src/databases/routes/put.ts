/** PUT /api/v1/databases/:id */

import type { ApiServer } from '../../http/api-server.ts';
import { parseCommand } from '../../http/parse-command.ts';
import { putHeaders } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses, tagHeader } from '../../http/schemas/responses.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { putDatabase } from '../put.ts';
import { putDatabaseReference, putParams, putQuery } from '../schemas/put.ts';
import { databasesPath, sendPut } from './respond.ts';

const unchangedOrDryRun = {
  description: 'No difference, or a retry. With dryRun: what would happen.',
  headers: tagHeader,
  content: {
    'application/json': {
      schema: { anyOf: [{ $ref: 'DatabaseWithOperations#' }, { $ref: 'DatabaseDryRun#' }] },
    },
  },
};

export function putDatabaseRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'PUT',
    url: `${databasesPath}/:id`,
    config: { action: 'database.put' },
    schema: {
      operationId: 'putDatabase',
      summary: 'Create or update a database',
      description:
        'Creates the database if it does not exist. Otherwise, the differences become operations, which are accepted together or not at all. Without a difference, nothing is changed.',
      tags: ['databases'],
      params: putParams,
      querystring: putQuery,
      headers: putHeaders,
      body: putDatabaseReference,
      response: {
        200: unchangedOrDryRun,
        202: jsonResponse('Accepted.', 'DatabaseWithOperations', tagHeader),
        ...problemResponses(
          'malformed-body',
          'not-found',
          'identifier-taken',
          'deletion-in-progress',
          'conflict',
          'queue-full',
          'quota-exceeded',
          'version-mismatch',
          'idempotency-payload-mismatch',
          'policy-violation',
        ),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const result = await putDatabase(deps, command, { ...request.body, name: request.params.id });
      return 'database' in result ? sendPut(reply, result) : reply.send(result);
    },
  });
}
