/** Chooses a proxy from the variables that curl and kubectl use, and connects through it. */
import { once } from 'node:events';
import http from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { BlockList, isIP, type Socket } from 'node:net';
import { unescape as decode } from 'node:querystring';
import type { Duplex } from 'node:stream';
import { callbackify } from 'node:util';
import { fail, ok, type Result, required } from '@windlass/base';

/** Like the connect timeouts of the clients, which can't close a socket that they don't have yet. */
const tunnelDeadlineMs = 3_000;
/** Unused connections are closed before a server would close them. */
const agentOptions = { keepAlive: true, timeout: 4_000 };
const agents = { http: new http.Agent(agentOptions), https: new https.Agent(agentOptions) };

/** Null for a direct connection. Fails if the variable isn't the address of a proxy. */
export function chooseProxy(target: URL, env: NodeJS.ProcessEnv): Result<URL | null, string> {
  const findName = (...names: string[]) =>
    names.flatMap((name) => [name, name.toUpperCase()]).find((name) => env[name]);
  const name = findName(`${target.protocol.slice(0, -1)}_proxy`, 'all_proxy');
  if (name === undefined) return ok(null);
  const exceptions = (env[findName('no_proxy') ?? ''] ?? '').toLowerCase().split(/[\s,]+/);
  if (exceptions.some((each) => each !== '' && matches(target, each))) return ok(null);
  const value = env[name] ?? '';
  const proxy = URL.parse(value.includes('://') ? value : `http://${value}`);
  // A proxy on another machine can't reach this one's loopback, such as `kubectl port-forward`.
  if (isLoopback(target) && (proxy === null || !isLoopback(proxy))) return ok(null);
  if (proxy !== null && /^(?:https?|socks(?:4a?|5h?)):$/.test(proxy.protocol)) return ok(proxy);
  // The message omits the value, which may contain a password.
  return fail(`${name} must be a URL such as http://proxy.example.com:3128.`);
}

/** For servers, which reach their own machine and cluster directly, even without NO_PROXY. */
export function findEgressProxy(target: URL, env = process.env): URL | null {
  const isInCluster = /^[^.:]+$|\.(?:svc|cluster\.local)\.?$/.test(target.hostname);
  if (target.protocol !== 'https:' || isInCluster || isLoopback(target)) return null;
  const proxy = chooseProxy(target, { ...env, all_proxy: '', ALL_PROXY: '' });
  if (proxy.ok && !proxy.value?.protocol.startsWith('socks')) return proxy.value;
  throw new Error('HTTPS_PROXY must be an http:// or https:// URL');
}

/** Without the brackets of an IPv6 address. */
function getHost({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

function getPort({ port, protocol }: URL): string {
  return port || (protocol === 'https:' ? '443' : '80');
}

/** Whether credentials and keys are safe from the network on the way to and from this URL. */
export function isSecureUrl(text: string): boolean {
  const url = URL.parse(text);
  return url?.protocol === 'https:' || (url?.protocol === 'http:' && isLoopback(url));
}

function isLoopback(url: URL): boolean {
  return ['localhost', '127.0.0.0/8', '::1'].some((each) => matches(url, each));
}

/** @param entry of NO_PROXY: `*`, a range of IP addresses, or a domain or IP address with an optional port */
function matches(target: URL, entry: string): boolean {
  const host = getHost(target);
  const [, network = '', bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (bits !== undefined) {
    const version = isIP(network);
    if (version === 0 || Number(bits) > (version === 4 ? 32 : 128)) return false;
    const family = version === 4 ? 'ipv4' : 'ipv6';
    const range = new BlockList();
    range.addSubnet(network, Number(bits), family);
    return range.check(host, family);
  }
  const suffix = `.${entry.replace(/^\*?\./, '')}`;
  const names = [host, target.hostname, `${target.hostname}:${getPort(target)}`];
  return entry === '*' || names.some((name) => `.${name}`.endsWith(suffix));
}

/** An agent that uses HTTPS_PROXY. */
export class EgressAgent extends https.Agent {
  override createConnection(
    options: RequestOptions,
    done: (error: Error | null, socket: Duplex) => void,
  ) {
    const host = options.host?.includes(':') ? `[${options.host}]` : options.host;
    const tunnel = openEgress(new URL(`https://${host}:${options.port}`));
    if (tunnel === null) return super.createConnection(options);
    const secure = async () =>
      required(super.createConnection({ ...options, ...(await tunnel) }), 'a socket');
    callbackify(secure)(done);
    return undefined;
  }
}

/** A server's tunnel, as options for TLS. Null if it must connect directly. */
export function openEgress(target: URL): Promise<{ socket: Socket }> | null {
  const proxy = findEgressProxy(target);
  if (proxy === null) return null;
  const signal = AbortSignal.timeout(tunnelDeadlineMs);
  return openTunnel(proxy, target, { signal, agent: false }).catch((cause: Error) => {
    const message = `no tunnel from ${proxy.host}: ${signal.aborted ? 'timed out' : cause.message}`;
    // With this code, clients know that nothing was sent, and retry.
    throw Object.assign(new Error(message, { cause }), { code: 'ECONNREFUSED' });
  });
}

type Tunnel = { readonly socket: Socket };

export async function openTunnel(
  proxy: URL,
  target: URL,
  options: RequestOptions,
): Promise<Tunnel> {
  const path = `${target.hostname}:${getPort(target)}`;
  const headers = { host: path, ...toProxyLogin(proxy) };
  const sent = openRequest(proxy, { ...options, method: 'CONNECT', path, headers }).end();
  const [{ statusCode }, socket] = await once(sent, 'connect');
  if (statusCode !== 200) {
    socket.destroy();
    throw describeRejection(statusCode);
  }
  deferConnect(socket);
  return { socket: socket.setNoDelay() };
}

/**
 * Makes an open tunnel connect in the next turn of the event loop, as a direct socket would.
 *
 * Otherwise, TLS sends its hello at once, and the server's hello can arrive before the HTTP request
 * has taken the socket. Node.js 26 rejects a socket with unread bytes as "socket hang up".
 */
export function deferConnect(socket: Socket): void {
  Object.assign(socket, { connecting: true });
  setImmediate(() => {
    if (!socket.destroyed) Object.assign(socket, { connecting: false }).emit('connect');
  });
}

export function toProxyLogin({ username, password }: URL): Record<string, string> {
  const login = Buffer.from(decode(`${username}:${password}`)).toString('base64');
  return username === '' ? {} : { 'proxy-authorization': `Basic ${login}` };
}

export function describeRejection(status: number): Error {
  const advice = status === 407 ? '. Check the proxy username and password' : '';
  return new Error(`the proxy responded with HTTP ${status}${advice}`);
}

export function openRequest(server: URL, options: RequestOptions): http.ClientRequest {
  const host = getHost(server);
  const address = { host, port: getPort(server), servername: isIP(host) === 0 ? host : '' };
  const request =
    server.protocol === 'https:'
      ? https.request({ ...address, agent: agents.https, ...options })
      : http.request({ ...address, agent: agents.http, ...options });
  // After the response has begun, its body reports the error.
  return request.on('error', () => undefined);
}

/** A server's GET request. Not fetch(), which can't be given a CA or an agent. */
export async function sendGet(url: string, options: RequestOptions): Promise<Response> {
  const agent = url.startsWith('https:') && new EgressAgent();
  const request = (agent ? https : http).get(url, { ...options, agent }).on('error', () => {});
  const [message] = await once(request, 'response');
  return new Response(message, { status: message.statusCode });
}
