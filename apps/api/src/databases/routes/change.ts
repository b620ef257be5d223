/** PATCH and DELETE /api/v1/databases/:id */

import { Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { changeHeaders, noQuery } from '../../common/http/schemas/parameters.ts';
import { oneOf } from '../../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses, tagHeader } from '../../common/http/schemas/responses.ts';
import { changeSettings, deleteDatabase } from '../change.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { changeDatabaseReference, getDatabaseEtag, presentDatabase } from '../schemas/database.ts';
import { databaseParams, operationWaitQuery } from '../schemas/parameters.ts';
import { databasesPath, sendOperation } from './respond.ts';

const deletionQuery = Type.Object(
  {
    ...operationWaitQuery.properties,
    data: Type.Optional(
      oneOf(
        'keep (default): keeps the volumes, the credentials and the name. delete: removes them permanently.',
        ['keep', 'delete'],
      ),
    ),
  },
  { additionalProperties: false },
);

export function changeDatabaseRoutes(server: ApiServer, deps: DatabaseDeps): void {
  server.patch(`${databasesPath}/:id`, {
    config: {
      action: 'database.change',
      role: 'deployer',
      target: { kind: 'database', name: 'path.id' },
      previews: 'while-open',
    },
    schema: {
      operationId: 'changeDatabase',
      summary: 'Change the deletion protection, the drift policy or the interval of restore tests',
      description: 'The drift policy decides what happens to direct edits of the resource.',
      params: databaseParams,
      querystring: noQuery,
      headers: changeHeaders,
      body: changeDatabaseReference,
      response: {
        200: jsonResponse('The database.', 'Database', tagHeader),
        ...problemResponses('malformed-body', 'not-found', 'version-mismatch', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const database = await changeSettings(deps, command, request.target.name, request.body);
      return reply
        .header('etag', getDatabaseEtag(database))
        .send(presentDatabase(database, request.caller.teams));
    },
  });

  server.delete(`${databasesPath}/:id`, {
    config: {
      action: 'database.delete',
      role: 'owner',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'deleteDatabase',
      summary: 'Delete a database',
      description:
        'Its data is kept, unless you add `data=delete`. To remove the data later, delete the database again with `data=delete`.',
      params: databaseParams,
      querystring: deletionQuery,
      headers: changeHeaders,
      response: {
        200: jsonResponse('A retry: nothing new was started.', 'AcceptedOperation'),
        202: jsonResponse('Accepted.', 'AcceptedOperation'),
        ...problemResponses(
          'not-found',
          'conflict',
          'queue-full',
          'version-mismatch',
          'idempotency-payload-mismatch',
        ),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const removesData = request.query.data === 'delete';
      const result = await deleteDatabase(deps, command, request.target.name, removesData);
      return sendOperation(reply, result);
    },
  });
}
