/** Exports a deployment. */
import { clusterRateLimit } from '../../cluster/connection.ts';
import type { ApiServer } from '../../http/api-server.ts';
import { noQuery } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { exportDeployment } from '../export.ts';
import { deploymentParams } from '../schemas/parameters.ts';
import { mergedSpecSchema } from '../schemas/spec.ts';

export function exportDeploymentRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'GET',
    url: '/api/v1/deployments/:id/export',
    config: { rateLimit: clusterRateLimit },
    schema: {
      operationId: 'exportDeployment',
      summary: 'Get the spec of what is in the cluster',
      description:
        "Includes changes that were made with kubectl. If the Deployment can't be read, it returns the stored spec with a warning.",
      tags: ['deployments'],
      params: deploymentParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('A body for PUT, and what it lacks.', 'DeploymentExport'),
        ...problemResponses('not-found'),
      },
    },
    handler: (request) => {
      const validateSpec = request.compileValidationSchema(mergedSpecSchema, 'body');
      return exportDeployment(deps, request.caller, request.params.id, validateSpec);
    },
  });
}
