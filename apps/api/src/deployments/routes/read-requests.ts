/** Reads requests: what users have asked for, and whether it was carried out. */
import { RequestStatus, RequestType } from '@windlass/deployment-model';
import { Type } from 'typebox';
import type { ApiServer } from '../../http/api-server.ts';
import { toScope } from '../../http/caller.ts';
import { entityTag, matchesNone } from '../../http/entity-tag.ts';
import { listQuery, readPage, teamFilterSchema, userFilterSchema } from '../../http/page.ts';
import { namespaceSchema, readHeaders } from '../../http/schemas/parameters.ts';
import { oneOf } from '../../http/schemas/primitives.ts';
import { emptyResponse, jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { requireRequest } from '../find.ts';
import { requestParams, waitQuery } from '../schemas/parameters.ts';
import { identifierSchema, presentRequest } from '../schemas/request.ts';
import { requestHeaders } from '../schemas/responses.ts';
import { requestsPath, respondWithRequest, sendRequest } from './respond.ts';

export const readRequestRoutes = [listRequestsRoute, getRequestRoute];

const listQuerySchema = listQuery({
  status: Type.Optional(oneOf('Only requests with this status.', Object.values(RequestStatus))),
  type: Type.Optional(oneOf('Only requests of this type.', Object.values(RequestType))),
  identifier: Type.Optional(identifierSchema),
  namespace: Type.Optional(namespaceSchema),
  team: Type.Optional(teamFilterSchema),
  user: Type.Optional(userFilterSchema),
});

function listRequestsRoute(server: ApiServer, { requests }: DeploymentDeps): void {
  server.route({
    method: 'GET',
    url: requestsPath,
    schema: {
      operationId: 'listDeploymentRequests',
      summary: 'List requests',
      description:
        'Your requests and those of your teams, newest first. Admins get the requests of all users.',
      tags: ['requests'],
      querystring: listQuerySchema,
      response: {
        200: jsonResponse('A page of requests.', 'DeploymentRequestList'),
        ...problemResponses('invalid-cursor', 'cursor-filter-mismatch', 'forbidden'),
      },
    },
    handler: (request) => readPage(request, 'requests', requests.listRequests, presentRequest),
  });
}

function getRequestRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'GET',
    url: `${requestsPath}/:id`,
    config: { action: 'request.read' },
    schema: {
      operationId: 'getDeploymentRequest',
      summary: 'Get a request',
      tags: ['requests'],
      params: requestParams,
      querystring: waitQuery,
      headers: readHeaders,
      response: {
        200: jsonResponse('The request.', 'DeploymentRequest', requestHeaders),
        304: emptyResponse('Not changed since the version in If-None-Match.'),
        ...problemResponses('not-found'),
      },
    },
    handler: async (request, reply) => {
      const { caller, query } = request;
      const scope = toScope(caller);
      const read = () => requireRequest(deps.requests, scope, { request: request.params.id });
      if (query.wait !== undefined) {
        return respondWithRequest(deps, request, reply, query, async () => ({
          status: 200,
          record: await read(),
        }));
      }
      const record = await read();
      const tag = entityTag(record.version);
      if (matchesNone(request.headers['if-none-match'], tag)) {
        return reply.code(304).header('etag', tag).send();
      }
      return sendRequest(reply, 200, record);
    },
  });
}
