/**
 * The connection pools. client-node would open a new connection for each request, which costs
 * several times the CPU of the request itself.
 */
import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { RequestOptions } from 'node:https';
import { createSecureContext } from 'node:tls';
import { Agent, type Dispatcher, ProxyAgent } from 'undici';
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
  readonly getPool: (name: PoolName) => Dispatcher;
  /** Replaces the pool. Its idle sockets close now, and the busy ones after their requests. */
  readonly retire: (pool: Dispatcher) => void;
  /** Closes all sockets, even those in use. */
  readonly close: () => void;
};

export function createConnections(): Connections {
  const pools = new Map<PoolName, Dispatcher>();
  const closing = new AbortController();
  // One listener per socket.
  setMaxListeners(0, closing.signal);
  const tcp = { keepAliveInitialDelay: tcpKeepAliveMs, signal: closing.signal };
  let route = { fingerprint: '', connect: tcp, proxyUrl: '' };

  const retire = (pool: Dispatcher) => {
    for (const [name, current] of pools) {
      if (current !== pool) continue;
      pools.delete(name);
      void pool.close();
    }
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
    return proxyUrl === ''
      ? new Agent({ ...options, connect })
      : new ProxyAgent({ ...options, uri: proxyUrl, proxyTls: tcp, requestTls: connect });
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
      const connect = { ...tcp, secureContext, servername, rejectUnauthorized };
      route = { fingerprint, connect, proxyUrl };
      for (const pool of pools.values()) retire(pool);
    },
    getPool: (name) => {
      const pool = pools.get(name) ?? createPool(name);
      pools.set(name, pool);
      return pool;
    },
    retire,
    close: () => closing.abort(),
  };
}
