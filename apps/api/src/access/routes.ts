/** Tunnels and commands in running pods, over WebSockets. Read next: targets.ts, relay.ts. */
import type { IncomingMessage } from 'node:http';
import websocket from '@fastify/websocket';
import { required } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { type SocketRequest, socketMessageBytesMax } from '@windlass/kube';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { Check } from 'typebox/schema';
import type { WebSocket } from 'ws';
import { renewCaller } from '../common/auth/guard.ts';
import * as cluster from '../common/cluster/connection.ts';
import type { Grant } from '../common/cluster/supervise.ts';
import type { ApiServer } from '../common/http/api-server.ts';
import { toActor } from '../common/http/caller.ts';
import { integer, subdomain } from '../common/http/schemas/primitives.ts';
import { emptyResponse, problemResponses } from '../common/http/schemas/responses.ts';
import type { DatabaseDeps } from '../databases/dependencies.ts';
import { databaseParams } from '../databases/schemas/parameters.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { describeProgram } from '../deployments/runs.ts';
import { deploymentParams } from '../deployments/schemas/parameters.ts';
import { runBody } from '../deployments/schemas/run.ts';
import type { Relay } from './relay.ts';
import { findDatabasePod, findDeploymentPod } from './targets.ts';

type Deps = Parameters<typeof renewCaller>[0] & {
  readonly deployments: DeploymentDeps;
  readonly databases: DatabaseDeps;
  readonly relay: Relay;
};
/** `target` and `detail` are for the audit trail. */
type Plan = SocketRequest & Pick<Grant, 'isVisible'> & { target: string; detail: string };

const plans = new WeakMap<object, Plan & { reply: Pick<FastifyReply, 'raw'> }>();
const socketUrl =
  /^\/api\/v1\/(?:deployments|databases(?!.*\/exec))\/[\w.-]{1,200}\/(?:exec|tunnel)(?:\?|$)/;
const closed = { additionalProperties: false };
const pod = Type.Optional(subdomain('Name of the pod. Default: the newest ready one.'));
const flag = (description: string) => Type.Optional(Type.Boolean({ description }));
const commandForm = 'a percent-encoded JSON array of 1 to 256 strings without NUL characters';
const shared = {
  tags: ['deployments'],
  params: deploymentParams,
  description:
    "A WebSocket, which is audited. Binary messages follow Kubernetes' `v4.channel.k8s.io`, or v5 for stdin without a terminal. Send a renewed token as the text `{token}`. Close the socket when you get the text `{reason, message}`. Requests with an Origin are denied.",
  response: {
    101: emptyResponse('The WebSocket is open.'),
    ...problemResponses('not-found', 'forbidden', 'conflict', 'policy-violation'),
  },
};

/** Without it, the plugin would take every upgrade, such as that of `curl --http2`. */
const shouldUpgradeCallback = ({ method, url = '', headers }: IncomingMessage) =>
  method === 'GET' && headers.upgrade?.toLowerCase() === 'websocket' && socketUrl.test(url);

export function accessRoutes(api: ApiServer, deps: Deps): void {
  Object.assign(api.server, { shouldUpgradeCallback });
  // Node no longer manages such a socket, and the plugin doesn't see the guard's rejections.
  api.server.on('upgrade', (_request, socket) => socket.on('timeout', () => socket.destroy()));
  api.addHook('onSend', ({ raw }, reply, payload, done) => {
    if (shouldUpgradeCallback(raw))
      reply.header('connection', 'close').raw.once('finish', () => raw.socket.destroy());
    done(null, payload);
  });
  void api.register(async (server: ApiServer) => {
    await server.register(websocket, { options: { maxPayload: socketMessageBytesMax } });
    server.addHook('onRequest', async ({ headers }) => {
      // CORS doesn't apply to WebSockets, so any page could use the cookie of a login proxy.
      if (headers.origin !== undefined)
        throw new WindlassError('forbidden', 'Browsers cannot open tunnels or run commands.');
    });
    addRoutes(server, deps);
  });
}

