/** The rules of Kubernetes for an Ingress. */

import type { SpecProblem } from '@windlass/base';
import { listAddresses } from '../service-manifest.ts';
import { duplicateProblems, memberPath } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';
import { qualifiedNameProblems } from './metadata.ts';

/** RFC 1035, for each part between the dots. */
const hostPartLengthMax = 63;

export function ingressProblems({ ingress, service }: DeploymentSpec): readonly SpecProblem[] {
  if (ingress === undefined) return [];
  const addresses = listAddresses(ingress);
  const hosts = addresses.map(({ host }) => host);
  const problems = [...duplicateProblems('host', hosts, (index) => addresses[index]?.field ?? '')];
  for (const { field, host } of addresses) {
    if (/^[0-9.]+$/.test(host))
      problems.push({ field, message: 'must be a name, not an IP address' });
    if (host.split('.').some((part) => part.length > hostPartLengthMax)) {
      const message = `must have at most ${hostPartLengthMax} characters between two dots`;
      problems.push({ field, message, limit: hostPartLengthMax });
    }
  }
  if (/\/\/|\/\.\.?(?:\/|$)/.test(ingress.path ?? '')) {
    problems.push({ field: 'ingress.path', message: "must not have empty parts, '.' or '..'" });
  }
  if ((service?.ports[0]?.protocol ?? 'TCP') !== 'TCP') {
    const message = 'must be TCP, because the ingress uses the first port';
    problems.push({ field: 'service.ports[0].protocol', message });
  }
  for (const [name, value] of Object.entries(ingress.annotations ?? {})) {
    const field = memberPath('ingress.annotations', name);
    problems.push(...qualifiedNameProblems(name, field));
    // Controllers copy values into a configuration that all teams share.
    if (/size|timeout/.test(name) && !/^\d{1,9}[a-z]{0,2}$/i.test(value))
      problems.push({
        field,
        message: 'must be a number with an optional unit, such as "60" or "8m"',
      });
  }
  return problems;
}
