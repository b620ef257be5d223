import { once } from 'node:events';
import * as http2 from 'node:http2';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { promisify } from 'node:util';
import { Client, credentials } from '@grpc/grpc-js';
import { testAuthority } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { limitHandshake } from './deadline.ts';

const authority = await testAuthority('handshake');
const { certificate: cert, key } = await authority.issue('server', ['localhost']);

async function connect(server: Server, isTls: boolean) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const ca = Buffer.from(authority.certificate);
  const client = new Client(
    `127.0.0.1:${(server.address() as AddressInfo).port}`,
    limitHandshake(isTls ? credentials.createSsl(ca) : credentials.createInsecure()),
    { 'grpc.ssl_target_name_override': 'localhost', 'grpc.use_local_subchannel_pool': 1 },
  );
  onTestFinished(() => {
    client.close();
    server.close();
    vi.useRealTimers();
  });
  client.getChannel().getConnectivityState(true);
  return client;
}

it.each([
  ['a silent server', false, 'connection'],
  ['a server that never starts TLS', true, 'connection'],
  ['a server that is silent after TLS', true, 'secureConnection'],
])('closes the socket to %s', async (_name, isTls, event) => {
  const server = event === 'connection' ? createServer() : createTlsServer({ cert, key });
  const accepted = once(server, event);
  const client = await connect(server, isTls);
  const [socket] = await accepted;
  socket.on('error', () => undefined);
  await once(socket, 'data');
  client.close();
  vi.advanceTimersByTime(20_000);
  vi.useRealTimers();
  await expect.poll(() => socket.closed).toBe(true);
});

it.each([false, true])('keeps a working connection (TLS: %s)', async (isTls) => {
  const server = isTls ? http2.createSecureServer({ cert, key }) : http2.createServer();
  const accepted = once(server, 'session');
  const client = await connect(server, isTls);
  await promisify(client.waitForReady.bind(client))(Infinity);
  const [session] = await accepted;
  vi.advanceTimersByTime(20_000);
  expect(await new Promise((resolve) => session.ping(resolve))).toBeNull();
});
