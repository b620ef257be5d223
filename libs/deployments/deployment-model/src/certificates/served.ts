/** Which certificates an Ingress serves, and what a verdict means for it. */
import { getChangedAtMs, type Ingress } from '@windlass/kube-model';
import { issuerAnnotation } from '../spec/service-manifest.ts';
import { isRenewedAutomatically, judgeCertificate } from './judge-certificate.ts';
import type { CertificateFacts, CertificateUse, CertificateVerdict } from './types.ts';

/** Includes the entries that others have added. Empty with the controller's default certificate. */
export function listCertificateUses({ metadata, spec }: Ingress, nowMs: number): CertificateUse[] {
  const { annotations = {} } = metadata;
  const issuerName = annotations[issuerAnnotation] ?? annotations['cert-manager.io/issuer'];
  const atMs = getChangedAtMs({ metadata }, nowMs);
  const request = issuerName === undefined ? null : { issuerName, atMs };
  return (spec?.tls ?? []).flatMap(({ secretName, hosts = [] }) =>
    secretName ? { secretName, hosts, request } : [],
  );
}

/** The name of cert-manager's Certificate. Undefined if there is none, or nothing to explain. */
export function findIssuanceName(facts: CertificateFacts, nowMs: number): string | undefined {
  if (judgeCertificate(facts, nowMs).state === 'valid') return undefined;
  return facts.request === null ? facts.secret?.certificateName : facts.secretName;
}

/** Whole sentences: the problem, its effect, and its cause if that is known. Null if it is valid. */
export function describeServed(
  facts: CertificateFacts,
  { state, severity, problem }: CertificateVerdict,
): string | null {
  if (problem === null) return null;
  const effect = severity === 'critical' ? ', so HTTPS requests to the Ingress fail' : '';
  const sentences = [problem + effect];
  if (state === 'expired' || state === 'expiring')
    sentences.push(isRenewedAutomatically(facts) ? "It hasn't been renewed" : 'Upload a new one');
  if (facts.issuance?.reason) sentences.push(`cert-manager reports: ${facts.issuance.reason}`);
  return `${sentences.join('. ')}.`;
}
