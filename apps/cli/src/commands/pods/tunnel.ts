/**
 * `port-forward`. A tunnel is a local TCP server that opens one WebSocket for each connection. The
 * API chooses a pod for each WebSocket, so a tunnel survives rollouts and failovers.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '@windlass/base';
import { formatIdentifier, routeRoles } from '@windlass/team-model';
import type { WebSocket } from 'ws';
import { type ChannelMessage, PORT_PREFIX_BYTES, TunnelChannel } from '../../channels.ts';
import { Failure, getRootMessage, isProblem, toFailure } from '../../failure.ts';
import { INTERRUPTED } from '../../interrupt.ts';
import type { Session } from '../../session.ts';
import {
  openSocket,
  type PodSocket,
  requestExplanation,
  sendInput,
  toPodFailure,
} from '../../socket.ts';
import { resolveName } from '../names.ts';

/** `port` is that of the pod. */
export type Ports = { readonly local: number; readonly port: number };

export type Tunnel = {
  readonly host: string;
  readonly port: number;
  /** Resolves when the current connections have ended, and any cause has been printed. */
  readonly waitForCauses: () => Promise<unknown>;
  /** Resolves when a connection finds that the preview is closed, so no other can succeed. */
  readonly previewClosed: Promise<Failure>;
  /** Stops listening, and drops all connections. */
  readonly stop: () => void;
};

/** Makes the operating system choose the port. */
export const ANY_FREE_PORT = 0;
/** Other machines must not be able to use the tunnel. */
const LOOPBACK = '127.0.0.1';
/** The API's rate limit counts the new connections in this time. */
const RATE_WINDOW_MS = 1_000;

/** Runs until Ctrl+C, and returns the exit code. */
export async function forwardPort(
  session: Session,
  name: string,
  ports: Ports,
  pod?: string,
): Promise<number> {
  const id = await resolveName(session, 'deployment', name, routeRoles.openDeploymentTunnel);
  const query = new URLSearchParams({ port: String(ports.port) });
  if (pod) query.set('pod', pod);
  const path = `deployments/${encodeURIComponent(id)}/tunnel?${query.toString()}`;
  const tunnel = await startTunnel(session, path, ports.local);
  return keepOpen(session, tunnel, `port ${ports.port} of ${formatIdentifier(id)}`);
}

/**
 * Prints the tunnel's address, and waits for Ctrl+C or SIGTERM. Then stops it, and returns the exit code.
 *
 * @throws Failure `preview-closed`
 */
export async function keepOpen(
  { io, out }: Session,
  tunnel: Tunnel,
  destination: string,
  hints: readonly string[] = [],
): Promise<number> {
  const { host, port } = tunnel;
  const address = `${host}:${port}`;
  const lines = [`Forwarding ${address} to ${destination}. Press Ctrl+C to stop.`, ...hints];
  out.print({ data: { host, port }, names: [address], lines });
  const interrupted = new Promise<null>((resolve) => {
    io.onInterrupt(async () => {
      tunnel.stop();
      resolve(null);
      return 'The tunnel is closed.';
    });
  });
  const failure = await Promise.race([interrupted, tunnel.previewClosed]);
  if (failure === null) return INTERRUPTED;
  tunnel.stop();
  throw failure;
}

/** @param path of the API's WebSocket, after /api/v1/ */
export async function startTunnel(
  session: Session,
  path: string,
  localPort: number,
): Promise<Tunnel> {
  await checkAccess(session, path);
  const connections = new Set<Socket>();
  const serving = new Set<Promise<void>>();
  const explainer = createExplainer(session);
  const previewClosed = Promise.withResolvers<Failure>();
  const serve = async (local: Socket) => {
    const failure = await serveConnection(session, path, local, explainer);
    if (failure?.code === 'preview-closed') previewClosed.resolve(failure);
  };
  const server = createServer({ noDelay: true }, (local) => {
    connections.add(local);
    // Each error is followed by `close`, which is all that matters here.
    local.on('error', () => undefined);
    local.once('close', () => connections.delete(local));
    const served = serve(local);
    serving.add(served);
    void served.finally(() => serving.delete(served));
  });
  const port = await listen(server, localPort);
  const stop = () => {
    server.close();
    explainer.stop();
    for (const local of connections) local.destroy();
  };
  return {
    host: LOOPBACK,
    port,
    stop,
    previewClosed: previewClosed.promise,
    waitForCauses: () => Promise.all(serving),
  };
}

