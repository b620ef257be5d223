/** PATCH and DELETE /api/v1/databases/:id */
import { WindlassError } from '@windlass/errors';
import { Type } from 'typebox';
import type { ApiServer } from '../../http/api-server.ts';
import { toActor, toScope } from '../../http/caller.ts';
import { changeHeaders, noQuery } from '../../http/schemas/parameters.ts';
import { oneOf } from '../../http/schemas/primitives.ts';
import { jsonResponse, problemResponses, tagHeader } from '../../http/schemas/responses.ts';
import { versionMismatch } from '../../use-cases/errors.ts';
import { acceptOperation, parseIfVersion } from '../change.ts';
import { plannedDeletion } from '../check-operation.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { noDatabase } from '../errors.ts';
import { changeDatabaseReference, databaseTag, presentDatabase } from '../schemas/database.ts';
import { databaseParams, operationWaitQuery } from '../schemas/parameters.ts';
import { databasesPath } from './respond.ts';

export const changeDatabaseRoutes = [patchDatabaseRoute, deleteDatabaseRoute];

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

function patchDatabaseRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'PATCH',
    url: `${databasesPath}/:id`,
    config: { action: 'database.change' },
    schema: {
      operationId: 'changeDatabase',
      summary: 'Change the deletion protection or the drift policy',
      description: 'The drift policy says what happens to direct edits of the resource.',
      tags: ['databases'],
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
      const { caller, body, params } = request;
      const outcome = await deps.databases.changeSettings({
        target: params.id,
        scope: toScope(caller),
        actor: toActor(caller),
        ifVersion: parseIfVersion(request),
        deletionProtection: body.deletionProtection ?? null,
        driftPolicy: body.driftPolicy ?? null,
      });
      if (outcome.kind === 'not-found') throw noDatabase(params.id);
      if (outcome.kind === 'version-mismatch') throw versionMismatch(outcome.version);
      if (outcome.kind === 'deleting') {
        const detail = `The database is being deleted. To keep it, run \`windlass db cancel ${outcome.operation}\` first.`;
        throw new WindlassError('conflict', detail);
      }
      const { database } = outcome;
      return reply
        .header('etag', databaseTag(database))
        .send(presentDatabase(database, caller.teams));
    },
  });
}

function deleteDatabaseRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'DELETE',
    url: `${databasesPath}/:id`,
    config: { action: 'database.delete' },
    schema: {
      operationId: 'deleteDatabase',
      summary: 'Delete a database',
      description:
        'Its data is kept, unless you add `data=delete`. To remove the data later, delete the database again with `data=delete`.',
      tags: ['databases'],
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
    handler: (request, reply) => {
      const { params, query } = request;
      const removesData = query.data === 'delete';
      return acceptOperation(deps, request, reply, {
        target: params.id,
        query,
        body: { delete: removesData },
        plan: plannedDeletion(removesData),
      });
    },
  });
}
