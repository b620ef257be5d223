import { once } from 'node:events';
import { Client, credentials, Metadata, status } from '@grpc/grpc-js';
import { asIs, getMethodPath, serve, startGrpcServer } from '@windlass/grpc';
import { RaftService } from '@windlass/proto/lock/internal/v1/raft';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it, onTestFinished } from 'vitest';
import { type ByteStream, relay } from './relay.ts';

const path = getMethodPath(RaftService.method.exchange);

/** Starts a server, and returns a client for it. */
async function startServer(exchange: (stream: ByteStream) => void): Promise<Client> {
  const unused = () => Promise.reject(new Error('not called'));
  const methods = { exchange, installSnapshot: unused, join: unused, probe: unused, form: unused };
  const server = await startGrpcServer({
    address: '127.0.0.1',
    port: 0,
    services: [serve(RaftService, methods, { raw: ['exchange'] })],
    log: createLog({ app: 'test', level: 'error', format: 'json' }),
    metrics: createMetrics('test'),
    tls: null,
  });
  const client = new Client(`127.0.0.1:${server.port}`, credentials.createInsecure());
  onTestFinished(async () => {
    client.close();
    await server.close(0);
  });
  return client;
}

it('ends an abandoned stream with UNAVAILABLE, although its target never responds', async () => {
  const abandoned = new AbortController();
  const target = await startServer(() => abandoned.abort('the leader has changed'));
  const forwarder = await startServer((stream) => {
    void relay(stream, target, path, new Metadata(), abandoned.signal);
  });
  const call = forwarder.makeBidiStreamRequest<Buffer, Buffer>(path, asIs, asIs);
  expect(await once(call, 'error')).toMatchObject([
    { code: status.UNAVAILABLE, details: 'the leader has changed' },
  ]);
});
