/** POST /api/v1/databases/:id/adopt and /unadopt */
import { clusterRateLimit } from '../../common/cluster/connection.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { changeHeaders, createHeaders, emptyBody } from '../../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { keepNamespace } from '../../common/http/target.ts';
import { neverAdopt } from '../../previews/rules.ts';
import { adoptDatabase } from '../adopt.ts';
import { unadoptDatabase } from '../change.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { adoptDatabaseReference } from '../schemas/adoption.ts';
import { databaseParams, operationWaitQuery } from '../schemas/parameters.ts';
import { adoptedSpecSchema, putParams, putQuery } from '../schemas/put.ts';
import { databasesPath, sendOperation } from './respond.ts';

const problems = [
  'malformed-body',
  'forbidden',
  'not-found',
  'conflict',
  'policy-violation',
  'idempotency-payload-mismatch',
] as const;
const retryOrDryRun = { anyOf: [{ $ref: 'AcceptedOperation#' }, { $ref: 'DatabaseDryRun#' }] };

export function databaseAdoptionRoutes(server: ApiServer, deps: DatabaseDeps): void {
  server.post(`${databasesPath}/:id/adopt`, {
    config: {
      action: 'database.adopt',
      role: 'owner',
      target: { kind: 'database', name: 'path.id', namespace: 'body.namespace', creates: true },
      previews: neverAdopt,
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'adoptDatabase',
      summary: 'Take over a running database',
      description:
        'Reads a resource of CloudNativePG or KubeDB as a spec, and manages it under this name. Only its labels and annotations change, so no pod restarts. Only admins can adopt in a namespace without a team, for another user, or what an installation of Windlass has created.',
      params: putParams,
      querystring: putQuery,
      headers: createHeaders,
      body: adoptDatabaseReference,
      response: {
        200: {
          description: 'A retry. With dryRun: what would happen; the change is the spec.',
          content: { 'application/json': { schema: retryOrDryRun } },
        },
        202: jsonResponse('Accepted.', 'AcceptedOperation'),
        ...problemResponses(...problems, 'identifier-taken', 'quota-exceeded'),
      },
    },
    handler: async (request, reply) => {
      const result = await adoptDatabase(deps, parseCommand(request, reply), {
        name: request.target.name,
        body: keepNamespace(request.params.id, request),
        validateSpec: request.compileValidationSchema(adoptedSpecSchema, 'body'),
      });
      return 'database' in result ? sendOperation(reply, result) : reply.send(result);
    },
  });

  server.post(`${databasesPath}/:id/unadopt`, {
    config: {
      action: 'database.unadopt',
      role: 'owner',
      target: { kind: 'database', name: 'path.id' },
      previews: neverAdopt,
    },
    schema: {
      operationId: 'unadoptDatabase',
      summary: 'Stop managing a database, and leave it running',
      description:
        'Removes the labels and annotations of Windlass, and frees the name. Only admins can do this for a database that Windlass has created, or in a namespace without a team.',
      params: databaseParams,
      querystring: operationWaitQuery,
      headers: changeHeaders,
      body: emptyBody,
      response: {
        200: jsonResponse('A retry: nothing new was started.', 'AcceptedOperation'),
        202: jsonResponse('Accepted.', 'AcceptedOperation'),
        ...problemResponses(...problems, 'queue-full', 'version-mismatch'),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      return sendOperation(reply, await unadoptDatabase(deps, command, request.target.name));
    },
  });
}
