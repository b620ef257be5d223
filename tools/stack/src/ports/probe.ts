/** Checks loopback ports. The stack never listens anywhere else. */
import { connect } from 'node:net';
import { required } from '@windlass/base';
import { freePorts, isFree } from '@windlass/testkit';

export const loopbackHost = '127.0.0.1';

/** Loopback responds in microseconds. If it takes longer, a packet filter drops the connection. */
const connectDeadlineMs = 500;

/** True if the port can be used now, and nothing listens on it. */
export async function isPortFree(port: number): Promise<boolean> {
  // Both checks are needed. Some systems allow binding a port next to a listener on all interfaces:
  // then only a connection shows that the port is in use.
  return (await isFree(port)) && !(await acceptsConnections(port));
}

/** A port on which nothing listens. */
export async function anyFreePort(): Promise<number> {
  const [port] = await freePorts(1);
  return required(port, 'a free port');
}

/** True if something accepts connections on the port. */
export function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: loopbackHost, port });
    const finish = (result: boolean) => {
      socket.destroy();
      resolve(result);
    };
    socket.setTimeout(connectDeadlineMs, () => finish(false));
    socket.once('connect', () => finish(true));
    socket.once('error', () => finish(false));
  });
}
