/**
 * Sends requests as curl and kubectl do: through the proxy of the environment, and with the
 * certificate authorities of the machine. The global fetch does neither, rejects ports such as
 * 10080, and takes longer to start.
 */
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import http, { type IncomingMessage } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { isIP, type Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import { unescape as decode } from 'node:querystring';
import tls from 'node:tls';
import { isObject } from '@windlass/base';
import type { Io } from './io.ts';
import { getHost, getPort } from './proxy.ts';

export type Fetch = (request: Request) => Promise<Response>;

/** Unused connections are closed before a server would close them. */
const agentOptions = { keepAlive: true, timeout: 4_000 };
const agents = { http: new http.Agent(agentOptions), https: new https.Agent(agentOptions) };

/** OpenSSL's codes for a certificate from an unknown authority. */
const untrustedCodes = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF/;
const statusesWithoutBody = [204, 205, 304];
const PROXY_LOGIN_REQUIRED = 407;

/** Doesn't follow redirects. @param proxy null for direct connections */
export function createFetch(proxy: URL | null, { env, version }: Io): Fetch {
  const trust: { secureContext?: tls.SecureContext } = {};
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
      const sent = proxy === null ? open(url, options) : await openThrough(proxy, url, options);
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

function open(server: URL, options: RequestOptions): http.ClientRequest {
  const host = getHost(server);
  const address = { host, port: getPort(server), servername: isIP(host) === 0 ? host : '' };
  const request =
    server.protocol === 'https:'
      ? https.request({ ...address, agent: agents.https, ...options })
      : http.request({ ...address, agent: agents.http, ...options });
  // After the response has begun, its body reports the error.
  return request.on('error', () => undefined);
}

type Options = Omit<RequestOptions, 'headers'> & {
  headers: Record<string, string>;
  signal: AbortSignal;
};

async function openThrough(proxy: URL, url: URL, options: Options): Promise<http.ClientRequest> {
  if (proxy.protocol.startsWith('socks')) {
    const { SocksProxyAgent } = await import('socks-proxy-agent');
    // As in kubectl, the proxy resolves the name.
    const agent = new SocksProxyAgent(proxy.href.replace(/^socks5:/, 'socks5h:'));
    return open(url, { ...options, agent });
  }
  const password = Buffer.from(decode(`${proxy.username}:${proxy.password}`)).toString('base64');
  const login = proxy.username === '' ? {} : { 'proxy-authorization': `Basic ${password}` };
  if (url.protocol === 'http:') {
    return open(proxy, { ...options, path: url.href, headers: { ...options.headers, ...login } });
  }
  const path = `${url.hostname}:${getPort(url)}`;
  const tunnel = { ...options, method: 'CONNECT', path, headers: { host: path, ...login } };
  const [{ statusCode }, socket] = await once(open(proxy, tunnel).end(), 'connect');
  if (statusCode === 200) {
    const connection: { socket: Socket } = { socket };
    return open(url, { ...options, ...connection, agent: false });
  }
  socket.destroy();
  throw describeRejection(statusCode);
}

function describeRejection(status: number): Error {
  const advice = status === PROXY_LOGIN_REQUIRED ? '. Check the proxy username and password' : '';
  return new Error(`the proxy responded with HTTP ${status}${advice}`);
}

function toResponse(message: IncomingMessage): Response {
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
  // Node.js has this function since 22.15.
  if (typeof tls.getCACertificates !== 'function') return [...tls.rootCertificates, ...own];
  return [...tls.getCACertificates('default'), ...tls.getCACertificates('system'), ...own];
}
