/**
 * TLS with certificates from files. Servers and long-lived clients check their files regularly, and
 * use new ones for new connections. Open connections keep the old ones.
 */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext, getCACertificates, type SecureContextOptions } from 'node:tls';
import {
  type ChannelCredentials,
  credentials as channelCredentials,
  experimental,
  ServerCredentials,
} from '@grpc/grpc-js';
import { allowIpAddresses, limitHandshake } from '@windlass/grpc-handshake';
import type { Log } from '@windlass/telemetry';

export type ServerTlsFiles = {
  /** PEM: the server's certificate, followed by the intermediate certificates. */
  readonly certificateFile: string;
  readonly privateKeyFile: string;
  /** PEM: enables mutual TLS. Clients must then have a certificate from this authority. */
  readonly clientCaFile?: string;
};

export type ClientTlsFiles = {
  /** PEM: the authority of the server's certificate. Default: the system's authorities. */
  readonly caFile?: string;
  /** PEM: the client's own certificate, if the server requires one. */
  readonly certificateFile?: string;
  readonly privateKeyFile?: string;
};

/** Frequent enough: Kubernetes updates a mounted secret within a minute, days before expiry. */
const reloadIntervalMs = 10_000;

/** The credentials, and a function that stops the checks. Throws if the files are invalid. */
export function watchServerCredentials(
  files: ServerTlsFiles | null,
  log: Log,
  intervalMs = reloadIntervalMs,
): { readonly credentials: ServerCredentials; readonly stop: () => void } {
  if (files === null) {
    return { credentials: ServerCredentials.createInsecure(), stop: () => undefined };
  }
  const { certificateFile, clientCaFile, privateKeyFile } = files;
  const caFile = clientCaFile === undefined ? {} : { caFile: clientCaFile };
  const paths = { certificateFile, privateKeyFile, ...caFile };
  const first = loadTlsFiles(paths);
  const credentials = new FileCredentials(first.options, clientCaFile !== undefined);
  const stop = watchFiles(paths, first, 'server', log, intervalMs, (options) =>
    credentials.replace(options),
  );
  return { credentials, stop };
}

/**
 * Credentials of a client that uses renewed files for new connections, and a function that stops
 * the checks. Throws if the files are invalid.
 */
export function watchClientCredentials(
  files: ClientTlsFiles | null,
  log: Log,
  intervalMs = reloadIntervalMs,
): { readonly credentials: ChannelCredentials; readonly stop: () => void } {
  if (files === null) return { credentials: loadClientCredentials(null), stop: () => undefined };
  const first = loadTlsFiles(files);
  const renewed = new RenewedCertificates(first.options);
  const identity = files.certificateFile === undefined ? null : renewed;
  const credentials = allowIpAddresses((verify) =>
    experimental.createCertificateProviderChannelCredentials(renewed, identity, verify),
  );
  const stop = watchFiles(files, first, 'client', log, intervalMs, (options) =>
    renewed.replace(options),
  );
  return { credentials: limitHandshake(credentials), stop };
}

function watchFiles(
  files: ClientTlsFiles,
  first: LoadedFiles,
  side: 'server' | 'client',
  log: Log,
  intervalMs: number,
  replace: (options: FileOptions) => void,
): () => void {
  let current = first;
  const logFields = { side, file: files.certificateFile ?? files.caFile };
  const timer = setInterval(() => {
    try {
      const next = loadTlsFiles(files);
      if (next.text === current.text) return;
      current = next;
      replace(next.options);
      log.info('certificates_reloaded', logFields);
    } catch (error) {
      // The files may be incomplete, or may not match yet. Keep the current ones until they do.
      log.error('certificates_not_usable', { ...logFields, error });
    }
  }, intervalMs);
  timer.unref();
  return () => clearInterval(timer);
}

/** Reads the files only once, for short-lived clients. */
export function loadClientCredentials(files: ClientTlsFiles | null): ChannelCredentials {
  if (files === null) return limitHandshake(channelCredentials.createInsecure());
  const [ca, key, cert] = [files.caFile, files.privateKeyFile, files.certificateFile].map(
    readIfAny,
  );
  return limitHandshake(
    allowIpAddresses((verify) => channelCredentials.createSsl(ca, key, cert, verify)),
  );
}

function readIfAny(file: string | undefined): Buffer | null {
  return file === undefined ? null : readFileSync(file);
}

type FileOptions = Readonly<Partial<Record<'cert' | 'key' | 'ca', Buffer>>>;
type LoadedFiles = { readonly options: FileOptions; readonly text: string };

/** Throws if OpenSSL can't use the files. Otherwise, only the first connection would fail. */
function loadTlsFiles({ caFile, certificateFile, privateKeyFile }: ClientTlsFiles): LoadedFiles {
  const [cert, key, ca] = [certificateFile, privateKeyFile, caFile].map(readIfAny);
  const options = { ...(cert && { cert }), ...(key && { key }), ...(ca && { ca }) };
  createSecureContext(options);
  // OpenSSL ignores an empty or invalid file of authorities, and would then trust no certificate.
  if (ca) void new X509Certificate(ca);
  return { options, text: [cert, key, ca].map(String).join('\n') };
}

/** Provides a client's certificates to grpc-js. New connections use the newest ones. */
class RenewedCertificates implements experimental.CertificateProvider {
  #options: FileOptions;
  readonly #ca = new Set<experimental.CaCertificateUpdateListener>();
  readonly #identity = new Set<experimental.IdentityCertificateUpdateListener>();

  constructor(options: FileOptions) {
    this.#options = options;
  }

  replace(options: FileOptions): void {
    this.#options = options;
    for (const listener of this.#ca) this.#notifyCa(listener);
    for (const listener of this.#identity) this.#notifyIdentity(listener);
  }

  addCaCertificateListener(listener: experimental.CaCertificateUpdateListener): void {
    this.#ca.add(listener);
    this.#notifyCa(listener);
  }

  removeCaCertificateListener(listener: experimental.CaCertificateUpdateListener): void {
    this.#ca.delete(listener);
  }

  addIdentityCertificateListener(listener: experimental.IdentityCertificateUpdateListener): void {
    this.#identity.add(listener);
    this.#notifyIdentity(listener);
  }

  removeIdentityCertificateListener(
    listener: experimental.IdentityCertificateUpdateListener,
  ): void {
    this.#identity.delete(listener);
  }

  #notifyCa(listener: experimental.CaCertificateUpdateListener): void {
    listener({ caCertificate: this.#options.ca ?? readSystemAuthorities() });
  }

  #notifyIdentity(listener: experimental.IdentityCertificateUpdateListener): void {
    const { cert, key } = this.#options;
    listener(cert && key ? { certificate: cert, privateKey: key } : null);
  }
}

/** grpc-js ignores updates without authorities. */
function readSystemAuthorities(): Buffer {
  return Buffer.from(getCACertificates('default').join('\n'));
}

/**
 * After an update, grpc-js replaces the context of its listeners itself. A subclass, because the
 * stable API can't replace certificates, and the experimental one starts a server without any.
 * tls.slow.test.ts fails if an update has no effect.
 */
class FileCredentials extends ServerCredentials {
  constructor(options: SecureContextOptions, isMutual: boolean) {
    super({ requestCert: isMutual, rejectUnauthorized: isMutual }, options);
  }

  replace(options: SecureContextOptions): void {
    this.updateSecureContextOptions(options);
  }

  override _equals(other: ServerCredentials): boolean {
    return this === other;
  }
}
