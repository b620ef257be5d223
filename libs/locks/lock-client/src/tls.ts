/** The credentials of the client's connections. */
import { type ChannelCredentials, credentials as grpcCredentials } from '@grpc/grpc-js';
import { allowIpAddresses, limitHandshake } from '@windlass/grpc-handshake';
import { checkPem, followFile } from './follow-file.ts';

export type TlsOptions = {
  /** Trusted certificate authorities, as PEM. Default: those of Node. */
  readonly ca?: string | Buffer;
  /** Instead of `ca`: a file that contains them. New connections follow changes of the file. */
  readonly caFile?: string;
  /** This client's certificate and its key, as PEM, for mutual TLS. */
  readonly certificate?: string | Buffer;
  readonly key?: string | Buffer;
};

/**
 * Returns a function that gets the options with the current content of `caFile` as `ca`.
 *
 * @throws LockError Invalid
 */
export function followTls(tls: TlsOptions | undefined): () => TlsOptions | undefined {
  if (tls?.caFile === undefined) return () => tls;
  const getCa = followFile('tls.caFile', tls.caFile, checkPem);
  return () => ({ ...tls, ca: getCa() });
}

export function createCredentials(tls: TlsOptions | undefined): ChannelCredentials {
  if (tls === undefined) return limitHandshake(grpcCredentials.createInsecure());
  const { ca, certificate, key } = tls;
  return limitHandshake(
    allowIpAddresses((verify) =>
      grpcCredentials.createSsl(pem(ca), pem(key), pem(certificate), verify),
    ),
  );
}

function pem(text: string | Buffer | undefined): Buffer | null {
  if (text === undefined) return null;
  return typeof text === 'string' ? Buffer.from(text) : text;
}
