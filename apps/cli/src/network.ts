/**
 * Sends requests as curl and kubectl do: through the proxy of the environment, and with the
 * certificate authorities of the machine. The global fetch does neither, rejects ports such as
 * 10080, and takes longer to start.
 */
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { type Agent, type ClientRequest, type IncomingMessage } from 'node:http';
import { type RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import tls from 'node:tls';
import { isObject } from '@windlass/base';
import {
  deferConnect,
  describeRejection,
  openRequest,
  openTunnel,
  toProxyLogin,
} from '@windlass/proxy';
import type { SocksProxyAgent as SocksAgent } from 'socks-proxy-agent';
import type { Io } from './io.ts';

export type Fetch = (request: Request) => Promise<Response>;
/** Filled by the first request that needs the machine's certificate authorities. */
type Trust = { secureContext?: tls.SecureContext };
export type Route = { readonly proxy: URL | null; readonly trust: Trust };

/** OpenSSL's codes for a certificate from an unknown authority. */
const untrustedCodes = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF/;
const statusesWithoutBody = [204, 205, 304];
const PROXY_LOGIN_REQUIRED = 407;

/** Doesn't follow redirects. @param proxy null for direct connections */
export function createFetch(proxy: URL | null, { env, version }: Io, trust: Trust = {}): Fetch {
  return async (request) => {
    const { method, signal } = request;
    const url = new URL(request.url);
    const body = Buffer.from(await request.arrayBuffer());
    const headers = {
      'user-agent': `windlass/${version}`,
      ...Object.fromEntries(request.headers),
      ...(method === 'GET' ? {} : { 'content-length': String(body.length) }),
      host: url.host,
    };
    const attempt = async () => {
      const options = { method, headers, signal, path: `${url.pathname}${url.search}`, ...trust };
      const sent =
        proxy === null ? openRequest(url, options) : await openThrough(proxy, url, options);
      const [message] = await once(sent.end(body), 'response');
      return toResponse(message);
    };
    try {
      return await attempt();
    } catch (error) {
      if (!isUntrusted(error)) throw error;
      // Loaded lazily, because that takes 80 ms. Nothing has been sent yet.
      trust.secureContext ??= tls.createSecureContext({ ca: readAuthorities(env) });
      return await attempt().catch((last: unknown) => {
        if (!(last instanceof Error) || !isUntrusted(last)) throw last;
        const reason = last.message.replace(/;.*/, '');
        last.message = `${reason}. Set SSL_CERT_FILE to the path of the CA certificate`;
        throw last;
      });
    }
  };
}

type Options = Omit<RequestOptions, 'headers'> & {
  headers: Record<string, string>;
  signal: AbortSignal;
};

async function openThrough(proxy: URL, url: URL, options: Options): Promise<ClientRequest> {
  if (proxy.protocol.startsWith('socks'))
    return openRequest(url, { ...options, ...(await viaSocks(proxy)) });
  if (url.protocol === 'http:') {
    const headers = { ...options.headers, ...toProxyLogin(proxy) };
    return openRequest(proxy, { ...options, path: url.href, headers });
  }
  const connection = await openTunnel(proxy, url, options);
  return openRequest(url, { ...options, ...connection, agent: false });
}

async function viaSocks(proxy: URL) {
  const { SocksProxyAgent } = await import('socks-proxy-agent');
  class DeferringAgent extends SocksProxyAgent {
    override connect(...[request, options]: Parameters<SocksAgent['connect']>) {
      // The agent emits this when the tunnel is open, just before it starts TLS.
      request.once('proxy', ({ socket }) => deferConnect(socket));
      return super.connect(request, options);
    }
  }
  // As in kubectl, the proxy resolves the name.
  return { agent: new DeferringAgent(proxy.href.replace(/^socks5:/, 'socks5h:')) };
}

/** Without a proxy, it has only the fields of `Trust`. */
type SocketOptions = Trust & {
  /** For a SOCKS proxy. */
  readonly agent?: Agent;
  /** A tunnel through an HTTP proxy, on which TLS is started. */
  readonly socket?: Socket;
  /** A tunnel through an HTTP proxy, for a URL without TLS. */
  readonly createConnection?: () => Socket;
};

/** The options with which a WebSocket takes the same route as the requests before it. */
export async function routeSocket(
  { proxy, trust }: Route,
  url: URL,
  signal: AbortSignal,
): Promise<SocketOptions> {
  if (proxy === null) return trust;
  if (proxy.protocol.startsWith('socks')) return { ...trust, ...(await viaSocks(proxy)) };
  const { socket } = await openTunnel(proxy, url, { ...trust, signal });
  return url.protocol === 'http:' ? { createConnection: () => socket } : { ...trust, socket };
}

export function toResponse(message: IncomingMessage): Response {
  const { statusCode: status = 0, statusMessage: statusText = '' } = message;
  if (status === PROXY_LOGIN_REQUIRED) {
    message.destroy();
    throw describeRejection(status);
  }
  const headers = Object.entries(message.headers).map(([name, value]) => [name, String(value)]);
  const init = { status, statusText, headers: Object.fromEntries(headers) };
  if (statusesWithoutBody.includes(status)) {
    message.resume();
    return new Response(null, init);
  }
  const chunks = message[Symbol.asyncIterator]();
  const body = new ReadableStream({
    pull: async (controller) => {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: () => void message.destroy(),
  });
  return new Response(body, init);
}

function isUntrusted(error: unknown): boolean {
  return isObject(error) && untrustedCodes.test(String(error['code']));
}

/** The CA certificates of Node.js, the operating system, SSL_CERT_FILE and SSL_CERT_DIR. */
function readAuthorities(env: Io['env']): string[] {
  const folders = (env['SSL_CERT_DIR'] ?? '').split(delimiter).filter((folder) => folder !== '');
  const files = folders.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  const own = [
    ...(env['SSL_CERT_FILE'] ? [env['SSL_CERT_FILE']] : []),
    ...files.filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile()),
  ].map((file) => readFileSync(file, 'utf8'));
  return [...tls.getCACertificates('default'), ...tls.getCACertificates('system'), ...own];
}