type Explainer = {
  /** Prints a warning if the pod has caused the end of this connection. Then closes the socket. */
  readonly explain: (socket: WebSocket) => Promise<void>;
  readonly stop: () => void;
};

/**
 * A server that is killed closes its connections like any other, so only the API can tell. That
 * takes seconds, during which the socket counts as a connection. So only the latest one waits.
 */
function createExplainer({ out }: Session): Explainer {
  let latest: WebSocket | null = null;
  let isStopped = false;
  return {
    explain: async (socket) => {
      latest?.close();
      latest = socket;
      const cause = isStopped ? null : await requestExplanation(socket);
      socket.close();
      if (cause !== null && !isStopped) out.note(`warning: ${cause}`);
    },
    stop: () => {
      isStopped = true;
      latest?.close();
    },
  };
}

/** Connects once, so that missing rights fail this command instead of the tunnel's clients. */
async function checkAccess(session: Session, path: string): Promise<void> {
  const { socket, messages } = await openSocket(session, path);
  try {
    // The first message shows that the API has reached the pod.
    for await (const _message of messages) break;
  } finally {
    socket.terminate();
  }
}

/** Returns the port on which the server listens. */
async function listen(server: Server, port: number): Promise<number> {
  await once(server.listen(port, LOOPBACK), 'listening').catch((error: unknown) => {
    throw new Failure('usage', `Choose another local port: ${getRootMessage(error)}.`);
  });
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'a TCP server has a port');
  return address.port;
}

/** Carries one local connection to its end. A failure is printed as a warning, and returned. */
async function serveConnection(
  session: Session,
  path: string,
  local: Socket,
  explainer: Explainer,
): Promise<Failure | null> {
  const clientLeft = new Promise((resolve) => local.once('close', resolve));
  let pod: PodSocket | undefined;
  try {
    pod = await openWithRetry(session, path);
    sendInput(pod.socket, TunnelChannel.Data, local);
    await Promise.race([copyOutput(pod.messages, local), clientLeft]);
  } catch (error) {
    const failure = toFailure(error, session.advice);
    if (local.writable) session.out.note(`warning: ${failure.message}`);
    pod?.socket.terminate();
    return failure;
  } finally {
    endLocal(local);
  }
  // Also if the client has left first: psql does that when the server announces its shutdown.
  await explainer.explain(pod.socket);
  return null;
}

/**
 * The client still gets the rest of the output. Its further input is read and discarded, because a
 * paused socket would never notice that the client has closed.
 */
function endLocal(local: Socket): void {
  local.removeAllListeners('data');
  local.end();
  local.resume();
}

/** Retries once, because a connection pool can start faster than the API's rate limit allows. */
async function openWithRetry(session: Session, path: string): Promise<PodSocket> {
  try {
    return await openSocket(session, path);
  } catch (error) {
    if (!isProblem(error, 'rate-limited')) throw error;
    await sleep(RATE_WINDOW_MS);
    return openSocket(session, path);
  }
}

/** Copies only as fast as the client reads. @throws Failure if the pod's node reports an error */
async function copyOutput(messages: AsyncIterable<ChannelMessage>, local: Socket): Promise<void> {
  const startedChannels = new Set<number>();
  for await (const { channel, data } of messages) {
    const content = startedChannels.has(channel) ? data : data.subarray(PORT_PREFIX_BYTES);
    startedChannels.add(channel);
    if (content.length === 0) continue;
    if (channel !== TunnelChannel.Data) {
      throwUnlessDisconnect(String(content));
      return;
    }
    await new Promise((resolve) => local.write(content, resolve));
  }
}

/** @param error the text of `TunnelChannel.Error` */
function throwUnlessDisconnect(error: string): void {
  // PostgreSQL ends every TLS connection like this.
  if (/reset by peer|broken pipe/.test(error)) return;
  const isRefused = error.includes('connection refused');
  if (isRefused) throw new Failure('conflict', 'Nothing listens on this port in the pod.');
  throw toPodFailure(error);
}
