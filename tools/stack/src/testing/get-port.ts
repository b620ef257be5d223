import type { Server } from 'node:net';
import { assert } from '@windlass/base';

/** The port of a server that listens on TCP. */
export function getPort(server: Server): number {
  const address = server.address();
  assert(address !== null && typeof address === 'object', 'the server listens on a port');
  return address.port;
}
