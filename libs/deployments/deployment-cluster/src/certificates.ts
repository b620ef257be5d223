/** Parses the certificates in Secrets. All inputs are PEM. Errors are dropped, because they quote the input. */
import { createPrivateKey, X509Certificate } from 'node:crypto';

/** The first certificate of the chain. Undefined if it is invalid. */
export function parseCertificate(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/** The certificate, but only if the key is unencrypted, and belongs to it. */
export function parseKeyPair(pem: string, key: string): X509Certificate | undefined {
  const certificate = parseCertificate(pem);
  try {
    return certificate?.checkPrivateKey(createPrivateKey(key)) ? certificate : undefined;
  } catch {
    return undefined;
  }
}

/** Of the whole chain, because parsers disagree on which block is the first. Null if one is invalid. */
export function listCertificateNames(pem: string): readonly string[] | null {
  const blocks = pem
    .split(/(?=-----BEGIN )/)
    .filter((each) => /^-----BEGIN .*CERTIFICATE/.test(each));
  try {
    const fields = (blocks.length === 0 ? [pem] : blocks)
      .map((block) => new X509Certificate(block))
      .flatMap(({ subject, subjectAltName = '' }) => [
        // Despite its type, it is undefined in a certificate that only has alternative names.
        ...(subject || '').split(/\n| \+ /),
        ...subjectAltName.split(', '),
      ])
      .flatMap((field) => /^(?:CN=|DNS:)(.*)/s.exec(field)?.[1] ?? []);
    // Traefik folds the case of Unicode too, and splits a name at its commas, which Node.js escapes.
    const text = fields
      .join()
      .replaceAll(/\\u.{4}/g, ',')
      .toLowerCase()
      .replaceAll(/\p{M}/gu, '');
    return [...new Set(text.match(/[\w*-]+(?:\.[\w*-]+)*/g))];
  } catch {
    return null;
  }
}
