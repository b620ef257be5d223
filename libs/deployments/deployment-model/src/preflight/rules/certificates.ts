/** Whether the Secret in `ingress.tlsSecret` has a certificate for the hosts. */
import type { Comparison, Finding } from '../comparison.ts';
import type { Referenced, Rejection } from '../types.ts';
import type { UsedObject } from '../usage/references.ts';
import type { Usage } from '../usage/usage.ts';

const lacksCertificate = 'has no certificate in tls.crt with its key in tls.key';

/** With a misspelt name, the ingress controller would serve its default certificate. */
export function rejectMissingCertificate({ before, after, namespace }: Comparison): Rejection[] {
  const secret = findTlsSecret(after);
  if (secret?.found === undefined) return [];
  const { name, found } = secret;
  const isNewlyNamed = name !== findTlsSecret(before)?.name;
  const hasCertificate = found?.certificate !== undefined;
  if (!isNewlyNamed || hasCertificate) return [];

  const advice = `To create it, run \`windlass secret set ${name} --from-file tls.crt --from-file tls.key -n ${namespace}\``;
  const cause = found === null ? `doesn't exist. ${advice}` : lacksCertificate;
  const message = `must name a secret with a certificate, but ${name} ${cause}`;
  return [{ code: 'object-missing', field: 'ingress.tlsSecret', message }];
}

/** This only warns, so that an expired or deleted certificate doesn't block an urgent change. */
export function findBadCertificate({ after, nowMs }: Comparison): Finding[] {
  const secret = findTlsSecret(after);
  if (secret?.found === undefined) return [];
  const hosts = after.routes.filter(({ field }) => field !== null).map(({ host }) => host);
  const { problem } = checkCertificate(secret.found, hosts, nowMs);
  if (problem === null) return [];
  return [{ field: `Secret/${secret.name}`, message: `The Secret ${secret.name} ${problem}.` }];
}

function findTlsSecret({ objects }: Usage): UsedObject | undefined {
  return objects.find(({ purpose }) => purpose === 'certificate');
}

type CertificateCheck = {
  readonly state: 'valid' | 'missing' | 'expired' | 'wrong-host';
  /** Follows the name of the Secret. Null if the certificate is valid. */
  readonly problem: string | null;
};

/** Checks the hosts and the expiry, but not the issuer. @param secret null if it doesn't exist */
export function checkCertificate(
  secret: Referenced | null,
  hosts: readonly string[],
  nowMs: number,
): CertificateCheck {
  if (secret === null) return toFailure('missing', "doesn't exist");
  const { certificate } = secret;
  if (certificate === undefined) return toFailure('missing', lacksCertificate);
  const hasExpired = certificate.validToDate.getTime() < nowMs;
  if (hasExpired) return toFailure('expired', 'has an expired certificate');
  const uncovered = hosts.find((host) => !certificate.checkHost(host));
  if (uncovered !== undefined)
    return toFailure('wrong-host', `has no certificate for ${uncovered}`);
  return { state: 'valid', problem: null };
}

function toFailure(state: CertificateCheck['state'], cause: string): CertificateCheck {
  return { state, problem: `${cause}, so HTTPS requests to the Ingress fail` };
}
