/** Turns a lasting warning of the preflight check into a finding. */
import { type Finding, runbook } from '@windlass/diagnosis';
import type { CertificateVerdict } from '../certificates/index.ts';
import type { LastingWarning } from './problems.ts';

const certificateTitles: Partial<Record<CertificateVerdict['state'], string>> = {
  expired: 'The certificate has expired',
  'not-yet-valid': 'The certificate is not valid yet',
  missing: 'The certificate is missing',
  'wrong-host': 'The certificate does not cover a host',
  expiring: 'The certificate expires soon',
  pending: 'The certificate is still pending',
};

export function explainWarning(warning: LastingWarning): Finding {
  const { code, field, message, certificate, severity, since } = warning;
  const title = `${field.replace('/', ' ')} needs attention`;
  const summary = message.replace(/\.$/, '');
  const finding = {
    severity,
    since,
    summary,
    ...(severity === 'warning' && { sharedIssue: summary }),
  };
  if (code === 'not-served') {
    const verb = severity === 'critical' ? 'is not' : 'may not be';
    const next = [runbook('not-served')];
    return { ...finding, state: 'not-served', title: `The site ${verb} served`, next };
  }
  if (certificate === undefined) return { ...finding, state: 'at-risk', title };
  return {
    ...finding,
    state: severity === 'critical' ? 'https-fails' : 'at-risk',
    title: certificateTitles[certificate.state] ?? title,
    next: [runbook('certificate')],
  };
}
