/**
 * Finds free TCP ports for servers that need a port on the command line.
 *
 * The ports are below the range that Linux and macOS use for outgoing connections. Otherwise, an
 * outgoing connection could take a port before the server listens, or while it is stopped. A client
 * that keeps trying such a port can even connect to itself.
 */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

const portMin = 20_000;
const portMax = 29_999;

/** Free ports are easy to find. If this many attempts fail, something else is wrong. */
const attemptsMax = 200;

/**
 * Returns different ports of 127.0.0.1 on which nothing listens. While this process is running, no
 * other process gets them from this function, even if nothing listens there: servers need time to
 * start, and tests restart them.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  for (let attempts = 0; attempts < attemptsMax && ports.size < count; attempts += 1) {
    const port = pickPort();
    if ((await isFree(port)) && (await reserve(port)) !== null) ports.add(port);
  }
  if (ports.size < count) {
    throw new Error(`unable to find ${count} free ports between ${portMin} and ${portMax}`);
  }
  return [...ports];
}

/** A random port of the range. It may be in use. */
export function pickPort(): number {
  return portMin + Math.floor(Math.random() * (portMax - portMin + 1));
}

/**
 * Reserves a port by binding the UDP port with the same number, which nothing else needs. It lasts
 * until it is disposed, or the process exits for any reason. Null if the port is already reserved.
 */
export function reserve(port: number): Promise<AsyncDisposable | null> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', () => {
      socket.close();
      resolve(null);
    });
    socket.bind({ address: '127.0.0.1', port, exclusive: true }, () => resolve(socket));
  });
}

/** Returns the port, or a free one for 0. */
export async function portOrFree(port: number): Promise<number> {
  if (port !== 0) return port;
  const [free] = await freePorts(1);
  return free ?? 0;
}

/** True if nothing listens on that port of 127.0.0.1. */
export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ host: '127.0.0.1', port, exclusive: true }, () => {
      server.close(() => resolve(true));
    });
  });
}