function addRoutes(server: ApiServer, deps: Deps): void {
  server.get('/api/v1/databases/:id/tunnel', {
    ...buildRoute(deps, 'database.tunnel'),
    schema: {
      ...shared,
      tags: ['databases'],
      params: databaseParams,
      operationId: 'openDatabaseTunnel',
      summary: 'Open a TCP connection to a database',
    },
    preHandler: async ({ caller, params, raw }, reply) => {
      const found = await findDatabasePod(deps.databases, caller, params.id);
      plans.set(raw, { ...found, ...toTunnel(found.port), reply });
    },
  });
  server.get('/api/v1/deployments/:id/tunnel', {
    ...buildRoute(deps, 'deployment.tunnel'),
    schema: {
      ...shared,
      operationId: 'openDeploymentTunnel',
      summary: 'Open a TCP connection to a pod of a deployment',
      querystring: Type.Object({ pod, port: integer('Port of the pod.', 1, 65_535) }, closed),
    },
    preHandler: async ({ caller, params, query, raw }, reply) => {
      const found = await findDeploymentPod(deps.deployments, caller, params.id, query.pod);
      plans.set(raw, { ...found, ...toTunnel(query.port), reply });
    },
  });
  const streams = { stdin: flag('Attaches stdin.'), tty: flag('Allocates a terminal.') };
  const description = `The command, as ${commandForm}. Default: sh.`;
  server.get('/api/v1/deployments/:id/exec', {
    ...buildRoute(deps, 'deployment.exec'),
    schema: {
      ...shared,
      operationId: 'execInDeployment',
      summary: 'Run a command in the main container of a running pod',
      querystring: Type.Object({ pod, ...streams }, closed),
      // A header, because proxies log URLs.
      headers: Type.Object({ 'x-command': Type.Optional(Type.String({ description })) }),
    },
    preHandler: async ({ caller, params, query, headers, raw }, reply) => {
      const command = parseCommand(headers['x-command']);
      const found = await findDeploymentPod(deps.deployments, caller, params.id, query.pod);
      plans.set(raw, { ...found, ...toExec(found.main, command, query), reply });
    },
  });
}

function toTunnel(port: number) {
  const [query, detail] = [new URLSearchParams(`ports=${port}`), `Connected to port ${port}`];
  return { subresource: 'portforward', query, version: 4, detail } as const;
}

function toExec(container: string, command: readonly string[], { stdin = false, tty = false }) {
  const query = new URLSearchParams(`stdin=${stdin}&stdout=true&stderr=${!tty}&tty=${tty}`);
  query.set('container', container);
  for (const word of command) query.append('command', word);
  const detail = `Started ${describeProgram(command)}`;
  return { subresource: 'exec', query, version: stdin && !tty ? 5 : 4, detail } as const;
}

function parseCommand(header = '["sh"]'): readonly string[] {
  try {
    const command: string[] = JSON.parse(decodeURIComponent(header));
    if (Check(runBody, { command }) && !/[\0\p{Surrogate}]/u.test(command.join())) return command;
  } catch {
    // The parser's message would repeat the command, which may contain a password.
  }
  const fields = [{ field: 'header.x-command', message: `must be ${commandForm}` }];
  throw new WindlassError('validation-failed', 'The command is not valid.', { fields });
}

function buildRoute(deps: Deps, action: string) {
  return {
    exposeHeadRoute: false,
    config: { action, showsCredentials: true, rateLimit: cluster.clusterRateLimit },
    handler: () => {
      throw new WindlassError(
        'validation-failed',
        'This path needs a WebSocket. Check that all proxies forward the Upgrade header.',
      );
    },
    // Nothing is reserved or opened earlier, because invalid handshakes pass `preHandler` too.
    wsHandler: (client: WebSocket, request: FastifyRequest) => {
      const { caller, raw } = request;
      const { reply, target, isVisible, ...plan } = required(plans.get(raw), 'a plan');
      const { journal, kube } = deps.deployments;
      reply.raw.statusCode = 101;
      const connect = async (signal: AbortSignal) => {
        const detail = `${plan.detail} in pod ${plan.name}`;
        const entry = { action, target, detail, namespace: plan.namespace, outcome: 'accepted' };
        await journal.audit({ ...toActor(caller), ...entry, revision: null });
        const call = { ...plan, signal, deadlineMs: cluster.clusterDeadlineMs };
        return cluster.fromCluster(cluster.requireKube(kube).openSocket(call));
      };
      const renew = (token: string) => renewCaller(deps, request, token);
      deps.relay(client, { caller, isVisible, connect, renew });
    },
  };
}
