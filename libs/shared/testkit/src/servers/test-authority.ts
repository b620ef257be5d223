/** A CA that signs certificates within this process: X.509 v3, ECDSA with P-256. */
import { KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import type { Extension, JsonName } from '@peculiar/x509';

export type IssuedCertificate = {
  /** PEM. */
  readonly certificate: string;
  readonly key: string;
};

type Validity = { readonly notBefore?: Date; readonly notAfter?: Date };

export type TestAuthority = {
  /** PEM. */
  readonly certificate: string;
  /**
   * Valid for both sides of a connection. Hosts are names or IP addresses. Kubernetes reads the
   * organization as a group.
   */
  readonly issue: (
    commonName: string,
    hosts?: readonly string[],
    organization?: string,
  ) => Promise<IssuedCertificate>;
};

/** One year, because a local stack rarely lives longer. */
const validityMs = 365 * 24 * 3600 * 1_000;
/** The clocks of a machine and its virtual machines can differ by minutes. */
const clockSkewMs = 3600 * 1_000;
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** @param validity of the CA's certificate, and of those that it issues */
export async function testAuthority(name: string, validity?: Validity): Promise<TestAuthority> {
  // Loaded on demand, because most processes that import testkit create no certificate.
  await import('reflect-metadata');
  const x509 = await import('@peculiar/x509');
  const own = await generateKeys();
  const issuer = [{ CN: [name] }];
  const sign = async (subject: JsonName, publicKey: Key, extensions: Extension[]) => {
    const certificate = await x509.X509CertificateGenerator.create({
      subject,
      issuer,
      publicKey,
      signingKey: own.privateKey,
      signingAlgorithm: algorithm,
      notBefore: new Date(Date.now() - clockSkewMs),
      notAfter: new Date(Date.now() + validityMs),
      ...validity,
      extensions,
    });
    return `${certificate.toString('pem')}\n`;
  };
  return {
    certificate: await sign(issuer, own.publicKey, [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(own.publicKey),
    ]),
    issue: async (commonName, hosts = [], organization) => {
      const { publicKey, privateKey } = await generateKeys();
      const group = organization === undefined ? [] : [{ O: [organization] }];
      const names = hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }) as const);
      const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
      return {
        certificate: await sign([...group, { CN: [commonName] }], publicKey, [
          new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
          // Python rejects a certificate without it.
          await x509.AuthorityKeyIdentifierExtension.create(own.publicKey),
          ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
        ]),
        key: KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }),
      };
    },
  };
}

type Key = Awaited<ReturnType<typeof generateKeys>>['publicKey'];

function generateKeys() {
  return crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
}
