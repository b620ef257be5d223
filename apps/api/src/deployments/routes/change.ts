/** Changes a deployment with a merge patch, or deletes it. */
import { fail, ok } from '@windlass/base';
import { Operation } from '@windlass/deployment-model';
import type { FastifyRequest } from 'fastify';
import type { ApiServer } from '../../http/api-server.ts';
import { changeHeaders } from '../../http/schemas/parameters.ts';
import { applyPatch } from '../apply-patch.ts';
import { type Change, carryOutChange } from '../change.ts';
import { fillVariables } from '../database-variables.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { changeQuery, deploymentParams, requestParams } from '../schemas/parameters.ts';
import { patchBodyReference } from '../schemas/request.ts';
import { changeResponses } from '../schemas/responses.ts';
import { mergedSpecSchema } from '../schemas/spec.ts';
import { requestsPath } from './respond.ts';

export const changeDeploymentRoutes = [
  patchRequestRoute,
  deleteRequestRoute,
  deleteDeploymentRoute,
];

const patchMediaType = /^application\/merge-patch\+json\b/i;

function patchRequestRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'PATCH',
    url: `${requestsPath}/:id`,
    config: { action: 'request.update' },
    schema: {
      operationId: 'updateDeploymentRequest',
      summary: 'Change a deployment',
      description:
        'Adds a revision to the request (type UPDATE, status CREATED). The body is a JSON merge patch (RFC 7396), as application/json or application/merge-patch+json.',
      tags: ['requests'],
      consumes: ['application/json', 'application/merge-patch+json'],
      params: requestParams,
      querystring: changeQuery,
      headers: changeHeaders,
      body: patchBodyReference,
      response: changeResponses,
    },
    onRequest: readMergePatchAsJson,
    handler: async (request, reply) => {
      const { body } = request;
      const { filled, checkNamespace } = await fillVariables(deps, request.caller, body);
      const validateSpec = request.compileValidationSchema(mergedSpecSchema, 'body');
      return carryOutChange(deps, request, reply, request.query, {
        target: { request: request.params.id },
        operation: Operation.Update,
        body,
        rollbackTo: null,
        secretsIn: () => filled,
        plan: (current, _rollbackSpec, admit) => {
          const rejection = checkNamespace(current.namespace);
          return rejection === null
            ? applyPatch(current, filled, validateSpec, admit)
            : fail(rejection);
        },
      });
    },
  });
}

/** A merge patch is JSON, so the server's strict JSON parser can read it. */
function readMergePatchAsJson(
  request: FastifyRequest,
  _reply: unknown,
  done: (error?: Error) => void,
): void {
  const mediaType = request.headers['content-type'];
  if (mediaType !== undefined && patchMediaType.test(mediaType)) {
    request.headers['content-type'] = 'application/json';
  }
  done();
}

function deleteRequestRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'DELETE',
    url: `${requestsPath}/:id`,
    config: { action: 'request.delete' },
    schema: {
      operationId: 'deleteDeploymentRequest',
      summary: 'Delete a deployment by its request',
      description:
        'Adds a revision of type DELETE to the request. A retry returns the same request (200). The request succeeds when the deployment is gone from the cluster. Then the identifier is free again.',
      tags: ['requests'],
      params: requestParams,
      querystring: changeQuery,
      headers: changeHeaders,
      response: changeResponses,
    },
    handler: (request, reply) =>
      carryOutChange(deps, request, reply, request.query, {
        target: { request: request.params.id },
        ...deletion,
      }),
  });
}

function deleteDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'DELETE',
    url: '/api/v1/deployments/:id',
    config: { action: 'deployment.delete' },
    schema: {
      operationId: 'deleteDeployment',
      summary: 'Delete a deployment by its name',
      tags: ['operations'],
      params: deploymentParams,
      querystring: changeQuery,
      headers: changeHeaders,
      response: changeResponses,
    },
    handler: (request, reply) =>
      carryOutChange(deps, request, reply, request.query, {
        target: { identifier: request.params.id },
        ...deletion,
      }),
  });
}

const deletion: Omit<Change, 'target'> = {
  operation: Operation.Delete,
  body: null,
  rollbackTo: null,
  plan: ({ spec }) => ok({ spec, patch: {} }),
};
