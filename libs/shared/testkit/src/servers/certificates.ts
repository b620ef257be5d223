/** Writes certificates for servers on this machine, and for their clients. */
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type IssuedCertificate, testAuthority } from './test-authority.ts';
import type { ServerTls } from './types.ts';

export type CertificateRequest = {
  /** Creates NAME.crt and NAME.key, for servers on 127.0.0.1 and localhost. */
  readonly servers: readonly string[];
  /** Another host name of the servers. Existing certificates don't get it. */
  readonly serverName?: string | undefined;
  /** Creates NAME.crt and NAME.key, which identify a client. */
  readonly clients: Readonly<
    Record<string, { readonly user: string; readonly group?: string | undefined }>
  >;
  /** Creates NAME.key and NAME.pub. */
  readonly keyPairs?: readonly string[];
};

/** Certificates are valid for a year, and are renewed this long before they expire. */
const renewBeforeMs = 30 * 24 * 3600 * 1000;
const serverHosts = [
  '127.0.0.1',
  '::1',
  'localhost',
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
];

/**
 * Writes a CA (ca.crt) and the requested files into a folder, unless it already has valid
 * ones. Only the current user can read the private keys.
 */
export async function writeCertificates(dir: string, request: CertificateRequest): Promise<void> {
  if (isFresh(join(dir, 'ca.crt'))) return;
  const newDir = `${dir}.new`;
  rmSync(newDir, { recursive: true, force: true });
  mkdirSync(newDir, { recursive: true, mode: 0o700 });
  const write = (file: string, pem: string) =>
    writeFileSync(join(newDir, file), pem, { mode: file.endsWith('.key') ? 0o600 : 0o644 });
  const writeIssued = (name: string, { certificate, key }: IssuedCertificate) => {
    write(`${name}.crt`, certificate);
    write(`${name}.key`, key);
  };
  const authority = await testAuthority('windlass local authority');
  write('ca.crt', authority.certificate);
  const { serverName } = request;
  const hosts = serverName === undefined ? serverHosts : [...serverHosts, serverName];
  for (const name of request.servers) {
    writeIssued(name, await authority.issue('windlass local server', hosts));
  }
  for (const [name, { user, group }] of Object.entries(request.clients)) {
    writeIssued(name, await authority.issue(user, [], group));
  }
  for (const name of request.keyPairs ?? []) {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    write(`${name}.key`, privateKey.export({ type: 'pkcs8', format: 'pem' }));
    write(`${name}.pub`, publicKey.export({ type: 'spki', format: 'pem' }));
  }
  rmSync(dir, { recursive: true, force: true });
  renameSync(newDir, dir);
}

/** TLS options for a server. With `mutual`, clients need a certificate too. */
export function getServerTls(dir: string, name: string, options: { mutual: boolean }): ServerTls {
  return {
    certificateFile: join(dir, `${name}.crt`),
    privateKeyFile: join(dir, `${name}.key`),
    ...(options.mutual ? { clientCaFile: join(dir, 'ca.crt') } : {}),
  };
}

function isFresh(file: string): boolean {
  if (!existsSync(file)) return false;
  const certificate = new X509Certificate(readFileSync(file));
  return certificate.validToDate.getTime() - Date.now() > renewBeforeMs;
}
