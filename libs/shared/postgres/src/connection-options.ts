/** Connection options for PostgreSQL, used by the apps' pool and by the migrations. */
import { readFile } from 'node:fs/promises';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import { WindlassError } from '@windlass/errors';

/** PEM files. With a certificate and its key, the client authenticates itself too (mutual TLS). */
export type PostgresTls = {
  /** CA that signs the server's certificate. */
  readonly caFile: string;
  readonly certFile: string | null;
  readonly keyFile: string | null;
};

/** The connection options from an app's settings (`postgresSettings` of @windlass/config). */
export function postgresOptionsOf(settings: {
  readonly databaseUrl: string;
  readonly databasePoolMax: number;
  readonly databaseTlsCaFile: string | null;
  readonly databaseTlsCertFile: string | null;
  readonly databaseTlsKeyFile: string | null;
}) {
  const { databaseUrl, databasePoolMax } = settings;
  const readUrl = () => settings.databaseUrl;
  return { url: databaseUrl, readUrl, poolMax: databasePoolMax, tls: postgresTls(settings) };
}

/** The TLS part of `postgresSettings`. Null if the URL configures TLS. */
export function postgresTls(settings: {
  readonly databaseTlsCaFile: string | null;
  readonly databaseTlsCertFile: string | null;
  readonly databaseTlsKeyFile: string | null;
}): PostgresTls | null {
  const { databaseTlsCaFile, databaseTlsCertFile, databaseTlsKeyFile } = settings;
  if ((databaseTlsCertFile === null) !== (databaseTlsKeyFile === null)) {
    throw new WindlassError(
      'validation-failed',
      'set both DATABASE_TLS_CERT_FILE and DATABASE_TLS_KEY_FILE, or neither',
    );
  }
  if (databaseTlsCaFile === null) {
    if (databaseTlsCertFile === null) return null;
    throw new WindlassError(
      'validation-failed',
      'DATABASE_TLS_CERT_FILE needs DATABASE_TLS_CA_FILE',
    );
  }
  return {
    caFile: databaseTlsCaFile,
    certFile: databaseTlsCertFile,
    keyFile: databaseTlsKeyFile,
  };
}

/** Connecting takes one round trip. If it takes longer than this, the server counts as down. */
export const connectDeadlineMs = 5_000;

export type ConnectionOptions = {
  readonly connectionString: string;
  readonly connectionTimeoutMillis: number;
  readonly keepAlive: true;
  readonly application_name: string;
  readonly ssl?: TlsOptions;
};

/**
 * Options for `pg`. With `tls`, the ssl parameters in the URL are ignored. Otherwise `pg` would
 * prefer them, and `sslmode=no-verify` would turn off the check of the certificate.
 *
 * @throws if a file of `tls` can't be read
 */
export async function connectionOptions(
  url: string,
  tls: PostgresTls | null,
  applicationName: string,
): Promise<ConnectionOptions> {
  const common = {
    connectionTimeoutMillis: connectDeadlineMs,
    keepAlive: true,
    application_name: applicationName,
  } as const;
  if (tls === null) return { connectionString: url, ...common };
  const target = new URL(url);
  for (const name of ['ssl', 'sslmode', 'sslrootcert', 'sslcert', 'sslkey']) {
    target.searchParams.delete(name);
  }
  const [ca, cert, key] = await Promise.all([
    readFile(tls.caFile, 'utf8'),
    tls.certFile === null ? null : readFile(tls.certFile, 'utf8'),
    tls.keyFile === null ? null : readFile(tls.keyFile, 'utf8'),
  ]);
  return {
    connectionString: target.href,
    ...common,
    ssl: {
      ca,
      ...(cert === null || key === null ? {} : { cert, key }),
      rejectUnauthorized: true,
      // `pg` only sets the server name if the URL has one. An IP address is checked by this.
      host: target.hostname.replace(/^\[|\]$/g, ''),
    },
  };
}
