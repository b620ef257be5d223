/** A WebSocket to a pod. client-node's Exec and PortForward buffer without a limit. */
import { openTunnel } from '@windlass/proxy';
import { WebSocket } from 'ws';
import { type Limits, toSubject } from './calls.ts';
import type { Credentials } from './credentials.ts';
import { asKubeError, readBody, startDeadline } from './exchange.ts';
import { errorFromResponse } from './kube-error.ts';
import { errorBodyBytesMax, socketMessageBytesMax, tcpKeepAliveMs } from './limits.ts';
import { objectPath, pods } from './resources.ts';

export type SocketRequest = {
  readonly namespace: string;
  readonly name: string;
  readonly subresource: 'exec' | 'portforward';
  readonly query: URLSearchParams;
  /** Only version 5 can end stdin, but it loses output if the reader is slow. */
  readonly version: 4 | 5;
};

export async function openSocket(credentials: Credentials, request: SocketRequest, limits: Limits) {
  const { namespace, name, subresource, query, version } = request;
  const subject = toSubject(subresource, pods, request);
  const { signal, race, release } = startDeadline(subject, limits);
  let socket: WebSocket | undefined;
  try {
    const { server, headers } = await race(Promise.resolve(credentials.access()));
    const path = `${objectPath(pods, namespace, name)}/${subresource}?${query.toString()}`;
    const { connect, proxyUrl } = credentials.connections.getRoute();
    const url = new URL(server + path);
    const tunnel = proxyUrl && (await openTunnel(new URL(proxyUrl), url, { signal, agent: false }));
    const opening = new WebSocket(url, `v${version}.channel.k8s.io`, {
      ...connect,
      ...(tunnel &&
        (url.protocol === 'http:' ? { createConnection: () => tunnel.socket } : tunnel)),
      headers: { 'User-Agent': 'windlass', ...headers },
      maxPayload: socketMessageBytesMax,
      perMessageDeflate: false,
    });
    socket = opening;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    opening.on('error', reject).once('open', () => resolve(opening.pause()));
    opening.once('upgrade', (response) => response.socket.setKeepAlive(true, tcpKeepAliveMs));
    opening.once('unexpected-response', (_request, response) => {
      const { statusCode = 0 } = response;
      if (statusCode === 401) credentials.invalidate();
      readBody(subject, response, errorBodyBytesMax)
        .then((body) => errorFromResponse(subject, statusCode, response.headers, String(body)))
        .then(reject, reject);
    });
    await race(promise);
    return opening;
  } catch (error) {
    socket?.terminate();
    throw asKubeError(subject, signal.aborted ? signal.reason : error);
  } finally {
    release();
  }
}
