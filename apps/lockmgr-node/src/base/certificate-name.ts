/** Stops a rolling update at its first pod if its peers would reject this node's certificate. */
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { checkServerIdentity } from 'node:tls';
import { type LockmgrSettings, parsePeers } from './settings.ts';

/** @throws if the certificate isn't valid for this node's address in LOCKMGR_PEERS */
export async function requireCertificateName(
  settings: Pick<LockmgrSettings, 'nodeName' | 'peers' | 'tlsCertFile'>,
): Promise<void> {
  const own = parsePeers(settings.peers).find(({ name }) => name === settings.nodeName);
  if (settings.tlsCertFile === null || own === undefined) return;
  const host = own.address.replaceAll(/^\[|\]?:\d+$/g, '');
  const certificate = new X509Certificate(await readFile(settings.tlsCertFile));
  if (checkServerIdentity(host, certificate.toLegacyObject()) === undefined) return;
  throw new Error(
    `The certificate in GRPC_TLS_CERT_FILE isn't valid for ${host}, where the other nodes connect to this one. Add this name to the certificate.`,
  );
}
