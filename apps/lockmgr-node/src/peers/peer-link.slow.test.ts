import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { credentials } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import { createLog } from '@windlass/telemetry';
import { freePorts, movingName } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { inflightBytesMax } from '../replica/open-replica.ts';
import { openPeerLink, type PeerLink } from './peer-link.ts';

/** A peer that accepts connections, but never responds. */
async function startUnresponsivePeer() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' ? required(address, 'an address').port : 0;
  return { link: linkTo(`127.0.0.1:${port}`), port, server };
}

function linkTo(address: string): PeerLink {
  return openPeerLink({
    address,
    credentials: credentials.createInsecure(),
    channelOptions: {
      'grpc.initial_reconnect_backoff_ms': 20,
      'grpc.max_reconnect_backoff_ms': 200,
    },
    route: { target: address, headers: {} },
    receive: () => undefined,
    log: createLog({ app: 'test', level: 'error', format: 'json' }),
    onUnreachable: () => undefined,
  });
}

it('accepts all data that can be in flight, and drops more than that', async () => {
  const { link, server } = await startUnresponsivePeer();
  const frame = new Uint8Array(1024 * 1024);
  const taken = Array.from({ length: 100 }, () => link.send(frame)).indexOf(false);
  expect(taken * frame.length).toBeGreaterThan(inflightBytesMax);
  expect(taken).toBeLessThan(70);
  link.close();
  server.close();
});

it('opens a new connection if one stalls, because the network may have recovered', async () => {
  const { link, server } = await startUnresponsivePeer();
  const [first] = await once(server, 'connection');
  const [second] = await once(server, 'connection');
  expect(second).not.toBe(first);
  link.close();
  server.close();
});

it('reconnects when a name resolves to a new address, as after a pod is replaced', async () => {
  const { link: first, port, server } = await startUnresponsivePeer();
  first.close();
  const name = movingName('replaced.test', '127.0.0.2');
  const link = linkTo(`replaced.test:${port}`);
  // Nothing listens there, so each attempt is refused.
  await sleep(1_000);
  name.moveTo('127.0.0.1');
  const connected = once(server, 'connection', { signal: AbortSignal.timeout(10_000) });
  await expect(connected).resolves.toHaveLength(1);
  link.close();
  name.forget();
  server.close();
});

it("doesn't try to connect after it was closed", async () => {
  const [port = 0] = await freePorts(1);
  const link = linkTo(`127.0.0.1:${port}`);
  await sleep(300);
  link.close();
  // Let grpc-js finish its last attempt.
  await sleep(500);
  const later = createServer().listen(port, '127.0.0.1');
  const connected = once(later, 'connection', { signal: AbortSignal.timeout(1_500) });
  await expect(connected).rejects.toThrow('aborted');
  later.close();
});
