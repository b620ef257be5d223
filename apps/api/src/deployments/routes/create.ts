/** Creates a deployment. A PUT also updates one that exists. */

import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { createHeaders, putHeaders } from '../../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { keepNamespace } from '../../common/http/target.ts';
import { createDeployment } from '../create.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { putDeployment } from '../put.ts';
import { changeQuery, deploymentParams } from '../schemas/parameters.ts';
import { createBodyReference, putBodyReference } from '../schemas/request.ts';
import { acceptedHeaders, changeProblems, requestOrDryRun } from '../schemas/responses.ts';
import { requestsPath, sendResult } from './respond.ts';

/** It also applies to each deployment of a file. */
export const putDeploymentRoute = {
  action: 'deployment.put',
  role: 'deployer',
  target: { kind: 'deployment', name: 'path.id', namespace: 'body.namespace', creates: true },
  previews: 'while-open',
} as const;

export function createDeploymentRoutes(server: ApiServer, deps: DeploymentDeps): void {
  server.post(`${requestsPath}/create`, {
    config: {
      action: 'request.create',
      role: 'deployer',
      target: {
        kind: 'new-deployment',
        name: 'body.identifier',
        namespace: 'body.namespace',
        creates: true,
      },
      previews: 'while-open',
    },
    schema: {
      operationId: 'createDeploymentRequest',
      summary: 'Create a deployment',
      description:
        'Accepts the request and responds immediately. A worker then applies it. A retry with the same X-Request-ID and payload returns the same request (200), or 409 if the deployment was deleted since. With dryRun=server, nothing is changed.',
      tags: ['requests'],
      querystring: changeQuery,
      headers: createHeaders,
      body: createBodyReference,
      response: {
        200: requestOrDryRun('A retry: the existing request. With dryRun: what would happen.'),
        202: jsonResponse('Accepted.', 'DeploymentRequest', acceptedHeaders),
        ...problemResponses(
          'malformed-body',
          'not-found',
          'identifier-taken',
          'conflict',
          'quota-exceeded',
          'idempotency-payload-mismatch',
          'policy-violation',
          'body-too-large',
          'unsupported-media-type',
        ),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      return sendResult(reply, await createDeployment(deps, command, request.body));
    },
  });

  server.put('/api/v1/deployments/:id', {
    config: putDeploymentRoute,
    schema: {
      operationId: 'putDeployment',
      summary: 'Create or update a deployment',
      description:
        'Creates the deployment, or adds a revision if it differs from the body. Fields of the body are set, and fields that only the last spec has are removed. If nothing differs, nothing changes (200).',
      params: deploymentParams,
      querystring: changeQuery,
      headers: putHeaders,
      body: putBodyReference,
      response: {
        200: requestOrDryRun(
          'Nothing to change, or a retry: the existing request. With dryRun: what would happen.',
        ),
        202: jsonResponse(
          'A creation or update was accepted.',
          'DeploymentRequest',
          acceptedHeaders,
        ),
        ...problemResponses('identifier-taken', ...changeProblems),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const body = keepNamespace(request.params.id, request);
      return sendResult(reply, await putDeployment(deps, command, request.target.name, body));
    },
  });
}
