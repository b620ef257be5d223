/** POST /api/v1/databases/:id/verify */
import { clusterRateLimit } from '../../common/cluster/connection.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { createHeaders, emptyBody } from '../../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { databaseParams, operationWaitQuery } from '../schemas/parameters.ts';
import { verifyDatabase } from '../verify.ts';
import { databasesPath, sendOperation } from './respond.ts';

export function verifyDatabaseRoutes(server: ApiServer, deps: DatabaseDeps): void {
  server.post(`${databasesPath}/:id/verify`, {
    config: {
      action: 'database.verify',
      role: 'deployer',
      target: { kind: 'database', name: 'path.id' },
      previews: 'while-open',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'verifyDatabase',
      summary: 'Test that a database can be restored',
      description:
        'Restores its latest data into a temporary copy, and responds with the copy and its creation. That operation is only `done` if the restore is proven. Whatever the result, Windlass then deletes the copy.',
      params: databaseParams,
      querystring: operationWaitQuery,
      headers: createHeaders,
      body: emptyBody,
      response: {
        200: jsonResponse('A retry, or a test that was already running.', 'AcceptedOperation'),
        202: jsonResponse('Accepted.', 'AcceptedOperation'),
        ...problemResponses(
          'malformed-body',
          'not-found',
          'conflict',
          'deletion-in-progress',
          'quota-exceeded',
          'idempotency-payload-mismatch',
          'policy-violation',
        ),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      return sendOperation(reply, await verifyDatabase(deps, command, request.target.name));
    },
  });
}
