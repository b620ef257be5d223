/** A reverse proxy that serves the API below /windlass/, and nothing else. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

const prefix = '/windlass';

export async function startProxy(apiPort: number) {
  const outside: string[] = [];
  const server = createServer((incoming, outgoing) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith(`${prefix}/`)) {
      if (url !== '/favicon.ico') outside.push(url);
      outgoing.writeHead(404).end();
      return;
    }
    const target = { host: '127.0.0.1', port: apiPort, path: url.slice(prefix.length) };
    const forwarded = request({ ...target, method, headers }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    incoming.pipe(forwarded).on('error', () => outgoing.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`,
    /** Requests that have lost the prefix. */
    outside,
    stop: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}
