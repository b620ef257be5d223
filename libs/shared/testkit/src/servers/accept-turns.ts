import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { connect, Socket } from 'node:net';

const acceptChannel = 'net.server.socket';

/**
 * Opens connections to a server in this process, all at once. Returns in how many turns of the
 * event loop the server accepted them. Unlike a time, this doesn't depend on the machine's speed.
 */
export async function countAcceptTurns(port: number, connections: number): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  let accepted = 0;
  let turns = 0;
  let isTurnCounted = false;
  const count = (message: unknown) => {
    const socket: unknown = Reflect.get(Object(message), 'socket');
    if (!(socket instanceof Socket) || socket.localPort !== port) return;
    if (!isTurnCounted) {
      turns += 1;
      isTurnCounted = true;
      setImmediate(() => {
        isTurnCounted = false;
      });
    }
    accepted += 1;
    if (accepted === connections) resolve(turns);
  };
  subscribe(acceptChannel, count);
  const clients = Array.from({ length: connections }, () =>
    connect(port, '127.0.0.1').on('error', reject),
  );
  try {
    return await promise;
  } finally {
    unsubscribe(acceptChannel, count);
    for (const client of clients) client.destroy();
  }
}
