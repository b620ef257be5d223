/** Graceful shutdown: finishes the requests in flight, but doesn't wait for idle connections. */
import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import type { Listeners } from '@windlass/lifecycle';
import type { FastifyInstance } from 'fastify';
import type { HttpLimits } from './limits.ts';

/** How often idle connections are closed during the shutdown. */
const idleCheckIntervalMs = 50;

/** After this time without a request, a client is unlikely to send one while we close. */
const quietMs = 1_000;

type Connections = {
  /** Bounded by the server's connection limit. */
  readonly sockets: Set<Socket>;
  /** Those besides Fastify's own. Null if there are none. */
  listeners: Listeners | null;
  isClosing: boolean;
  /** Monotonic time of the last response that left its connection open. */
  lastKeptAliveMs: number;
};

const connectionsByServer = new WeakMap<Server, Connections>();

/**
 * Call this before `closeHttpServer` if clients keep connections alive. Kubernetes doesn't move
 * those to another pod, and closing one resets a request in flight. So for up to a second, the
 * server still serves them, and responds with `Connection: close`.
 */
export async function drainConnections(server: FastifyInstance): Promise<void> {
  const connections = connectionsByServer.get(server.server);
  if (connections === undefined) return;
  connections.isClosing = true;
  const deadlineAtMs = connections.lastKeptAliveMs + quietMs;
  while (connections.sockets.size > 0 && performance.now() < deadlineAtMs)
    await sleep(idleCheckIntervalMs);
}

/**
 * Stops accepting connections, waits for requests in flight, and closes the rest at the deadline.
 * The app must end its streams itself, in a `preClose` hook.
 */
export async function closeHttpServer(server: FastifyInstance, deadlineMs: number): Promise<void> {
  const deadline = setTimeout(() => server.server.closeAllConnections(), deadlineMs);
  // Node only closes connections that are idle at the start of the shutdown. Later ones would stay
  // open for their whole keep-alive time.
  const idle = setInterval(() => {
    server.server.closeIdleConnections();
    closeUnusedConnections(server.server);
  }, idleCheckIntervalMs);
  try {
    await server.close();
  } finally {
    clearTimeout(deadline);
    clearInterval(idle);
  }
}

/** Node doesn't count a connection without any request as idle, and would wait for it. */
function closeUnusedConnections(server: Server): void {
  for (const socket of connectionsByServer.get(server)?.sockets ?? []) {
    if (socket.bytesRead === 0) socket.destroy();
  }
}

/** Makes `server.close()` also close these listeners, and wait for their connections. */
export function closeListenersOnShutdown(server: FastifyInstance, listeners: Listeners): void {
  required(connectionsByServer.get(server.server), "the server's connections").listeners =
    listeners;
}

/**
 * Limits the connections of all listeners together, which Node's `maxConnections` can't. During a
 * shutdown, sends `Connection: close`, so that clients don't reuse the connection.
 */
export function trackConnections(server: FastifyInstance, limits: HttpLimits): void {
  const sockets = new Set<Socket>();
  const connections: Connections = {
    sockets,
    listeners: null,
    isClosing: false,
    lastKeptAliveMs: -quietMs,
  };
  connectionsByServer.set(server.server, connections);
  server.server.on('connection', (socket) => {
    if (sockets.size >= limits.connectionsMax) {
      socket.destroy();
      return;
    }
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  let listenersClosed: Promise<void> | undefined;
  server.addHook('preClose', (done) => {
    connections.isClosing = true;
    listenersClosed = connections.listeners?.close();
    done();
  });
  server.addHook('onClose', async () => {
    await listenersClosed;
  });
  server.addHook('onSend', (_request, reply, payload, done) => {
    if (connections.isClosing) reply.header('connection', 'close');
    else connections.lastKeptAliveMs = performance.now();
    done(null, payload);
  });
}
