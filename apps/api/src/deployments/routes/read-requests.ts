/** Reads requests: what users have submitted, and whether it was applied. */

import { RequestStatus, RequestType } from '@windlass/deployment-model';
import { Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { toScope } from '../../common/http/caller.ts';
import { entityTag, matchesNone } from '../../common/http/entity-tag.ts';
import {
  listQuery,
  readPage,
  shortNameFilterSchema,
  teamFilterSchema,
  userFilterSchema,
} from '../../common/http/page.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { namespaceSchema, readHeaders } from '../../common/http/schemas/parameters.ts';
import { oneOf } from '../../common/http/schemas/primitives.ts';
import {
  emptyResponse,
  jsonResponse,
  problemResponses,
} from '../../common/http/schemas/responses.ts';
import { qualifyInContext } from '../../common/use-cases/names.ts';
import { readRequest } from '../complete.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { requestParams, waitQuery } from '../schemas/parameters.ts';
import { identifierSchema, presentRequest } from '../schemas/request.ts';
import { requestHeaders } from '../schemas/responses.ts';
import { requestsPath, sendResult } from './respond.ts';

const listQuerySchema = listQuery({
  status: Type.Optional(oneOf('Only requests with this status.', Object.values(RequestStatus))),
  type: Type.Optional(oneOf('Only requests of this type.', Object.values(RequestType))),
  identifier: Type.Optional(identifierSchema),
  shortName: Type.Optional(shortNameFilterSchema),
  namespace: Type.Optional(namespaceSchema),
  team: Type.Optional(teamFilterSchema),
  user: Type.Optional(userFilterSchema),
});

export function readRequestRoutes(server: ApiServer, deps: DeploymentDeps): void {
  const { requests } = deps;
  server.get(requestsPath, {
    config: {
      role: 'reader',
      target: { kind: 'none', namespace: 'query.namespace' },
      previews: 'allowed',
    },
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
    handler: ({ caller, query }) => {
      const { identifier, namespace } = query;
      const named = identifier !== undefined && {
        identifier: qualifyInContext(toScope(caller), identifier, namespace),
      };
      const request = { caller, query: { ...query, ...named } };
      return readPage(request, 'requests', requests.listRequests, presentRequest);
    },
  });

  server.get(`${requestsPath}/:id`, {
    config: {
      action: 'request.read',
      role: 'reader',
      target: { kind: 'request', name: 'path.id' },
      previews: 'allowed',
    },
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
      const { target, query, headers } = request;
      const command = parseCommand(request, reply);
      const result = await readRequest(deps, command, target.name, query.revision);
      const tag = entityTag(result.record.version);
      if (command.wait === null && matchesNone(headers['if-none-match'], tag)) {
        return reply.code(304).header('etag', tag).send();
      }
      return sendResult(reply, result);
    },
  });
}
