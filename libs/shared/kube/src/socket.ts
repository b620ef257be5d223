/**
 * Opens a WebSocket to a pod. client-node's Exec and PortForward aren't used, because they buffer
 * without a limit.
 */
import { openTunnel } from '@windlass/proxy';
import { WebSocket } from 'ws';
import { type Limits, toSubject } from './calls.ts';
import type { Credentials } from './credentials.ts';
import { asKubeError, readBody, startDeadline } from './exchange.ts';
import { type CallSubject, errorFromResponse } from './kube-error.ts';
import { errorBodyBytesMax, socketMessageBytesMax, tcpKeepAliveMs } from './limits.ts';
import { objectPath, pods } from './resources.ts';

export type SocketRequest = {
  readonly namespace: string;
  /** Of the pod. */
  readonly name: string;
  readonly subresource: 'exec' | 'portforward';
  readonly query: URLSearchParams;
  /**
   * Of Kubernetes' subprotocol: 5 is `v5.channel.k8s.io`. Only version 5 can end stdin, but it
   * loses output if the reader is slow.
   */
  readonly version: 4 | 5;
};

/** Returns the socket paused. The limits only apply until it is open. @throws KubeError */
export async function openSocket(
  credentials: Credentials,
  request: SocketRequest,
  limits: Limits,
): Promise<WebSocket> {
  const subject = toSubject(request.subresource, pods, request);
  const { signal, race, release } = startDeadline(subject, limits);
  let socket: WebSocket | undefined;
  try {
    const { server, headers } = await race(Promise.resolve(credentials.access()));
    const url = toUrl(server, request);
    const { connect, proxyUrl } = credentials.connections.getRoute();
    const proxyOptions = proxyUrl ? await connectThroughProxy(new URL(proxyUrl), url, signal) : {};
    socket = new WebSocket(url, `v${request.version}.channel.k8s.io`, {
      ...connect,
      ...proxyOptions,
      headers: { 'User-Agent': 'windlass', ...headers },
      maxPayload: socketMessageBytesMax,
      perMessageDeflate: false,
    });
    await race(completeHandshake(socket, subject, credentials));
    return socket;
  } catch (error) {
    socket?.terminate();
    throw asKubeError(subject, signal.aborted ? signal.reason : error);
  } finally {
    release();
  }
}

function toUrl(server: string, { namespace, name, subresource, query }: SocketRequest): URL {
  const podPath = objectPath(pods, namespace, name);
  return new URL(`${server}${podPath}/${subresource}?${query.toString()}`);
}

/** Opens a tunnel through the proxy, and returns the options that make a WebSocket use it. */
async function connectThroughProxy(proxy: URL, url: URL, signal: AbortSignal) {
  const { socket } = await openTunnel(proxy, url, { signal, agent: false });
  // TLS can start on an existing socket, but plain HTTP has no such option.
  return url.protocol === 'http:' ? { createConnection: () => socket } : { socket };
}

/** Resolves when the socket is open and paused. Rejects with the API server's error, if it sent one. */
function completeHandshake(
  socket: WebSocket,
  subject: CallSubject,
  credentials: Credentials,
): Promise<void> {
  return new Promise((resolve, reject) => {
    // This listener stays, because an error without a listener would crash the process.
    socket.on('error', reject);
    socket.once('upgrade', (response) => response.socket.setKeepAlive(true, tcpKeepAliveMs));
    socket.once('open', () => {
      // At once, or the first messages could arrive before the caller listens.
      socket.pause();
      resolve();
    });
    socket.once('unexpected-response', (_request, response) => {
      const { statusCode = 0 } = response;
      if (statusCode === 401) credentials.invalidate();
      readBody(subject, response, errorBodyBytesMax)
        .then((body) => errorFromResponse(subject, statusCode, response.headers, String(body)))
        .then(reject)
        .catch(reject);
    });
  });
}
