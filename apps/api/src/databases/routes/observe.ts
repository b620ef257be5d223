/** What the cluster knows about a database: address, credentials, pods, logs, backups and drift. */

import {
  type ConnectionInfo,
  type Driver,
  type FinishedRequest,
  groupFinishedRequests,
  isPrimary,
  type LoginSecrets,
  planDatabase,
  planSchedule,
  toResourceKey,
} from '@windlass/database-model';
import {
  type Advice,
  advise,
  adviseRecreate,
  prepend,
  toAdvice,
} from '@windlass/database-model/diagnosis';
import type { DatabaseRecord } from '@windlass/database-store';
import { type KubeClient, secrets, services } from '@windlass/kube';
import { auditRead } from '../../audit/audit-read.ts';
import {
  clusterDeadlineMs,
  clusterRateLimit,
  fromCluster,
  orNull,
  orUnserved,
  requireKube,
} from '../../common/cluster/connection.ts';
import { eventsRateLimit, listEventsWithPods } from '../../common/cluster/events.ts';
import { listPods, presentPod } from '../../common/cluster/pods.ts';
import { podsQuery } from '../../common/cluster/schemas.ts';
import { addUsage } from '../../common/cluster/usage.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { toScope } from '../../common/http/caller.ts';
import { toClaimant } from '../../common/http/claimant.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { graphsQuery } from '../../graphs/schemas.ts';
import { logDescription, logQuery, logResponses, sendLogs } from '../../logs/log-endpoint.ts';
import { readBackups } from '../backups.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { toConflict } from '../errors.ts';
import { requireNoCopy, requireRunning, requireSource, toPodSelector } from '../find.ts';
import { readGraphSubject } from '../graphs.ts';
import { requireReadOnlyLogin } from '../read-only-login.ts';
import { databaseParams } from '../schemas/parameters.ts';
import { databasesPath } from './respond.ts';

const tailLinesDefault = 500;

const rotateReadOnlyCredentials = {
  action: 'rotate-read-only-credentials',
  label: 'Replace the password',
  condition: 'if the database is running',
} as const;

/** The parts of the schema that these routes share. */
function describeRead(description: string, schemaName: string) {
  const response = {
    200: jsonResponse(description, schemaName),
    ...problemResponses('not-found', 'conflict'),
  };
  return { params: databaseParams, response };
}

function listDatabasePods(kube: KubeClient, database: DatabaseRecord) {
  return listPods(kube, database.namespace, toPodSelector(database));
}

