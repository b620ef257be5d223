/** Reads deployments and their revisions from PostgreSQL. */
import { objectName, ShownHealth } from '@windlass/deployment-model';
import { Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { toScope } from '../../common/http/caller.ts';
import { matchesNone } from '../../common/http/entity-tag.ts';
import {
  healthFilterSchema,
  listQuery,
  readPage,
  searchFilterSchema,
  shortNameFilterSchema,
  teamFilterSchema,
  userFilterSchema,
} from '../../common/http/page.ts';
import { namespaceSchema, readHeaders } from '../../common/http/schemas/parameters.ts';
import {
  emptyResponse,
  jsonResponse,
  problemResponses,
  tagHeader,
} from '../../common/http/schemas/responses.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { requireDeployment, requireRequest } from '../find.ts';
import { getDeploymentEtag, presentDeployment, presentRevision } from '../schemas/deployment.ts';
import { deploymentParams } from '../schemas/parameters.ts';
import { addDatabases } from '../used-databases.ts';

const listQuerySchema = listQuery({
  shortName: Type.Optional(shortNameFilterSchema),
  namespace: Type.Optional(namespaceSchema),
  health: Type.Optional(healthFilterSchema(Object.values(ShownHealth))),
  search: Type.Optional(searchFilterSchema),
  team: Type.Optional(teamFilterSchema),
  user: Type.Optional(userFilterSchema),
  includeDatabases: Type.Optional(Type.Boolean({ description: 'Adds `databases` to each item.' })),
  includePending: Type.Optional(
    Type.Boolean({
      description:
        'Also lists deployments that are not in the cluster yet, with `revision` 0. They are Progressing, or Degraded if their first change or release has failed.',
    }),
  ),
});

export function readDeploymentRoutes(server: ApiServer, deps: DeploymentDeps): void {
  const { requests } = deps;
  server.get('/api/v1/deployments', {
    config: {
      role: 'reader',
      target: { kind: 'none', namespace: 'query.namespace' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'listDeployments',
      summary: 'List deployments',
      description:
        'Your deployments and those of your teams, with their state in the cluster. Admins get the deployments of all users.',
      querystring: listQuerySchema,
      response: {
        200: jsonResponse('A page of deployments.', 'DeploymentList'),
        ...problemResponses('invalid-cursor', 'cursor-filter-mismatch', 'forbidden'),
      },
    },
    handler: async (request) => {
      const page = await readPage(
        request,
        'deployments',
        requests.listDeployments,
        presentDeployment,
      );
      if (!request.query.includeDatabases) return page;
      return { ...page, items: await addDatabases(deps, toScope(request.caller), page.items) };
    },
  });

  server.get('/api/v1/deployments/:id', {
    config: {
      action: 'deployment.read',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'getDeployment',
      summary: 'Get a deployment',
      description:
        'The state in the cluster. A deployment exists here after its first revision was applied.',
      params: deploymentParams,
      headers: readHeaders,
      response: {
        200: jsonResponse('The deployment.', 'Deployment', tagHeader),
        304: emptyResponse('Not changed since the version in If-None-Match.'),
        ...problemResponses('not-found'),
      },
    },
    handler: async (request, reply) => {
      const scope = toScope(request.caller);
      const deployment = await requireDeployment(requests, scope, request.target.name);
      const owner = await requests.getRequest(scope, deployment.requestId);
      const tag = getDeploymentEtag(owner?.version ?? 0, deployment);
      reply.header('etag', tag);
      if (matchesNone(request.headers['if-none-match'], tag)) return reply.code(304).send();
      const body = presentDeployment(deployment, request.caller.teams);
      if (owner?.spec.service === undefined) return reply.send(body);
      const { identifier, namespace } = deployment;
      const name = objectName({ identifier, adopted: await requests.getAdopted(identifier) });
      return reply.send({ ...body, serviceHost: `${name}.${namespace}.svc` });
    },
  });

  server.get('/api/v1/deployments/:id/history', {
    config: {
      action: 'deployment.history',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'listDeploymentRevisions',
      summary: 'List the revisions of a deployment',
      description: 'Newest first. You can roll back to these revisions.',
      params: deploymentParams,
      querystring: listQuery({}),
      response: {
        200: jsonResponse('A page of revisions.', 'RevisionList'),
        ...problemResponses('not-found', 'invalid-cursor', 'cursor-filter-mismatch'),
      },
    },
    handler: async (request) => {
      const identifier = request.target.name;
      await requireRequest(requests, toScope(request.caller), { identifier });
      return readPage(
        request,
        `history ${identifier}`,
        (scope, _filters, page) => requests.listRevisions(scope, identifier, page),
        presentRevision,
      );
    },
  });
}
