/** Shows how a database's resource differs from its expected state. */
import {
  type Driver,
  type FinishedRequest,
  finishedRequests,
  planDatabase,
} from '@windlass/database-model';
import { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import {
  clusterDeadlineMs,
  clusterRateLimit,
  fromCluster,
  orNull,
  requireKube,
} from '../../cluster/connection.ts';
import type { ApiServer } from '../../http/api-server.ts';
import { noQuery } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { adviseRecreate } from '../errors.ts';
import { requireRunning } from '../find.ts';
import { databaseParams } from '../schemas/parameters.ts';
import { databasesPath } from './respond.ts';

export const driftRoutes = [driftRoute];

function driftRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/drift`,
    config: { action: 'database.drift', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'getDatabaseDrift',
      summary: 'Compare the resource with the spec',
      description: 'The current differences, and what the drift policy does about each one.',
      tags: ['databases'],
      params: databaseParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The differences.', 'DatabaseDrift'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const { database, driver } = await requireRunning(deps, request.caller, request.params.id);
      const { namespace, resourceName: name, spec, driftPolicy } = database;
      const kube = requireKube(deps.kube);
      const key = { namespace, name, deadlineMs: clusterDeadlineMs };
      const resource = await orNull(kube.get(driver.resource, key));
      if (resource === null) {
        const detail = `The cluster has no resource for this database. ${adviseRecreate(database.name)}`;
        throw new WindlassError('conflict', detail);
      }
      const finished = await listFinishedRequests(kube, driver, namespace, name);
      const items = planDatabase(spec, driver.read(resource).spec, driftPolicy, finished);
      return reply.send({ items: items.map((item) => ({ ...item })) });
    },
  });
}

async function listFinishedRequests(
  kube: KubeClient,
  { requests }: Driver,
  namespace: string,
  name: string,
): Promise<readonly FinishedRequest[]> {
  if (requests === null) return [];
  const options = { namespace, deadlineMs: clusterDeadlineMs };
  const { items } = await fromCluster(kube.listAll(requests.kind, options));
  return finishedRequests(requests, items).get(name) ?? [];
}
