/** Clients of the `bare` side of `locks`. A lock is one round trip, and so is a release. */
import { connect, openExchange } from '../parts/bare-exchange.ts';
import type { LoadSettings, OpenedClients } from './stream-clients.ts';

/** As long as an acquire message of our library. */
const messageBytes = 60;

export function openBareClients(settings: LoadSettings): OpenedClients {
  const [address = ''] = settings.addresses;
  const connections = Array.from({ length: settings.connections }, () => connect(address));
  const message = Buffer.alloc(messageBytes);
  const pairs = Array.from({ length: settings.clients }, (_, at) => {
    const connection = connections[at % connections.length];
    if (connection === undefined) throw new Error('there is no connection');
    const stream = openExchange(connection);
    let onResponse: (() => void) | null = null;
    stream.on('data', () => onResponse?.());
    const exchange = () =>
      new Promise<void>((resolve) => {
        onResponse = resolve;
        stream.write(message);
      });
    return { lock: exchange, unlock: exchange };
  });
  return {
    pairs,
    close: () => {
      for (const connection of connections) connection.close();
      return Promise.resolve();
    },
  };
}
