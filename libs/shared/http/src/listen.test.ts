import { connect } from 'node:net';
import { createHealth } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import { countAcceptTurns, lacksProc, listLoopbackHosts, withIpv6Failure } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import type { HttpLimits } from './limits.ts';
import { createHttpServer, listen } from './server.ts';

function start(host: string, port = 0, limits: Partial<HttpLimits> = {}) {
  const log = createLog({ app: 'demo', level: 'error', format: 'json' });
  const metrics = createMetrics('demo');
  const server = createHttpServer({ app: 'demo', log, metrics, health: createHealth(), limits });
  onTestFinished(() => server.close());
  return listen(server, { host, port });
}

it('listens on both IP families with ::', async () => {
  const { port } = await start('::');
  for (const host of listLoopbackHosts()) {
    expect((await fetch(`http://${host}:${port}/health`)).status).toBe(200);
  }
});

it.each(['EAFNOSUPPORT', 'EADDRNOTAVAIL'])('listens on IPv4 if :: fails with %s', async (code) => {
  const { port } = await withIpv6Failure(code, () => start('::'));
  expect((await fetch(`http://127.0.0.1:${port}/health`)).status).toBe(200);
});

it('does not hide a port that is taken for IPv6', async () => {
  await expect(withIpv6Failure('EADDRINUSE', () => start('::'))).rejects.toThrow('EADDRINUSE');
});

it('never replaces a single address with all addresses', async () => {
  await expect(start('2001:db8::1')).rejects.toThrow(/EADDRNOTAVAIL|EAFNOSUPPORT/);
});

it('does not share its port with a second server', async () => {
  const { port } = await start('127.0.0.1');
  await expect(start('127.0.0.1', port)).rejects.toThrow('EADDRINUSE');
});

it.skipIf(lacksProc())('accepts many connections in each turn of the event loop', async () => {
  const { port } = await start('127.0.0.1');
  expect(await countAcceptTurns(port, 200)).toBeLessThan(50);
});

it('limits the connections of all listeners together', async () => {
  const { port } = await start('127.0.0.1', 0, { connectionsMax: 2 });
  const isServed = () => {
    const socket = connect(port, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    socket.write('GET /health HTTP/1.1\r\nHost: x\r\n\r\n');
    return new Promise<boolean>((resolve) => {
      socket.on('data', () => resolve(true));
      socket.on('error', () => resolve(false));
      socket.on('close', () => resolve(false));
    });
  };
  expect([await isServed(), await isServed(), await isServed()]).toEqual([true, true, false]);
});
