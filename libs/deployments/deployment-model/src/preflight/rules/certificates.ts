/** Whether the Ingress has valid certificates for its hosts. */
import { type CertificateFacts, describeServed } from '../../certificates/index.ts';
import { judgeCertificate, lacksCertificate } from '../../certificates/judge-certificate.ts';
import type { Comparison, Finding } from '../comparison.ts';
import type { Rejection } from '../types.ts';
import type { UsedObject } from '../usage/references.ts';
import type { Usage } from '../usage/usage.ts';

/** With a misspelt name, the ingress controller would serve its default certificate. */
export function rejectMissingCertificate({ before, after, namespace }: Comparison): Rejection[] {
  const secret = findTlsSecret(after);
  if (secret?.found === undefined) return [];
  const { name, found } = secret;
  const isNewlyNamed = name !== findTlsSecret(before)?.name;
  const hasCertificate = found?.certificate !== undefined;
  if (!isNewlyNamed || hasCertificate) return [];

  const cause = found === null ? "doesn't exist. Create it first" : lacksCertificate;
  const message = `must name a secret with a certificate, but ${name} ${cause}`;
  const rejection = { code: 'object-missing', field: 'ingress.tlsSecret', message } as const;
  if (found !== null) return [rejection];
  const target = { kind: 'secret', name, namespace } as const;
  const label = `Create the secret ${name}`;
  return [{ ...rejection, next: [{ action: 'set-certificate', label, target }] }];
}

/** This only warns, so that an expired or deleted certificate doesn't block an urgent change. */
export function findBadCertificates({ before, after, nowMs }: Comparison): Finding[] {
  return after.certificates.flatMap((facts) => {
    const verdict = judgeCertificate(facts, nowMs);
    const { state, severity, sinceMs } = verdict;
    const message = describeServed(facts, verdict);
    const isJustRequested = state === 'pending' && !isServed(facts, before);
    if (message === null || severity === 'none' || isJustRequested) return [];
    const certificate = { state, sinceMs };
    // Several entries of an Ingress can have the same Secret. Only their hosts can differ.
    const parameters = state === 'wrong-host' ? { state, hosts: facts.hosts } : { state };
    const field = `Secret/${facts.secretName}`;
    return { code: 'certificate-invalid', field, parameters, message, severity, certificate };
  });
}

function isServed({ secretName, hosts, request }: CertificateFacts, usage: Usage): boolean {
  return usage.certificates.some(
    (each) =>
      each.secretName === secretName &&
      each.request?.issuerName === request?.issuerName &&
      hosts.every((host) => each.hosts.includes(host)),
  );
}

function findTlsSecret({ objects }: Usage): UsedObject | undefined {
  return objects.find(({ purpose }) => purpose === 'certificate');
}
