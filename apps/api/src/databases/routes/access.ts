/** The address and the credentials of a database. */
import type { ConnectionInfo } from '@windlass/database-model';
import type { DatabaseRecord } from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { type KubeClient, secrets, services } from '@windlass/kube';
import { auditRead } from '../../audit/audit-read.ts';
import {
  clusterDeadlineMs,
  clusterRateLimit,
  orNull,
  requireKube,
} from '../../cluster/connection.ts';
import type { ApiServer } from '../../http/api-server.ts';
import { noQuery } from '../../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { requireRunning } from '../find.ts';
import { databaseParams } from '../schemas/parameters.ts';
import { databasesPath } from './respond.ts';

export const accessRoutes = [connectionRoute, credentialsRoute];

function connectionRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/connection`,
    config: { action: 'database.connection', rateLimit: clusterRateLimit },
    schema: {
      operationId: 'getDatabaseConnection',
      summary: 'Get the address of a database',
      description:
        'Host, port, and the Secret with the credentials. The `env` of a deployment can name the database instead. Never contains a password.',
      tags: ['databases'],
      params: databaseParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The address.', 'DatabaseConnection'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const found = await requireRunning(deps, request.caller, request.params.id);
      const info = found.driver.connection(found.database);
      const external = await externalAddress(deps.kube, found.database, info);
      return reply.send({ ...info, external });
    },
  });
}

function credentialsRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/credentials`,
    config: { action: 'database.credentials', showsCredentials: true, rateLimit: clusterRateLimit },
    schema: {
      operationId: 'getDatabaseCredentials',
      summary: 'Get the user name and password',
      description: 'Each read is in the audit trail. Deployments should use the Secret instead.',
      tags: ['databases'],
      params: databaseParams,
      querystring: noQuery,
      response: {
        200: jsonResponse('The credentials.', 'DatabaseCredentials'),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const found = await requireRunning(deps, request.caller, request.params.id);
      const { secret } = found.driver.connection(found.database);
      const { namespace } = found.database;
      const kube = requireKube(deps.kube);
      await auditRead(deps, request, 'database.credentials', found.database.name, namespace);
      const key = { namespace, name: secret.name, deadlineMs: clusterDeadlineMs };
      const object = await orNull(kube.get(secrets, key));
      const [username, password] = [secret.usernameKey, secret.passwordKey].map(
        (name) => object?.data?.[name],
      );
      if (username === undefined || password === undefined) {
        const state = object === null ? "doesn't exist" : 'has no credentials';
        const message = `The Secret ${secret.name} ${state}. The operator creates it with the database.`;
        throw new WindlassError('conflict', message);
      }
      return reply.send({ username: fromBase64(username), password: fromBase64(password) });
    },
  });
}

/** The external address, if the database's Service has the type LoadBalancer. */
async function externalAddress(
  kube: KubeClient | null,
  { namespace }: DatabaseRecord,
  { host, port }: ConnectionInfo,
): Promise<{ host: string; port: number } | null> {
  if (kube === null) return null;
  // The host starts with the name of the Service.
  const [name = ''] = host.split('.', 1);
  const service = await orNull(
    kube.get(services, { namespace, name, deadlineMs: clusterDeadlineMs }),
  );
  const [ingress] = service?.status?.loadBalancer?.ingress ?? [];
  const address = ingress?.hostname ?? ingress?.ip;
  if (address === undefined) return null;
  return { host: address, port: ingress?.ports?.[0]?.port ?? port };
}

function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString('utf8');
}
