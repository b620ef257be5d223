import { once } from 'node:events';
import { get } from 'node:https';
import { syncBuiltinESMExports } from 'node:module';
import { text } from 'node:stream/consumers';
import tls, { type ConnectionOptions } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { testAuthority } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { routeSocket } from './network.ts';

/** An HTTP proxy and a SOCKS 5 proxy, which both lead to the same HTTPS server. */
const servers = `
  const { once } = require('node:events');
  const { parentPort, workerData } = require('node:worker_threads');
  const api = require('node:https').createServer(workerData, (_, response) => response.end('hello'));
  const proxies = {
    http: require('node:http').createServer().on('connect', (_, socket) => {
      socket.write('HTTP/1.1 200 OK\\r\\n\\r\\n');
      api.emit('connection', socket);
    }),
    socks5: require('node:net').createServer(async (socket) => {
      await once(socket, 'data');
      socket.write(Buffer.of(5, 0));
      await once(socket, 'data');
      socket.write(Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
      api.emit('connection', socket);
    }),
  };
  const proxy = proxies[workerData.protocol];
  proxy.listen(0, '127.0.0.1', () => parentPort.postMessage(proxy.address().port));`;

/** Blocks this thread after each start of TLS, as a busy machine may. */
function stallAfterTlsStarts(): void {
  const { connect } = tls;
  const spy = vi.spyOn(tls, 'connect').mockImplementation((options: unknown) => {
    const socket = connect(options as ConnectionOptions);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    return socket;
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}

it.each(['http', 'socks5'])('reaches a quick server through a proxy for %s', async (protocol) => {
  const authority = await testAuthority('acme');
  const { certificate: cert, key } = await authority.issue('api', ['api.invalid']);
  // In their own thread, the servers can respond while this one is blocked.
  await using worker = new Worker(servers, { eval: true, workerData: { cert, key, protocol } });
  const [port] = await once(worker, 'message');
  const proxy = new URL(`${protocol}://127.0.0.1:${port}`);
  const trust = { secureContext: tls.createSecureContext({ ca: authority.certificate }) };
  const url = new URL('https://api.invalid');
  stallAfterTlsStarts();

  const route = await routeSocket({ proxy, trust }, url, AbortSignal.timeout(30_000));
  const [response] = await once(get(url, { agent: false, ...route }), 'response');
  expect(await text(response)).toBe('hello');
});
