/** Adopts a running Deployment, or stops managing it. */

import { Operation } from '@windlass/deployment-model';
import { clusterRateLimit } from '../../common/cluster/connection.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { changeHeaders, createHeaders, emptyBody } from '../../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { keepNamespace } from '../../common/http/target.ts';
import { neverAdopt } from '../../previews/rules.ts';
import { adoptDeployment } from '../adopt.ts';
import { changeDeployment } from '../change.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { adoptBodyReference } from '../schemas/adoption.ts';
import { changeQuery, deploymentParams } from '../schemas/parameters.ts';
import { acceptedHeaders, changeResponses, requestOrDryRun } from '../schemas/responses.ts';
import { mergedSpecSchema } from '../schemas/spec.ts';
import { sendResult } from './respond.ts';

export function adoptionRoutes(server: ApiServer, deps: DeploymentDeps): void {
  server.post('/api/v1/deployments/:id/adopt', {
    config: {
      action: 'deployment.adopt',
      role: 'owner',
      target: { kind: 'deployment', name: 'path.id', namespace: 'body.namespace', creates: true },
      previews: neverAdopt,
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'adoptDeployment',
      summary: 'Take over a running Deployment',
      description:
        'Reads the Deployment as a spec, and manages it under this identifier. Only its own labels and annotations change, so no pod restarts. Later changes only patch the fields that they name. If another tool may still manage it, the response has a Warning header. Only admins can adopt in a namespace without a team, or take over what an installation of Windlass has created.',
      tags: ['operations'],
      params: deploymentParams,
      querystring: changeQuery,
      headers: createHeaders,
      body: adoptBodyReference,
      response: {
        200: requestOrDryRun('A retry: the existing request. With dryRun: what would happen.'),
        202: jsonResponse('Accepted.', 'DeploymentRequest', acceptedHeaders),
        ...problemResponses(
          'malformed-body',
          'forbidden',
          'not-found',
          'conflict',
          'identifier-taken',
          'deletion-in-progress',
          'quota-exceeded',
          'idempotency-payload-mismatch',
          'policy-violation',
          'body-too-large',
          'unsupported-media-type',
        ),
      },
    },
    handler: async (request, reply) => {
      const { result, warning } = await adoptDeployment(deps, parseCommand(request, reply), {
        identifier: request.target.name,
        body: keepNamespace(request.params.id, request),
        validateSpec: request.compileValidationSchema(mergedSpecSchema, 'body'),
      });
      // Kubernetes sends its warnings in the same form.
      if (warning !== null) reply.header('warning', `299 - "${warning}"`);
      return sendResult(reply, result);
    },
  });

  server.post('/api/v1/deployments/:id/unadopt', {
    config: {
      action: 'deployment.unadopt',
      role: 'owner',
      target: { kind: 'deployment', name: 'path.id' },
      previews: neverAdopt,
    },
    schema: {
      operationId: 'unadoptDeployment',
      summary: 'Stop managing a deployment, and leave it running',
      description:
        'Removes the labels and annotations of Windlass, and frees the identifier (type DELETE). The pods keep running. Only admins can do this for a deployment that Windlass has created, or in a namespace without a team.',
      tags: ['operations'],
      params: deploymentParams,
      querystring: changeQuery,
      headers: changeHeaders,
      body: emptyBody,
      response: { ...changeResponses, ...problemResponses('forbidden', 'quota-exceeded') },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const target = { identifier: request.target.name };
      const change = { operation: Operation.Unadopt };
      return sendResult(reply, await changeDeployment(deps, command, target, change));
    },
  });

  server.get('/api/v1/unknown-objects', {
    config: {
      role: 'viewer',
      target: { kind: 'none' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'listUnknownObjects',
      summary: 'List the objects that have no record',
      description:
        'Deployments and databases of another installation, or created after the backup that was restored. Only for viewers and admins.',
      tags: ['overview'],
      response: {
        200: jsonResponse('The objects.', 'UnknownObjectList'),
        ...problemResponses('forbidden'),
      },
    },
    handler: async () => ({ items: await deps.recovery.listUnknown() }),
  });
}
