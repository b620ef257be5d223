import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openEgress } from './index.ts';

const target = new URL('https://outside.invalid');

/** Its disposal waits until the client has closed all sockets. */
async function startProxy(status: number | null) {
  const proxy = createServer((socket) => {
    socket.resume();
    if (status !== null) socket.write(`HTTP/1.1 ${status} Status\r\n\r\n`);
    if (status === 200) setTimeout(() => socket.end('late'), 4_000);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('https_proxy', `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return proxy;
}

it.each([null, 503])('a proxy with status %s is an outage, and leaks no socket', async (status) => {
  await using _ = await startProxy(status);
  await expect(openEgress(target)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});

it('an open tunnel outlives the deadline for opening it', async () => {
  await using _ = await startProxy(200);
  const tunnel = await openEgress(target);
  expect(tunnel && (await text(tunnel.socket))).toBe('late');
});
