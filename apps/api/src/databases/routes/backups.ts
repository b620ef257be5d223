/** The backups of a database. */
import {
  clusterDeadlineMs,
  clusterRateLimit,
  orNull,
  requireKube,
} from '../../cluster/connection.ts';
import type { ApiServer } from '../../http/api-server.ts';
import { noQuery } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import { requireBackupDriver } from '../backups.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { requireSource } from '../find.ts';
import { databaseParams } from '../schemas/parameters.ts';
import { databasesPath } from './respond.ts';

export const backupRoutes = [listBackupsRoute];

function listBackupsRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/backups`,
    config: { action: 'database.backups', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'listDatabaseBackups',
      summary: 'List the backups of a database',
      description:
        'Newest first. Backups are kept when the database is deleted. If its name was reused, use its ID.',
      tags: ['databases'],
      params: databaseParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The backups.', 'BackupList'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const database = await requireSource(deps, request.caller, request.params.id);
      const backups = requireBackupDriver(database);
      const labelSelector = backups.backupSelector(database.resourceName);
      const { namespace } = database;
      const kube = requireKube(deps.kube);
      const options = { namespace, labelSelector, deadlineMs: clusterDeadlineMs };
      const found = await orNull(kube.listAll(backups.kind, options));
      const items = (found?.items ?? [])
        .map(backups.readBackup)
        .toSorted((left, right) => (left.createdAt > right.createdAt ? -1 : 1))
        .map(({ reference, status, size, createdAt }) => ({
          name: reference.name,
          status,
          size,
          createdAt,
        }));
      return reply.send({ items });
    },
  });
}
