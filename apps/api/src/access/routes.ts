/**
 * Tunnels and commands in running pods, over WebSockets. Each request takes two steps:
 *
 * 1. Before the upgrade, `preHandler` chooses the pod (targets.ts) and what to do in it
 *    (activities.ts). A rejection is still an ordinary HTTP response.
 * 2. After the upgrade, `wsHandler` hands the socket to the relay (relay.ts), which has the
 *    connection audited and opened.
 *
 * The first step must not reserve or open anything, because an invalid handshake passes it too,
 * and never reaches the second step.
 */
import type { IncomingMessage } from 'node:http';
import { required } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import type { WebSocket } from 'ws';
import {
  clusterDeadlineMs,
  clusterRateLimit,
  fromCluster,
  requireKube,
} from '../common/cluster/connection.ts';
import { findPodEnd } from '../common/cluster/pod-end.ts';
import type { ApiServer } from '../common/http/api-server.ts';
import { type Caller, toActor } from '../common/http/caller.ts';
import { integer, subdomain } from '../common/http/schemas/primitives.ts';
import { emptyResponse, problemResponses } from '../common/http/schemas/responses.ts';
import type { DatabaseDeps } from '../databases/dependencies.ts';
import { databaseParams } from '../databases/schemas/parameters.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { deploymentParams } from '../deployments/schemas/parameters.ts';
import { renewCaller } from '../tenancy/authentication/guard.ts';
import type { Declaration } from '../tenancy/authorization/declaration.ts';
import { type Activity, commandForm, parseCommand, toExec, toTunnel } from './activities.ts';
import type { Relay } from './relay.ts';
import { findDatabasePod, findDeploymentPod, type PodTarget } from './targets.ts';
import { acceptWebSockets } from './upgrades.ts';

type Deps = Parameters<typeof renewCaller>[0] & {
  readonly deployments: DeploymentDeps;
  readonly databases: DatabaseDeps;
  readonly relay: Relay;
};

/** What the first step passes to the second. */
type Plan = {
  readonly target: PodTarget;
  readonly activity: Activity;
  /** The plugin doesn't pass the reply to `wsHandler`. */
  readonly reply: Pick<FastifyReply, 'raw'>;
};

const plans = new WeakMap<IncomingMessage, Plan>();

const switchingProtocols = 101;

const noOtherParameters = { additionalProperties: false };
const podParameter = Type.Optional(subdomain('Name of the pod. Default: the newest ready one.'));
const socketSchema = {
  description:
    "A WebSocket, which is audited. Binary messages follow Kubernetes' `v4.channel.k8s.io`, or v5 for stdin without a terminal. Send a renewed token as the text `{token}`. Close the socket when you get the text `{reason, message}`. A killed container can look like `finished`: send `{explain: true}` to end the connection, and to get `pod-stopped` or `no-cause` within 5 seconds. Requests with an Origin are denied.",
  response: {
    [switchingProtocols]: emptyResponse('The WebSocket is open.'),
    ...problemResponses(
      'not-found',
      'forbidden',
      'conflict',
      'refused-by-kubernetes',
      'policy-violation',
    ),
  },
};

export function accessRoutes(api: ApiServer, deps: Deps): void {
  acceptWebSockets(api, (server) => {
    addDatabaseTunnel(server, deps);
    addReadOnlyTunnel(server, deps);
    addDeploymentTunnel(server, deps);
    addExec(server, deps);
  });
}

function addDatabaseTunnel(server: ApiServer, deps: Deps): void {
  server.get('/api/v1/databases/:id/tunnel', {
    ...buildSocketRoute(deps, {
      action: 'database.tunnel',
      role: 'owner',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
    }),
    schema: {
      tags: ['databases'],
      params: databaseParams,
      ...socketSchema,
      operationId: 'openDatabaseTunnel',
      summary: 'Open a TCP connection to a database',
    },
    preHandler: async ({ caller, target: { name }, raw }, reply) => {
      const target = await findDatabasePod(deps.databases, caller, name);
      plans.set(raw, { target, activity: toTunnel(target.port), reply });
    },
  });
}

/** A route of its own, so that the other tunnel still closes when an owner becomes a deployer. */
function addReadOnlyTunnel(server: ApiServer, deps: Deps): void {
  server.get('/api/v1/databases/:id/read-only/tunnel', {
    ...buildSocketRoute(deps, {
      action: 'database.read-only-tunnel',
      role: 'deployer',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
    }),
    schema: {
      tags: ['databases'],
      params: databaseParams,
      ...socketSchema,
      operationId: 'openReadOnlyTunnel',
      summary: 'Open a TCP connection for the read-only login of a database',
      description: `Only open while the database has \`readOnlyLogin\`. It doesn't check which login the client uses. ${socketSchema.description}`,
    },
    preHandler: async ({ caller, target: { name }, raw }, reply) => {
      const options = { needsReadOnlyLogin: true };
      const target = await findDatabasePod(deps.databases, caller, name, options);
      plans.set(raw, { target, activity: toTunnel(target.port), reply });
    },
  });
}

