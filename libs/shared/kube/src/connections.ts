/**
 * The connection pools. client-node would open a new connection for each request, which costs
 * several times the CPU of the request itself.
 */
import { createHash } from 'node:crypto';
import type { RequestOptions } from 'node:https';
import { isIP, Socket } from 'node:net';
import { type ConnectionOptions, checkServerIdentity, createSecureContext } from 'node:tls';
import { assert } from '@windlass/base';
import { Agent, buildConnector, type Dispatcher, Pool, ProxyAgent } from 'undici';
import {
  callSocketsMax,
  idleSocketMs,
  logSocketsMax,
  tcpKeepAliveMs,
  watchSocketsMax,
} from './limits.ts';

/** Calls, watches and followed logs have their own sockets, so that they can't block each other. */
const poolOptions = {
  calls: { connections: callSocketsMax },
  watches: { connections: watchSocketsMax },
  // No keep-alive: such requests are rare, and a new socket can't be stale.
  logs: { connections: logSocketsMax, keepAliveTimeout: 1, keepAliveMaxTimeout: 1 },
} as const;
export type PoolName = keyof typeof poolOptions;

export type Connections = {
  /** Replaces the pools if the certificates or the proxy have changed. */
  readonly configure: (tls: RequestOptions, proxyUrl: string | undefined) => void;
  /** The TLS options and the proxy, for a connection outside the pools. */
  readonly getRoute: () => { readonly connect: object; readonly proxyUrl: string };
  readonly getPool: (name: PoolName) => Dispatcher;
  /** Replaces the pool. Its idle sockets close now, and the busy ones after their requests. */
  readonly retire: (pool: Dispatcher) => void;
  /** Closes all sockets, even those in use. */
  readonly close: () => void;
};

export function createConnections(): Connections {
  const pools = new Map<PoolName, Dispatcher>();
  const sockets = createSockets();
  const tcp = { keepAliveInitialDelay: tcpKeepAliveMs };
  let route = { fingerprint: '', connect: tcp, proxyUrl: '' };

  const retire = (pool: Dispatcher) => {
    for (const [name, current] of pools) {
      if (current !== pool) continue;
      pools.delete(name);
      void pool.close();
    }
  };
  // ProxyAgent builds its own connectors, for the proxy and for the tunnels.
  const factory = (origin: string | URL, given: Pool.Options) => {
    assert(typeof given.connect === 'function', 'ProxyAgent passes a connector');
    return new Pool(origin, { ...given, connect: sockets.track(given.connect) });
  };
  const createPool = (name: PoolName): Dispatcher => {
    const { connect, proxyUrl } = route;
    const options = {
      // With HTTP/2, one silently dropped connection would stall all requests.
      allowH2: false,
      keepAliveTimeout: idleSocketMs,
      keepAliveMaxTimeout: idleSocketMs,
      // Each request has its own deadline, and a followed log may be quiet for hours.
      headersTimeout: 0,
      bodyTimeout: 0,
      ...poolOptions[name],
    };
    if (proxyUrl === '') {
      const direct = buildConnector({ ...connect, allowH2: false });
      return new Agent({ ...options, connect: sockets.track(direct) });
    }
    const routing = { uri: proxyUrl, proxyTls: tcp, requestTls: connect };
    return new ProxyAgent({ ...options, ...routing, factory, clientFactory: factory });
  };
  return {
    configure: ({ ca, cert, key, servername, rejectUnauthorized = true }, proxyUrl = '') => {
      // A hash, to keep keys out of long-lived strings.
      const fingerprint = createHash('sha256')
        .update(JSON.stringify([ca, cert, key, servername, rejectUnauthorized, proxyUrl]))
        .digest('hex');
      if (fingerprint === route.fingerprint) return;
      // Created once, because parsing the certificates is the most expensive part of a handshake.
      const secureContext = createSecureContext({ ca, cert, key });
      const connect = { ...tcp, secureContext, ...expectName(servername), rejectUnauthorized };
      route = { fingerprint, connect, proxyUrl };
      for (const pool of pools.values()) retire(pool);
    },
    getRoute: () => route,
    getPool: (name) => pools.getOrInsertComputed(name, () => createPool(name)),
    retire,
    close: sockets.close,
  };
}

/** A kubeconfig's `tls-server-name` can be an IP address, which Node.js refuses to send as SNI. */
function expectName(name = ''): Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'> {
  if (name === '') return {};
  if (isIP(name) === 0) return { servername: name };
  return { checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate) };
}

/**
 * The open sockets of all pools, because undici can't destroy a pool that is already closing.
 * A shared `signal` would leak: Node doesn't remove a socket's listener from it.
 */
function createSockets() {
  const open = new Set<Socket>();
  let isClosed = false;
  const close = () => {
    isClosed = true;
    for (const socket of open) socket.destroy(new Error('the client is closed'));
  };
  const track = (connector: buildConnector.connector): buildConnector.connector => {
    return (options, callback) => {
      // A tunnel has no socket yet. It ends with the socket to the proxy.
      const socket: unknown = connector(options, callback);
      if (!(socket instanceof Socket)) return;
      open.add(socket.once('close', () => open.delete(socket)));
      if (isClosed) close();
    };
  };
  return { track, close };
}
