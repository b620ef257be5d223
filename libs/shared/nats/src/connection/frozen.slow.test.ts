/** The kernel accepts connections for a frozen server, but the server never responds. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { eventually } from '@windlass/testkit';
import { expect, it, vi } from 'vitest';
import { afterTest, openBus, ownNats } from '../testing/harness.ts';

function watchSockets(port: number): () => Socket[] {
  const sockets: Socket[] = [];
  const add = (message: unknown) => sockets.push((message as { socket: Socket }).socket);
  subscribe('net.client.socket', add);
  afterTest(async () => void unsubscribe('net.client.socket', add));
  return () => sockets.filter((socket) => !socket.destroyed && socket.remotePort === port);
}

it('keeps neither the stale connection, nor the sockets of attempts that timed out', async () => {
  const server = await ownNats();
  const listOpen = watchSockets(server.port);
  const bus = await openBus(server.url);
  await server.current().process.pause();
  // More than the kernel buffers, so that the socket can't be flushed.
  for (let count = 0; count < 40; count += 1) bus.connection.publish('a', new Uint8Array(500_000));
  await eventually(() => bus.logged('nats_connection_failed').length > 0);
  await bus.close();
  await eventually(() => expect(listOpen().length).toBe(0), { deadlineMs: 10_000 });
}, 90_000);

it('keeps only the socket of the server in a list that responds', async () => {
  const [frozen, healthy] = await Promise.all([ownNats(), ownNats()]);
  const listOpen = watchSockets(frozen.port);
  await frozen.current().process.pause();
  // The client shuffles the servers. This keeps their order.
  using _ = vi.spyOn(Math, 'random').mockReturnValue(0.99);
  const connecting = openBus(`${frozen.url},${healthy.url}`);
  await eventually(() => listOpen().length === 1);
  const other = await openBus(healthy.url);
  const bus = await connecting;
  await Promise.all([bus.ping(), other.ping()]);
  expect(listOpen().length).toBe(0);
  expect(other.logged('nats_connection_lost')).toEqual([]);
});
