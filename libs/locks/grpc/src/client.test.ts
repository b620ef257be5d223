import net from 'node:net';
import { credentials } from '@grpc/grpc-js';
import { LockService } from '@windlass/proto/lock/v1';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { grpcClient } from './client.ts';
import { catchGrpcError, metrics } from './testing/clients.ts';
import { type DemoServer, startDemoServer } from './testing/demo-server.ts';

/** What the client sent to a proxy that accepts no request. */
const received: string[] = [];
const proxy = net.createServer((socket) => {
  socket.on('error', () => undefined);
  socket.on('data', (bytes) => {
    received.push(String(bytes));
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
});
let demo: DemoServer;

beforeAll(async () => {
  demo = await startDemoServer();
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
});
afterAll(async () => {
  proxy.close();
  await demo.server.close(1_000);
});
afterEach(() => vi.unstubAllEnvs());

function validateWith(options: { readonly httpProxy?: boolean }) {
  const address = proxy.address();
  const port = typeof address === 'object' ? (address?.port ?? 0) : 0;
  for (const name of ['grpc_proxy', 'https_proxy', 'http_proxy']) {
    vi.stubEnv(name, `http://127.0.0.1:${port}`);
  }
  for (const name of ['no_grpc_proxy', 'no_proxy']) vi.stubEnv(name, '');
  const how = { credentials: credentials.createInsecure(), metrics, ...options };
  const client = grpcClient(LockService, demo.address, how);
  return client.calls.validate({ key: 'a' }, { deadlineMs: 2_000 }).finally(client.close);
}

describe('the HTTP proxy of the environment', () => {
  it('is ignored by default', async () => {
    expect(await validateWith({})).toMatchObject({ valid: true });
    expect(received).toEqual([]);
  });

  it('is used if the client opts in', async () => {
    await catchGrpcError(validateWith({ httpProxy: true }));
    expect(received[0]).toContain(`CONNECT ${demo.address}`);
  });
});
