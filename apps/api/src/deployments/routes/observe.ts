/** Reads the pods, logs and events of a deployment from the cluster. */
import { Type } from 'typebox';
import { auditRead } from '../../audit/audit-read.ts';
import { clusterRateLimit, requireKube } from '../../cluster/connection.ts';
import { eventsRateLimit } from '../../cluster/events.ts';
import { readLog } from '../../cluster/logs.ts';
import type { ApiServer } from '../../http/api-server.ts';
import { scopeOf } from '../../http/caller.ts';
import { noQuery } from '../../http/schemas/parameters.ts';
import { integer, label, subdomain } from '../../http/schemas/primitives.ts';
import {
  jsonResponse,
  problemResponses,
  responseHeader,
  textResponse,
} from '../../http/schemas/responses.ts';
import { listClusterEvents, readParts, readPods } from '../cluster.ts';
import type { DeploymentDependencies } from '../dependencies.ts';
import { requireDeployment } from '../find.ts';
import { deploymentParams } from '../schemas/parameters.ts';

export const observeDeploymentRoutes = [
  deploymentPodsRoute,
  deploymentLogsRoute,
  deploymentEventsRoute,
];

function deploymentPodsRoute(server: ApiServer, deps: DeploymentDependencies): void {
  server.route({
    method: 'GET',
    url: '/api/v1/deployments/:id/pods',
    config: { action: 'deployment.pods', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'listDeploymentPods',
      summary: 'List the pods of a deployment',
      description: 'Read from the cluster, newest first.',
      tags: ['deployments'],
      params: deploymentParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The pods.', 'PodList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const record = await requireDeployment(
        deps.requests,
        scopeOf(request.caller),
        request.params.id,
      );
      return reply.send({ items: [...(await readPods(deps, record))], nextCursor: null });
    },
  });
}

const tailLinesDefault = 200;
const tailLinesMax = 10_000;

const logQuery = Type.Object(
  {
    pod: Type.Optional(
      subdomain('Name of the pod. Default: the newest one that is not ready, or else the newest.'),
    ),
    container: Type.Optional(
      label(
        'Name of the container. Default: the init container that the pod waits for, or else the one that the spec describes.',
      ),
    ),
    tailLines: Type.Optional(
      Type.Integer({
        description: 'Number of lines from the end.',
        minimum: 1,
        maximum: tailLinesMax,
        default: tailLinesDefault,
      }),
    ),
    sinceSeconds: Type.Optional(integer('Only lines from the last seconds.', 1, 31_536_000)),
    previous: Type.Optional(
      Type.Boolean({
        description: 'Returns the log of the container before its last restart.',
        default: false,
      }),
    ),
    timestamps: Type.Optional(
      Type.Boolean({ description: 'Adds the time to each line.', default: false }),
    ),
  },
  { additionalProperties: false },
);

const logHeaders = {
  'X-Pod': responseHeader('The pod that was read.'),
  'X-Container': responseHeader('The container that was read.'),
};

function deploymentLogsRoute(server: ApiServer, deps: DeploymentDependencies): void {
  server.route({
    method: 'GET',
    url: '/api/v1/deployments/:id/logs',
    exposeHeadRoute: false,
    config: { action: 'deployment.logs', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'getDeploymentLogs',
      summary: 'Get the log of a pod',
      description: 'At most 256 KiB. Each read is in the audit trail.',
      tags: ['deployments'],
      params: deploymentParams,
      querystring: logQuery,
      response: {
        200: textResponse('The log.', 'text/plain', logHeaders),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const { caller, query } = request;
      const { id } = request.params;
      const record = await requireDeployment(deps.requests, scopeOf(caller), id);
      const kube = requireKube(deps.kube);
      await auditRead(deps, request, 'deployment.logs', id, record.namespace);
      const { pods, container } = await readParts(deps, record);
      const log = await readLog(kube, record.namespace, pods, {
        pod: query.pod ?? null,
        container: query.container ?? null,
        mainContainer: container,
        tailLines: query.tailLines ?? tailLinesDefault,
        sinceSeconds: query.sinceSeconds ?? null,
        previous: query.previous ?? false,
        timestamps: query.timestamps ?? false,
      });
      return reply
        .header('x-pod', log.pod)
        .header('x-container', log.container)
        .type('text/plain; charset=utf-8')
        .send(log.text);
    },
  });
}

function deploymentEventsRoute(server: ApiServer, deps: DeploymentDependencies): void {
  server.route({
    method: 'GET',
    url: '/api/v1/deployments/:id/events',
    config: { action: 'deployment.events', rateLimit: eventsRateLimit },
    schema: {
      operationId: 'listDeploymentEvents',
      summary: 'List the Kubernetes events of a deployment',
      description:
        'Events of the Deployment, its newest replica sets, and up to 10 pods (failing pods first). Newest first. Kubernetes keeps them for an hour.',
      tags: ['deployments'],
      params: deploymentParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The events.', 'ClusterEventList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const record = await requireDeployment(
        deps.requests,
        scopeOf(request.caller),
        request.params.id,
      );
      const parts = await readParts(deps, record);
      const items = await listClusterEvents(requireKube(deps.kube), record.namespace, parts);
      return reply.send({ items: [...items], nextCursor: null });
    },
  });
}
