/** What other nodes notice of a crash. It decides how long they wait for a leader. */
import type { Random } from '@windlass/base';
import type { Host } from './host.ts';
import type { Endpoint } from './network.ts';
import type { World } from './world.ts';

/** In these crashes, the connections stay open: the machine lost power, or a proxy keeps them. */
const silentShare = 0.3;
/** The other nodes try to reconnect this often, and are refused. */
const reconnectMs = 100;

type Crash = {
  readonly host: Host;
  readonly endpoint: Endpoint;
  readonly peers: readonly { readonly endpoint: Endpoint; readonly notify: () => void }[];
};

/** Unless the crash is silent, notifies the peers that can be reached, until the host is up again. */
export function closeConnections(
  { network, scheduler }: World,
  random: Random,
  { endpoint, host, peers }: Crash,
): void {
  if (random.chance(silentShare)) return;
  const refuse = () => {
    if (host.isUp) return;
    for (const peer of peers) network.send(endpoint, peer.endpoint, peer.notify);
    scheduler.after(reconnectMs, refuse);
  };
  refuse();
}
