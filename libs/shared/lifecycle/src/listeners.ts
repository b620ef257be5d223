/**
 * Lets a busy server accept many connections per turn of the event loop. Node.js accepts only one
 * per listening socket and turn, so a new client would wait a whole turn for each connection ahead
 * of it. We open many listening sockets on one port, and the kernel spreads the connections over
 * them (SO_REUSEPORT). See docs/design-decisions/0112-many-listeners-on-a-port.md.
 */
import { once } from 'node:events';
import { createServer, type Server, type ServerOpts, type Socket } from 'node:net';
import { assert, listenWithIpv4Fallback } from '@windlass/base';

/**
 * Also the most connections that a port accepts in one turn, so that a flood of them can't starve
 * the open ones. Each listener costs a file descriptor.
 */
const listenersPerPort = 128;

/**
 * Connections that can wait at each listener. The kernel drops further ones, and their clients
 * retry after seconds. Together, the queues hold more than a server's limit of open connections.
 */
const backlog = 128;

/** For `listen` of Node.js or Fastify. */
export type ListenOptions = {
  readonly host: string;
  /** 0: any free port. */
  readonly port: number;
  readonly backlog: number;
  /** False if the port can only have one listener. */
  readonly reusePort: boolean;
};

export type Listeners = {
  readonly port: number;
  /** Stops accepting at once. Resolves when all accepted connections have closed. */
  readonly close: () => Promise<void>;
};

/**
 * Checks that the address is available, and rejects otherwise. Without this check, a second process
 * would silently share the port with the first. Listen right afterwards.
 *
 * @param port 0 is kept, because another process could take the port that this check has found
 */
export function findListenOptions(host: string, port: number): Promise<ListenOptions> {
  return listenWithIpv4Fallback(host, async (each) => {
    const trial = createServer((socket) => socket.destroy());
    await once(trial.listen({ host: each, port }), 'listening');
    await closeServer(trial);
    // macOS doesn't spread the connections, so Node.js rejects the option there.
    return { host: each, port, backlog, reusePort: process.platform === 'linux' };
  });
}

/** Passes each connection to `onConnection`. Rejects if the address isn't available. */
export async function openListeners(
  options: ListenOptions,
  onConnection: (socket: Socket) => void,
  socketOptions: Pick<ServerOpts, 'allowHalfOpen' | 'noDelay'> = {},
): Promise<Listeners> {
  const length = options.reusePort ? listenersPerPort : 1;
  const servers = Array.from({ length }, () => createServer(socketOptions, onConnection));
  const close = async () => {
    await Promise.all(servers.map(closeServer));
  };
  let { port } = options;
  try {
    for (const server of servers) {
      await once(server.listen({ ...options, port }), 'listening');
      port = getListeningPort(server);
    }
  } catch (error) {
    void close();
    throw error;
  }
  return { port, close };
}

export function getListeningPort(server: Server): number {
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'a TCP server has an address and port');
  return address.port;
}

/** Also resolves for a server that isn't listening. */
function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}
