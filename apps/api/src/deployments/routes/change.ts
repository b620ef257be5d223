/** Changes a deployment with a merge patch, or deletes it. */

import { previewDeletionRole } from '@windlass/team-model';
import type { FastifyRequest } from 'fastify';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { changeHeaders } from '../../common/http/schemas/parameters.ts';
import type { FurtherRole } from '../../tenancy/authorization/declaration.ts';
import { changeDeployment } from '../change.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import {
  changeQuery,
  deleteQuery,
  deploymentParams,
  requestParams,
} from '../schemas/parameters.ts';
import { patchBodyReference } from '../schemas/request.ts';
import { changeResponses } from '../schemas/responses.ts';
import { mergedSpecSchema } from '../schemas/spec.ts';
import { requestsPath, sendResult } from './respond.ts';

const patchMediaType = /^application\/merge-patch\+json\b/i;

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

function needsOwnerToDeleteData(request: {
  readonly query: { readonly data?: string };
}): FurtherRole | null {
  return request.query.data === 'delete' ? { role: 'owner' } : null;
}

/** It also applies to each deployment that the dry run of a file assumes to be deleted. */
export const deleteDeploymentRoute = {
  action: 'deployment.delete',
  role: 'owner',
  roleInOpenPreview: previewDeletionRole,
  furtherRole: needsOwnerToDeleteData,
  target: { kind: 'deployment', name: 'path.id' },
  previews: 'allowed',
} as const;

export function changeDeploymentRoutes(server: ApiServer, deps: DeploymentDeps): void {
  server.patch(`${requestsPath}/:id`, {
    config: {
      action: 'request.update',
      role: 'deployer',
      target: { kind: 'request', name: 'path.id' },
      previews: 'while-open',
    },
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
      const command = parseCommand(request, reply);
      const target = { request: request.target.name };
      const validateSpec = request.compileValidationSchema(mergedSpecSchema, 'body');
      const change = { operation: 'UPDATE', body: request.body, validateSpec } as const;
      return sendResult(reply, await changeDeployment(deps, command, target, change));
    },
  });

  server.delete(`${requestsPath}/:id`, {
    config: {
      action: 'request.delete',
      role: 'owner',
      roleInOpenPreview: previewDeletionRole,
      furtherRole: needsOwnerToDeleteData,
      target: { kind: 'request', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'deleteDeploymentRequest',
      summary: 'Delete a deployment by its request',
      description:
        'Adds a revision of type DELETE to the request. A retry returns the same request (200). The request succeeds when the deployment is gone from the cluster. Then the identifier is free again.',
      tags: ['requests'],
      params: requestParams,
      querystring: deleteQuery,
      headers: changeHeaders,
      response: changeResponses,
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const target = { request: request.target.name };
      const change = { operation: 'DELETE', body: request.query.data ?? 'keep' } as const;
      return sendResult(reply, await changeDeployment(deps, command, target, change));
    },
  });

  server.delete('/api/v1/deployments/:id', {
    config: deleteDeploymentRoute,
    schema: {
      operationId: 'deleteDeployment',
      summary: 'Delete a deployment by its name',
      tags: ['operations'],
      params: deploymentParams,
      querystring: deleteQuery,
      headers: changeHeaders,
      response: changeResponses,
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const target = { identifier: request.target.name };
      const change = { operation: 'DELETE', body: request.query.data ?? 'keep' } as const;
      return sendResult(reply, await changeDeployment(deps, command, target, change));
    },
  });
}
