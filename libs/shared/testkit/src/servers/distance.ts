/**
 * Simulates the links between regions: loopback ports that delay all bytes, in both directions, and
 * can be cut off.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { freePorts } from './ports.ts';

export type Distance = {
  /** Returns a new port that forwards to the given one with a delay. */
  readonly to: (port: number, link?: string) => Promise<number>;
  /** Stops all bytes on these links. They arrive after the returned function is called. */
  readonly cut: (links: readonly string[]) => () => void;
  readonly close: () => void;
};

/** @param oneWayMs half of the round-trip time */
export function createDistance(oneWayMs: number): Distance {
  const servers: Server[] = [];
  /** Both ends of each connection, with their link. */
  const sockets = new Map<Socket, string>();
  let cutLinks: readonly string[] = [];

  function forward(from: Socket, to: Socket, link: string): void {
    sockets.set(from, link);
    from.setNoDelay(true);
    // Timers with the same delay fire in the order in which they were set, so the bytes stay in
    // order.
    from.on('data', (bytes) => setTimeout(() => to.writable && to.write(bytes), oneWayMs));
    from.on('end', () => setTimeout(() => to.end(), oneWayMs));
    from.on('error', () => to.destroy());
    from.on('close', () => {
      sockets.delete(from);
      setTimeout(() => to.destroy(), 2 * oneWayMs);
    });
    if (cutLinks.includes(link)) from.pause();
  }

  return {
    to: async (target, link = '') => {
      const [port = 0] = await freePorts(1);
      const server = createServer((near) => {
        const far = connect(target, '127.0.0.1');
        forward(near, far, link);
        forward(far, near, link);
      });
      servers.push(server);
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject);
        server.listen(port, '127.0.0.1', resolve);
      });
      return port;
    },
    cut: (links) => {
      cutLinks = links;
      for (const [socket, link] of sockets) if (links.includes(link)) socket.pause();
      return () => {
        cutLinks = [];
        for (const socket of sockets.keys()) socket.resume();
      };
    },
    close: () => {
      for (const server of servers) server.close();
      for (const socket of sockets.keys()) socket.destroy();
    },
  };
}
