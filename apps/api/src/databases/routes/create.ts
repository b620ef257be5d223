/** POST /api/v1/databases, PUT /api/v1/databases/:id */

import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { createHeaders, putHeaders } from '../../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses, tagHeader } from '../../common/http/schemas/responses.ts';
import { keepNamespace } from '../../common/http/target.ts';
import { whileOpenWithoutBackups } from '../../previews/rules.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { createDatabase, putDatabase } from '../put.ts';
import { createDatabaseReference } from '../schemas/database.ts';
import { operationWaitQuery } from '../schemas/parameters.ts';
import { putDatabaseReference, putParams, putQuery } from '../schemas/put.ts';
import { databasesPath, sendOperation, sendPut } from './respond.ts';

const unchangedOrDryRun = {
  description: 'No difference, or a retry. With dryRun: what would happen.',
  headers: tagHeader,
  content: {
    'application/json': {
      schema: { anyOf: [{ $ref: 'DatabaseWithOperations#' }, { $ref: 'DatabaseDryRun#' }] },
    },
  },
};

/** It also applies to each database of a file. */
export const putDatabaseRoute = {
  action: 'database.put',
  role: 'deployer',
  target: {
    kind: 'database',
    name: 'path.id',
    namespace: 'body.namespace',
    creates: true,
    copyOf: 'body.restore.database',
  },
  previews: whileOpenWithoutBackups,
} as const;

export function createDatabaseRoutes(server: ApiServer, deps: DatabaseDeps): void {
  server.post(databasesPath, {
    config: {
      action: 'database.create',
      role: 'deployer',
      target: {
        kind: 'database',
        name: 'body.name',
        namespace: 'body.namespace',
        creates: true,
        copyOf: 'body.restore.database',
      },
      previews: whileOpenWithoutBackups,
    },
    schema: {
      operationId: 'createDatabase',
      summary: 'Create a database',
      description:
        'Accepts the request and responds immediately, even during an outage of the cluster. If the data of a deleted database with this name was kept, the database uses it.',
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
      const body = { ...keepNamespace(request.body.name, request), name: request.target.name };
      return sendOperation(reply, await createDatabase(deps, command, body));
    },
  });

  server.put(`${databasesPath}/:id`, {
    config: putDatabaseRoute,
    schema: {
      operationId: 'putDatabase',
      summary: 'Create or update a database',
      description:
        'Creates the database if it does not exist. Otherwise, the differences become operations, which are accepted together or not at all. Without a difference, nothing is changed. A restored copy must be in the namespace of its source.',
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
      const body = keepNamespace(request.params.id, request);
      const result = await putDatabase(deps, command, { ...body, name: request.target.name });
      return 'database' in result ? sendPut(reply, result) : reply.send(result);
    },
  });
}