function addDeploymentTunnel(server: ApiServer, deps: Deps): void {
  server.get('/api/v1/deployments/:id/tunnel', {
    ...buildSocketRoute(deps, {
      action: 'deployment.tunnel',
      role: 'owner',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
    }),
    schema: {
      tags: ['deployments'],
      params: deploymentParams,
      ...socketSchema,
      operationId: 'openDeploymentTunnel',
      summary: 'Open a TCP connection to a pod of a deployment',
      querystring: Type.Object(
        { pod: podParameter, port: integer('Port of the pod.', 1, 65_535) },
        noOtherParameters,
      ),
    },
    preHandler: async ({ caller, target: { name }, query, raw }, reply) => {
      const target = await findDeploymentPod(deps.deployments, caller, name, query.pod);
      plans.set(raw, { target, activity: toTunnel(query.port), reply });
    },
  });
}

function addExec(server: ApiServer, deps: Deps): void {
  server.get('/api/v1/deployments/:id/exec', {
    ...buildSocketRoute(deps, {
      action: 'deployment.exec',
      role: 'owner',
      target: { kind: 'deployment', name: 'path.id' },
      previews: 'allowed',
    }),
    schema: {
      tags: ['deployments'],
      params: deploymentParams,
      ...socketSchema,
      operationId: 'execInDeployment',
      summary: 'Run a command in the main container of a running pod',
      querystring: Type.Object(
        {
          pod: podParameter,
          stdin: Type.Optional(Type.Boolean({ description: 'Attaches stdin.' })),
          tty: Type.Optional(Type.Boolean({ description: 'Allocates a terminal.' })),
        },
        noOtherParameters,
      ),
      // The command is in a header, because proxies log URLs.
      headers: Type.Object({
        'x-command': Type.Optional(
          Type.String({ description: `The command, as ${commandForm}. Default: sh.` }),
        ),
      }),
    },
    preHandler: async ({ caller, target: { name }, query, headers, raw }, reply) => {
      const command = parseCommand(headers['x-command']);
      const target = await findDeploymentPod(deps.deployments, caller, name, query.pod);
      plans.set(raw, { target, activity: toExec(target.container, command, query), reply });
    },
  });
}

/** The options that the routes share. */
function buildSocketRoute(deps: Deps, config: Declaration & { readonly action: string }) {
  const { action } = config;
  return {
    exposeHeadRoute: false,
    config: { ...config, rateLimit: clusterRateLimit },
    handler: rejectPlainRequest,
    wsHandler: (client: WebSocket, request: FastifyRequest) => {
      const { caller } = request;
      const plan = required(plans.get(request.raw), 'a plan');
      // The handshake bypasses the reply, but the log and the metrics read the status from it.
      plan.reply.raw.statusCode = switchingProtocols;
      request.slot.release();
      deps.relay(client, {
        caller,
        namespace: plan.target.namespace,
        isVisible: plan.target.isVisible,
        isCommand: plan.activity.subresource === 'exec',
        findPodEnd: (signal) => findPodEnd(requireKube(deps.deployments.kube), plan.target, signal),
        connect: (signal) => auditAndConnect(deps.deployments, caller, action, plan, signal),
        renew: (token) => renewCaller(deps, request, token),
      });
    },
  };
}

function rejectPlainRequest(): never {
  throw new WindlassError(
    'validation-failed',
    'This path needs a WebSocket. Check that all proxies forward the Upgrade header.',
  );
}

/** The audit entry is written first, so that nobody reaches a pod without one. */
async function auditAndConnect(
  { journal, kube }: DeploymentDeps,
  caller: Caller,
  action: string,
  { target, activity }: Plan,
  signal: AbortSignal,
): Promise<WebSocket> {
  const { identifier, namespace, pod } = target;
  const { name: podName = '' } = pod.metadata;
  const { description, ...request } = activity;
  await journal.audit({
    ...toActor(caller),
    action,
    target: identifier,
    detail: `${description} in pod ${podName}`,
    namespace,
    outcome: 'accepted',
    revision: null,
  });
  const call = { ...request, namespace, name: podName, signal, deadlineMs: clusterDeadlineMs };
  return fromCluster(requireKube(kube).openSocket(call));
}