/** The external address, if the database's Service has the type LoadBalancer. */
async function findExternalAddress(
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

/** @throws `conflict` with the advice, if the Secret is missing or incomplete */
async function readCredentials(
  kube: KubeClient,
  { namespace }: DatabaseRecord,
  { secret }: LoginSecrets,
  advice: Advice,
) {
  const key = { namespace, name: secret.name, deadlineMs: clusterDeadlineMs };
  const object = await orNull(kube.get(secrets, key));
  const [username, password] = [secret.usernameKey, secret.passwordKey].map(
    (name) => object?.data?.[name],
  );
  if (username === undefined || password === undefined) {
    const state = object === null ? "doesn't exist" : 'has no credentials';
    throw toConflict(prepend(`The Secret ${secret.name} ${state}.`, advice));
  }
  return { username: fromBase64(username), password: fromBase64(password) };
}

export function observeDatabaseRoutes(server: ApiServer, deps: DatabaseDeps): void {
  server.get(`${databasesPath}/:id/connection`, {
    config: {
      action: 'database.connection',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDatabaseConnection',
      summary: 'Get the address of a database',
      description:
        'Host, port, and the Secret with the credentials. The `env` of a deployment can name the database instead. Never contains a password.',
      ...describeRead('The address.', 'DatabaseConnection'),
    },
    handler: async (request, reply) => {
      const found = await requireRunning(deps, request.caller, request.target.name);
      requireNoCopy(found.database);
      const info = found.driver.connection(found.database);
      const external = await findExternalAddress(deps.kube, found.database, info);
      return reply.send({ ...info, external });
    },
  });

  server.get(`${databasesPath}/:id/credentials`, {
    config: {
      action: 'database.credentials',
      role: 'owner',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDatabaseCredentials',
      summary: 'Get the user name and password',
      description: 'Each read is in the audit trail. Deployments should use the Secret instead.',
      ...describeRead('The credentials.', 'DatabaseCredentials'),
    },
    handler: async (request, reply) => {
      const { database, driver } = await requireRunning(deps, request.caller, request.target.name);
      requireNoCopy(database);
      const kube = requireKube(deps.kube);
      const advice = toAdvice('The operator creates it with the database.');
      const login = driver.connection(database);
      const credentials = await readCredentials(kube, database, login, advice);
      await auditRead(deps, request, 'database.credentials', database.name, database.namespace);
      return reply.send(credentials);
    },
  });

  server.get(`${databasesPath}/:id/read-only/credentials`, {
    config: {
      action: 'database.read-only-credentials',
      role: 'deployer',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getReadOnlyCredentials',
      summary: 'Get the user name and password of the read-only login',
      description:
        'Responds with 409 unless the database has `readOnlyLogin`. Each read is in the audit trail.',
      ...describeRead('The credentials.', 'DatabaseCredentials'),
    },
    handler: async (request, reply) => {
      const { database } = await requireRunning(deps, request.caller, request.target.name);
      const { name, namespace } = database;
      const login = requireReadOnlyLogin(database);
      const kube = requireKube(deps.kube);
      const advice = advise(database, 'A new password creates it again.', [
        rotateReadOnlyCredentials,
      ]);
      const credentials = await readCredentials(kube, database, login, advice);
      await auditRead(deps, request, 'database.read-only-credentials', name, namespace);
      return reply.send(credentials);
    },
  });

  server.get(`${databasesPath}/:id/pods`, {
    config: {
      action: 'database.pods',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'listDatabasePods',
      summary: 'List the pods of a database',
      description: 'Read from the cluster, newest first.',
      querystring: podsQuery,
      ...describeRead('The pods.', 'PodList'),
    },
    handler: async (request, reply) => {
      const { database } = await requireRunning(deps, request.caller, request.target.name);
      const pods = await listDatabasePods(requireKube(deps.kube), database);
      const items = pods.map((pod) => ({ ...presentPod(pod, pods), isPrimary: isPrimary(pod) }));
      if (!request.query.usage) return reply.send({ items, nextCursor: null });
      const list = await addUsage(requireKube(deps.kube), toPodSelector(database), pods, items);
      return reply.send({ ...list, nextCursor: null });
    },
  });

  server.get(`${databasesPath}/:id/graphs`, {
    config: {
      action: 'database.graphs',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDatabaseGraphs',
      summary: 'Get the CPU, memory and disk usage of a database over time',
      description: 'Read from Prometheus. If that is not possible, `note` says why.',
      querystring: graphsQuery,
      ...describeRead('The graphs, with its operations as markers.', 'Graphs'),
    },
    handler: ({ caller, target, query }) => {
      const claimant = toClaimant(caller, target.namespace);
      return deps.readGraphs(claimant, query.range ?? 'hour', () =>
        readGraphSubject(deps, caller, target.name),
      );
    },
  });

  server.get(`${databasesPath}/:id/events`, {
    config: {
      action: 'database.events',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: eventsRateLimit,
    },
    schema: {
      operationId: 'listDatabaseEvents',
      summary: 'List the Kubernetes events of a database',
      description:
        'Events of its resource and its pods, newest first. Kubernetes keeps them for an hour.',
      ...describeRead('The events.', 'ClusterEventList'),
    },
    handler: async (request, reply) => {
      const { database, driver } = await requireRunning(deps, request.caller, request.target.name);
      const { namespace, resourceName: name } = database;
      const kube = requireKube(deps.kube);
      const [resource, pods] = await Promise.all([
        orNull(kube.get(driver.resource, { namespace, name, deadlineMs: clusterDeadlineMs })),
        listDatabasePods(kube, database),
      ]);
      const owners = resource === null ? [] : [resource];
      const items = await listEventsWithPods(kube, namespace, owners, pods);
      return reply.send({ items: [...items], nextCursor: null });
    },
  });

  server.get(`${databasesPath}/:id/logs`, {
    exposeHeadRoute: false,
    config: {
      action: 'database.logs',
      auditsReads: true,
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDatabaseLogs',
      summary: 'Get or follow the logs of a database',
      description: logDescription,
      params: databaseParams,
      querystring: logQuery(tailLinesDefault),
      response: logResponses,
    },
    handler: async (request, reply) => {
      const { query } = request;
      const { database } = await requireRunning(deps, request.caller, request.target.name);
      const kube = requireKube(deps.kube);
      const pods = await listDatabasePods(kube, database);
      return sendLogs(deps.logStreams, reply, query, {
        kube,
        namespace: database.namespace,
        pods,
        audit: () => auditRead(deps, request, 'database.logs', database.name, database.namespace),
        isVisible: async (scope) =>
          (await deps.databases.getDatabase(scope, database.name))?.id === database.id,
      });
    },
  });

  server.get(`${databasesPath}/:id/backups`, {
    config: {
      action: 'database.backups',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'listDatabaseBackups',
      summary: 'List the backups of a database',
      description:
        'Newest first. Backups are kept when the database is deleted. If its name was reused, use its ID.',
      ...describeRead('The backups.', 'BackupList'),
    },
    handler: async (request, reply) => {
      const database = await requireSource(deps, request.caller, request.target.name);
      const { backups, window } = await readBackups(requireKube(deps.kube), database);
      // There is nothing to go back to before the oldest backup.
      const since = backups.at(-1)?.createdAt;
      const scope = toScope(request.caller);
      const releases = since
        ? await deps.listReleaseCommands(scope, database, new Date(since))
        : [];
      return reply.send({
        items: backups.map(({ reference, status, reason, size, createdAt }) => ({
          name: reference.name,
          status,
          reason,
          size,
          createdAt,
        })),
        engine: database.engine,
        archive: window?.archive?.name ?? null,
        isArchiving: window?.isArchiving ?? false,
        earliestRestoreAt: window?.earliest?.toISOString() ?? null,
        latestRestoreAt: window?.latest?.toISOString() ?? null,
        releases: releases.map((each) => ({ ...each, startedAt: each.startedAt.toISOString() })),
      });
    },
  });

  server.get(`${databasesPath}/:id/drift`, {
    config: {
      action: 'database.drift',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'getDatabaseDrift',
      summary: 'Compare the resource with the spec',
      description: 'The current differences, and what the drift policy does about each one.',
      ...describeRead('The differences.', 'DatabaseDrift'),
    },
    handler: async (request, reply) => {
      const { database, driver } = await requireRunning(deps, request.caller, request.target.name);
      const { namespace, resourceName: name, spec, driftPolicy } = database;
      const kube = requireKube(deps.kube);
      const key = { namespace, name, deadlineMs: clusterDeadlineMs };
      const resource = await orNull(kube.get(driver.resource, key));
      if (resource === null) {
        const state = 'The cluster has no resource for this database.';
        throw toConflict(prepend(state, adviseRecreate(database)));
      }
      const finished = await listFinishedRequests(kube, driver, namespace, name);
      const { kind, read } = driver.backups.schedules;
      const schedules = await orUnserved(
        kube.listAll(kind, { namespace, deadlineMs: clusterDeadlineMs }),
      );
      const active = (schedules?.items ?? [])
        .map(read)
        .flatMap((each) => (each?.resourceName === name ? each.cron : []));
      const reading = driver.read(resource);
      const items = [
        ...planDatabase(spec, reading.spec, driftPolicy, finished),
        ...planSchedule(spec, reading, driftPolicy, active),
      ];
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
  return groupFinishedRequests(requests, items).get(toResourceKey({ name, namespace })) ?? [];
}
