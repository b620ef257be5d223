/** POST /api/v1/databases */

import type { ApiServer } from '../../http/api-server.ts';
import { parseCommand } from '../../http/parse-command.ts';
import { createHeaders } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import { createDatabase } from '../create.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { createDatabaseReference } from '../schemas/database.ts';
import { operationWaitQuery } from '../schemas/parameters.ts';
import { databasesPath, sendOperation } from './respond.ts';

export function createDatabaseRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'POST',
    url: databasesPath,
    config: { action: 'database.create' },
    schema: {
      operationId: 'createDatabase',
      summary: 'Create a database',
      description:
        'Accepts the request and responds immediately, even during an outage of the cluster. If the data of a deleted database with this name was kept, the database uses it.',
      tags: ['databases'],
      querystring: operationWaitQuery,
      headers: createHeaders,
      body: createDatabaseReference,
      response: {
        200: jsonResponse('A retry: nothing new was created.', 'AcceptedOperation'),
        202: jsonResponse('Accepted.', 'AcceptedOperation'),
        ...problemResponses(
          'malformed-body',
          'not-found',
          'identifier-taken',
          'conflict',
          'quota-exceeded',
          'idempotency-payload-mismatch',
          'policy-violation',
        ),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      return sendOperation(reply, await createDatabase(deps, command, request.body));
    },
  });
}
