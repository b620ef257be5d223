/** Lets a pool use a rotated DATABASE_URL_FILE, and renewed certificates. */
import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { Log } from '@windlass/telemetry';
import type { Pool, PoolClient } from 'pg';
import type { ConnectionOptions } from './connection-options.ts';

/** As often as @windlass/config reads the secrets. */
const rereadIntervalMs = 1_000;

/** Stops with the pool. If `read` fails, or its files are invalid, the last good options stay. */
export function followCredentials(
  pool: Pool,
  first: ConnectionOptions,
  read: () => Promise<ConnectionOptions>,
  log: Log,
): void {
  let current = JSON.stringify(first);
  let problem = '';
  const reread = async () => {
    const next = await read();
    const text = JSON.stringify(next);
    if (text !== current) {
      // A certificate may not match its key yet. An invalid CA would silently be ignored.
      createSecureContext(next.ssl);
      if (typeof next.ssl?.ca === 'string') void new X509Certificate(next.ssl.ca);
      Object.assign(pool.options, { ssl: undefined }, next);
      current = text;
      log.info('postgres_credentials_reloaded');
    }
    problem = '';
  };
  const timer = setInterval(() => {
    if (pool.ending) return clearInterval(timer);
    reread().catch((error: unknown) => {
      if (problem !== String(error)) log.error('postgres_credentials_not_reloaded', { error });
      problem = String(error);
    });
  }, rereadIntervalMs).unref();

  // Once the new options have worked, old connections are closed: their user or server may be
  // retired.
  const openedWith = new WeakMap<PoolClient, string>();
  let proven = current;
  pool.on('connect', (client) => {
    proven = current;
    openedWith.set(client, current);
  });
  pool.on('release', (_error, client) => {
    if (openedWith.get(client) !== proven) void client.end();
  });
}
