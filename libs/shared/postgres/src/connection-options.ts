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

type PostgresOptions = {
  readonly url: string;
  /** The current URL, which differs from `url` after a rotation. */
  readonly readUrl: () => string;
  readonly poolMax: number;
  readonly tls: PostgresTls | null;
};

/** The connection options from an app's settings (`postgresSettings` of @windlass/config). */
export function toPostgresOptions(settings: {
  readonly databaseUrl: string;
  readonly databasePoolMax: number;
  readonly databaseTlsCaFile: string | null;
  readonly databaseTlsCertFile: string | null;
  readonly databaseTlsKeyFile: string | null;
}): PostgresOptions {
  const { databaseUrl, databasePoolMax } = settings;
  const readUrl = () => settings.databaseUrl;
  return { url: databaseUrl, readUrl, poolMax: databasePoolMax, tls: toPostgresTls(settings) };
}

/** The TLS part of `postgresSettings`. Null if the URL configures TLS. */
export function toPostgresTls(settings: {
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
const connectDeadlineMs = 5_000;

export type ConnectionOptions = {
  readonly connectionString: string;
  readonly connectionTimeoutMillis: number;
  readonly keepAlive: true;
  readonly application_name: string;
  readonly ssl?: TlsOptions;
};

const tlsParameters = ['ssl', 'sslmode', 'sslrootcert', 'sslcert', 'sslkey'];

/**
 * Options for `pg`. With `tls`, the ssl parameters in the URL are ignored. Otherwise `pg` would
 * prefer them, and `sslmode=no-verify` would turn off the check of the certificate.
 *
 * @throws WindlassError if a certificate or key can't be read
 */
export async function readConnectionOptions(
  url: string,
  tls: PostgresTls | null,
  applicationName: string,
): Promise<ConnectionOptions> {
  const common = {
    connectionTimeoutMillis: connectDeadlineMs,
    keepAlive: true,
    application_name: applicationName,
  } as const;
  const target = new URL(url);
  const parameters = target.searchParams;
  // `pg` ignores this parameter of psql, and would connect to another database.
  const database = parameters.get('dbname');
  if (database !== null) target.pathname = `/${encodeURI(database)}`;
  const host = parameters.get('host') ?? target.hostname.replace(/^\[|\]$/g, '');
  if (tls === null) requireTlsChoice(host, parameters);
  // `href` has no spaces. With one, `pg` would encode the password a second time.
  if (tls === null && !requestsVerifiedTls(parameters))
    return { connectionString: target.href, ...common };
  const read = (field: keyof PostgresTls, setting: string, parameter: string) =>
    tls === null
      ? readPem(parameters.get(parameter), `${parameter} in DATABASE_URL`)
      : readPem(tls[field], setting);
  // As in psql, `sslrootcert=system` means the public CAs.
  parameters.delete('sslrootcert', 'system');
  const [ca, cert, key] = await Promise.all([
    read('caFile', 'DATABASE_TLS_CA_FILE', 'sslrootcert'),
    read('certFile', 'DATABASE_TLS_CERT_FILE', 'sslcert'),
    read('keyFile', 'DATABASE_TLS_KEY_FILE', 'sslkey'),
  ]);
  for (const name of tlsParameters) parameters.delete(name);
  // `pg` only sets the server name if the URL has one, so IP addresses are checked here.
  const ssl = { ca, cert, key, host, rejectUnauthorized: true };
  return { connectionString: target.href, ...common, ssl };
}

/** Loopback, or the folder of a Unix socket. */
const localHost = /^(?:|localhost|127(?:\.\d+){3}|::1|(?:\/|%2F).*)$/i;

/** Without a choice, `pg` would send all data over the network in plain text. */
function requireTlsChoice(host: string, parameters: URLSearchParams): void {
  if (localHost.test(host) || tlsParameters.some((name) => parameters.get(name))) return;
  const detail = `DATABASE_URL needs the parameter sslmode for the host ${host}. Add sslmode=verify-full, or sslmode=disable if the connection may be unencrypted.`;
  throw new WindlassError('validation-failed', detail);
}

/** Unlike in psql, `require` verifies too. `no-verify` and `uselibpqcompat` come from `pg`. */
function requestsVerifiedTls(parameters: URLSearchParams): boolean {
  const mode = parameters.get('sslmode');
  if (mode === null) return parameters.has('sslrootcert');
  return !['disable', 'no-verify'].includes(mode) && !parameters.has('uselibpqcompat');
}

async function readPem(file: string | null, setting: string): Promise<string | undefined> {
  if (file === null) return undefined;
  try {
    return await readFile(file, 'utf8');
  } catch (cause) {
    const detail = `${setting} points to a file that can't be read: ${file}`;
    throw new WindlassError('validation-failed', detail, { cause });
  }
}
