/** POST /api/v1/deployments/requests/create */

import type { ApiServer } from '../../http/api-server.ts';
import { parseCommand } from '../../http/parse-command.ts';
import { createHeaders } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import { createDeployment } from '../create.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { changeQuery } from '../schemas/parameters.ts';
import { createBodyReference } from '../schemas/request.ts';
import { acceptedHeaders, requestOrDryRun } from '../schemas/responses.ts';
import { requestsPath, sendResult } from './respond.ts';

export function createRequestRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'POST',
    url: `${requestsPath}/create`,
    config: { action: 'request.create' },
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
}
