import { createServer as createHttpServer, type ServerHttp2Stream } from 'node:http2';
import { createServer } from 'node:net';
import { Client, credentials, status } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import { expect, it, onTestFinished } from 'vitest';
import { isUnsent, LeaderConnections, waitForConnection } from './leader-connections.ts';

it('quickly reports a node that accepts connections but never responds', async () => {
  const frozen = createServer();
  await new Promise<void>((resolve) => frozen.listen(0, '127.0.0.1', resolve));
  const { port } = required(frozen.address(), 'the address') as { readonly port: number };
  const address = `127.0.0.1:${port}`;
  const client = new Client(address, credentials.createInsecure());
  await expect(waitForConnection(client, address)).rejects.toSatisfy(isUnsent);
  client.close();
  frozen.close();
}, 10_000);

it('fails calls that wait on a dead address, and reconnects for the next call', async () => {
  // A server without any gRPC methods.
  const node = createHttpServer();
  node.on('stream', (stream: ServerHttp2Stream) =>
    stream.respond({ ':status': 404 }, { endStream: true }),
  );
  let isLost = true;
  const port = createServer((socket) => {
    if (!isLost) node.emit('connection', socket);
  });
  await new Promise<void>((resolve) => port.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void port.close());
  const bound = required(port.address(), 'the address') as { readonly port: number };
  const connections = new LeaderConnections(credentials.createInsecure(), {}, 1_000);
  onTestFinished(() => connections.close());
  const asIs = (bytes: Buffer) => bytes;
  const call = () =>
    connections.use(
      `127.0.0.1:${bound.port}`,
      (client) =>
        new Promise((resolve) => {
          const nothing = Buffer.alloc(0);
          client.makeUnaryRequest('/a/b', asIs, asIs, nothing, (error) => resolve(error?.code));
        }),
    );
  expect(await call()).toBe(status.UNAVAILABLE);
  isLost = false;
  // Retried, because this process may be too busy to connect in time.
  await expect.poll(call, { timeout: 20_000 }).toBe(status.UNIMPLEMENTED);
}, 40_000);
