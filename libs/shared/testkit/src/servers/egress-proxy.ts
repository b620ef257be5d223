/** A company's HTTP proxy. Only it can reach `outside.invalid`, which it resolves to this machine. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { type Duplex, pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { assert } from '@windlass/base';
import { temporaryFolder } from '../run/folder.ts';
import { testAuthority } from './test-authority.ts';

const host = 'outside.invalid';

export async function startEgressProxy() {
  const authority = await testAuthority('outside');
  const tls = await authority.issue(host, [host]);
  const folder = temporaryFolder();
  const caFile = join(folder.path, 'ca.crt');
  writeFileSync(caFile, authority.certificate);
  const stack = new DisposableStack();
  stack.defer(folder.remove);
  const listen = async (server: Server) => {
    server.on('connection', (socket: Socket) => stack.defer(() => void socket.destroy()));
    stack.defer(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = server.address();
    assert(typeof address === 'object' && address !== null, 'the server has a port');
    return address.port;
  };
  const proxy = createServer().on('connect', (request, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    forward(socket, `http://${request.url}`);
  });
  return {
    env: { HTTPS_PROXY: `http://127.0.0.1:${await listen(proxy)}`, NODE_EXTRA_CA_CERTS: caFile },
    host,
    /** The certificate of `host`. */
    tls,
    /** Returns an https URL on `host` for a local server without TLS. */
    expose: async (url: string) => {
      const options = { cert: tls.certificate, key: tls.key };
      const port = await listen(createTlsServer(options, (socket) => forward(socket, url)));
      return `https://${host}:${port}`;
    },
    [Symbol.dispose]: () => stack.dispose(),
  };
}

function forward(socket: Duplex, url: string): void {
  pipeline(socket, connect(Number(new URL(url).port), '127.0.0.1'), socket, () => undefined);
}
