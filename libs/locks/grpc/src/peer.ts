/** The caller's identity, from mutual TLS and the metadata. It grants no rights on its own. */

import type { Metadata, ServerUnaryCall } from '@grpc/grpc-js';
import { unmapIpv4 } from '@windlass/base';

type PeerCertificate = {
  readonly commonName: string;
  /** Subject alternative names of the types DNS and URI (such as a SPIFFE ID), sorted. */
  readonly names: readonly string[];
};

export type PeerIdentity = {
  /** Address and port of the connection. Behind a proxy, these are the proxy's. */
  readonly address: string;
  /** Null without mutual TLS. The handshake has verified its chain. */
  readonly certificate: PeerCertificate | null;
};

type PeerCall = Pick<ServerUnaryCall<unknown, unknown>, 'getPeer' | 'getAuthContext'>;

export function getPeerIdentity(call: PeerCall): PeerIdentity {
  const certificate = call.getAuthContext().sslPeerCertificate;
  return {
    address: unmapIpv4(call.getPeer()),
    certificate:
      certificate === undefined
        ? null
        : {
            commonName: toArray(certificate.subject.CN)[0] ?? '',
            names: parseAlternativeNames(certificate.subjectaltname ?? ''),
          },
  };
}

/** The token of `authorization: Bearer …`; null without one. */
export function bearerToken(metadata: Metadata, key = 'authorization'): string | null {
  const values = metadata.get(key);
  const [value] = values;
  if (values.length !== 1 || typeof value !== 'string') return null;
  return /^Bearer +([\w.~+/=-]+) *$/i.exec(value)?.[1] ?? null;
}

/** Node returns a single value as a string, and several values as a list. */
function toArray(value: string | readonly string[] | undefined): readonly string[] {
  if (value === undefined) return [];
  return typeof value === 'string' ? [value] : value;
}

/** Parses `DNS:a.example, URI:spiffe://x`. Names with special characters are JSON strings. */
function parseAlternativeNames(text: string): readonly string[] {
  const names: string[] = [];
  for (const [, plain, quoted] of text.matchAll(
    /(?:^|, )(?:DNS|URI):(?:([^",]+)|("(?:[^"\\]|\\.)*"))/g,
  )) {
    if (plain !== undefined) names.push(plain);
    else if (quoted !== undefined) names.push(String(JSON.parse(quoted)));
  }
  return names.toSorted();
}
