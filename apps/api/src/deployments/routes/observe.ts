/** Reads the pods, logs, events and spec of a deployment from the cluster. */

import { formatSelector } from '@windlass/kube';
import { Type } from 'typebox';
import { clusterRateLimit, requireKube } from '../../common/cluster/connection.ts';
import { eventsRateLimit } from '../../common/cluster/events.ts';
import { podsQuery } from '../../common/cluster/schemas.ts';
import { addUsage } from '../../common/cluster/usage.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { toScope } from '../../common/http/caller.ts';
import { toClaimant } from '../../common/http/claimant.ts';
import { integer } from '../../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { graphsQuery } from '../../graphs/schemas.ts';
import { logDescription, logQuery, logResponses } from '../../logs/log-endpoint.ts';
import { listClusterEvents, presentPods, readDeploymentObjects } from '../cluster.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { exportDeployment } from '../export.ts';
import { requireDeployment } from '../find.ts';
import { readGraphSubject } from '../graphs.ts';
import { readIngressStatus } from '../ingress-status.ts';
import { deploymentParams } from '../schemas/parameters.ts';
import { runNameSchema } from '../schemas/run.ts';
import { mergedSpecSchema } from '../schemas/spec.ts';
import { sendDeploymentLogs, sendRunLogs, tailLinesDefault } from './logs.ts';

const logsQuery = Type.Object(
  {
    ...logQuery().properties,
    run: Type.Optional(runNameSchema),
    revision: Type.Optional(
      integer(
        'Returns the last lines that were saved when this revision degraded.',
        1,
        Number.MAX_SAFE_INTEGER,
      ),
    ),
  },
  { additionalProperties: false },
);

export function observeDeploymentRoutes(server: ApiServer, deps: DeploymentDeps): void {
  server.get('/api/v1/deployments/:id/pods', {
    config: {
      action: 'deployment.pods',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'listDeploymentPods',
      summary: 'List the pods of a deployment',
      description: 'Read from the cluster, newest first.',
      params: deploymentParams,
      querystring: podsQuery,
      response: {
        200: jsonResponse('The pods.', 'PodList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async ({ caller, target, query }, reply) => {
      const record = await requireDeployment(deps.requests, toScope(caller), target.name);
      const objects = await readDeploymentObjects(deps, record);
      const items = presentPods(objects, record.requestId);
      if (!query.usage || !objects.deployment) return reply.send({ items, nextCursor: null });
      const selector = formatSelector(objects.deployment.spec?.selector);
      const list = await addUsage(requireKube(deps.kube), selector, objects.pods, items);
      return reply.send({ ...list, nextCursor: null });
    },
  });

  server.get('/api/v1/deployments/:id/graphs', {
    config: {
      action: 'deployment.graphs',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDeploymentGraphs',
      summary: 'Get the CPU and memory usage of a deployment over time',
      description: 'Read from Prometheus. If that is not possible, `note` says why.',
      params: deploymentParams,
      querystring: graphsQuery,
      response: {
        200: jsonResponse('The graphs, with its revisions as markers.', 'Graphs'),
        ...problemResponses('not-found'),
      },
    },
    handler: ({ caller, target, query }) => {
      const claimant = toClaimant(caller, target.namespace);
      return deps.readGraphs(claimant, query.range ?? 'hour', (fromMs) =>
        readGraphSubject(deps.requests, toScope(caller), target.name, fromMs),
      );
    },
  });

  server.get('/api/v1/deployments/:id/ingress', {
    config: {
      action: 'deployment.ingress',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDeploymentIngress',
      summary: 'Get the DNS target and the certificate of a deployment',
      description: "Read from the cluster. What can't be read is reported as unknown.",
      params: deploymentParams,
      response: {
        200: jsonResponse('The state of its Ingress, or else of its HTTPRoute.', 'IngressStatus'),
        ...problemResponses('not-found'),
      },
    },
    handler: async ({ caller, target }) => {
      const record = await requireDeployment(deps.requests, toScope(caller), target.name);
      return readIngressStatus(deps.kube, record, deps.manifestSettings.certificateIssuer ?? null);
    },
  });

  server.get('/api/v1/deployments/:id/logs', {
    exposeHeadRoute: false,
    config: {
      action: 'deployment.logs',
      auditsReads: true,
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDeploymentLogs',
      summary: 'Get or follow the logs of a deployment',
      description: `${logDescription} \`tailLines\` is ${tailLinesDefault} by default, but a run is followed from its first line. If the pod of the latest crash is gone, \`previous\` returns its saved lines.`,
      params: deploymentParams,
      querystring: logsQuery,
      response: logResponses,
    },
    handler: ({ target, query: { run, ...query } }, reply) =>
      run === undefined
        ? sendDeploymentLogs(deps, reply, target.name, query)
        : sendRunLogs(deps, reply, target.name, { ...query, run }),
  });

  server.get('/api/v1/deployments/:id/events', {
    config: {
      action: 'deployment.events',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: eventsRateLimit,
    },
    schema: {
      operationId: 'listDeploymentEvents',
      summary: 'List the Kubernetes events of a deployment',
      description:
        'Events of the Deployment, its newest replica sets, and up to 10 pods (failing pods first). Newest first. Kubernetes keeps them for an hour.',
      params: deploymentParams,
      response: {
        200: jsonResponse('The events.', 'ClusterEventList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async ({ caller, target }, reply) => {
      const record = await requireDeployment(deps.requests, toScope(caller), target.name);
      const objects = await readDeploymentObjects(deps, record);
      const items = await listClusterEvents(requireKube(deps.kube), record.namespace, objects);
      return reply.send({ items: [...items], nextCursor: null });
    },
  });

  server.get('/api/v1/deployments/:id/export', {
    config: {
      action: 'deployment.export',
      role: 'reader',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'exportDeployment',
      summary: 'Get the spec of what is in the cluster',
      description:
        "Includes changes that were made with kubectl. If the Deployment can't be read, it returns the stored spec with a warning.",
      params: deploymentParams,
      response: {
        200: jsonResponse('A body for PUT, and what it lacks.', 'DeploymentExport'),
        ...problemResponses('not-found'),
      },
    },
    handler: (request) => {
      const validateSpec = request.compileValidationSchema(mergedSpecSchema, 'body');
      return exportDeployment(deps, request.caller, request.target.name, validateSpec);
    },
  });
}
