/** Checks loopback ports. The stack never listens anywhere else. */
import { connect } from 'node:net';
import { isFree } from '@windlass/testkit';
import type { ComponentStatus } from '../state/state-file.ts';

export const loopbackHost = '127.0.0.1';

/** Loopback responds in microseconds. If it takes longer, a packet filter drops the connection. */
const connectDeadlineMs = 500;

/** True if the port can be used now, and nothing listens on it. */
export async function isPortFree(port: number): Promise<boolean> {
  // Both checks are needed. Some systems allow binding a port next to a listener on all interfaces:
  // then only a connection shows that the port is in use.
  return (await isFree(port)) && !(await acceptsConnections(port));
}

/** A port that is in use, although its component has no process. Null if there is none. */
export async function findTakenPort(
  components: readonly Pick<ComponentStatus, 'port' | 'process' | 'state'>[],
): Promise<number | null> {
  for (const { port, process, state } of components) {
    const isDown = process === null && (state === 'backing-off' || state === 'waiting');
    if (isDown && port !== null && !(await isPortFree(port))) return port;
  }
  return null;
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
