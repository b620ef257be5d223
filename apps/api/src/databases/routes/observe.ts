/** The pods of a database, their events and their logs. */
import type { DatabaseRecord } from '@windlass/database-store';
import { auditRead } from '../../audit/audit-read.ts';
import {
  clusterDeadlineMs,
  clusterRateLimit,
  orNull,
  requireKube,
} from '../../cluster/connection.ts';
import { eventsRateLimit, listEventsWithPods } from '../../cluster/events.ts';
import { logDescription, logQuery, logResponses, sendLogs } from '../../cluster/log-endpoint.ts';
import { listPods, presentPod } from '../../cluster/pods.ts';
import type { ApiServer } from '../../http/api-server.ts';
import { noQuery } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { requireRunning } from '../find.ts';
import { databaseParams } from '../schemas/parameters.ts';
import { databasesPath } from './respond.ts';

export const observeDatabaseRoutes = [databasePodsRoute, databaseEventsRoute, databaseLogsRoute];

const tailLinesDefault = 500;

function databasePodsRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/pods`,
    config: { action: 'database.pods', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'listDatabasePods',
      summary: 'List the pods of a database',
      description: 'Read from the cluster, newest first.',
      tags: ['databases'],
      params: databaseParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The pods.', 'PodList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const { database } = await requireRunning(deps, request.caller, request.params.id);
      const pods = await listPods(
        requireKube(deps.kube),
        database.namespace,
        podSelector(database),
      );
      return reply.send({ items: pods.map((pod) => presentPod(pod)), nextCursor: null });
    },
  });
}

function databaseEventsRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/events`,
    config: { action: 'database.events', rateLimit: eventsRateLimit },
    schema: {
      operationId: 'listDatabaseEvents',
      summary: 'List the Kubernetes events of a database',
      description:
        'Events of its resource and its pods, newest first. Kubernetes keeps them for an hour.',
      tags: ['databases'],
      params: databaseParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The events.', 'ClusterEventList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const { database, driver } = await requireRunning(deps, request.caller, request.params.id);
      const { namespace, resourceName: name } = database;
      const kube = requireKube(deps.kube);
      const [resource, pods] = await Promise.all([
        orNull(kube.get(driver.resource, { namespace, name, deadlineMs: clusterDeadlineMs })),
        listPods(kube, namespace, podSelector(database)),
      ]);
      const owners = resource === null ? [] : [resource];
      const items = await listEventsWithPods(kube, namespace, owners, pods);
      return reply.send({ items: [...items], nextCursor: null });
    },
  });
}

function databaseLogsRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/logs`,
    exposeHeadRoute: false,
    config: { action: 'database.logs', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'getDatabaseLogs',
      summary: 'Get or follow the logs of a database',
      description: logDescription,
      tags: ['databases'],
      params: databaseParams,
      querystring: logQuery(tailLinesDefault),
      response: logResponses,
    },
    handler: async (request, reply) => {
      const { query } = request;
      const { database } = await requireRunning(deps, request.caller, request.params.id);
      const kube = requireKube(deps.kube);
      await auditRead(deps, request, 'database.logs', database.name, database.namespace);
      const pods = await listPods(kube, database.namespace, podSelector(database));
      return sendLogs(deps.logStreams, reply, query, {
        kube,
        namespace: database.namespace,
        pods,
        isVisible: async (scope) =>
          (await deps.databases.getDatabase(scope, database.name))?.id === database.id,
      });
    },
  });
}

/** Operators set this label on everything that belongs to a resource. */
function podSelector({ resourceName }: DatabaseRecord): string {
  return `app.kubernetes.io/instance=${resourceName}`;
}
