/** Checks the hosts of an Ingress, so that one team can't take over another team's address. */
import { type DeploymentSpec, listAddresses } from '../spec/index.ts';
import type { NamespaceContext } from './namespaces.ts';
import type { Violation } from './policy.ts';

const annotation = 'windlass.dev/hosts';

/**
 * A deployment can keep its current address. It can't change the path if the host now belongs to
 * another team, because it could capture that team's traffic.
 */
export function checkHost(
  { ingress }: DeploymentSpec,
  context: NamespaceContext & { readonly present: readonly Partial<DeploymentSpec>[] },
): readonly Violation[] {
  const had = context.present.flatMap((spec) => listAddresses(spec.ingress));
  return listAddresses(ingress).flatMap(({ field, host, address }) => {
    const isKept = had.some((each) => each.address === address);
    const message = isKept ? null : describeHostRejection(host, context);
    return message === null ? [] : [{ rule: 'Ingress Hosts', field, message }];
  });
}

/** The broken rule, which follows the name of a field. Null if the namespace may use the host. */
export function describeHostRejection(
  host: string,
  { namespace, team }: NamespaceContext,
): string | null {
  // Don't reveal the team or its hosts to non-members.
  if (team?.isOpen !== true) {
    return `can only be set in a namespace of your team. Ask an admin for a namespace with the label windlass.dev/team, and with ${host} in the annotation ${annotation}`;
  }
  if (team.hosts.some((pattern) => matchesHost(pattern.toLowerCase(), host))) return null;
  if (team.isInPool) return describePoolRejection(host, namespace, team.hosts);
  const allowed = team.hosts.length === 0 ? 'it has none' : team.hosts.join(', ');
  return `must be one of the hosts of the namespace ${namespace} (${allowed}). Ask an admin to add ${host} to its annotation ${annotation}`;
}

/** If the host is further below the pool's wildcard, its first parts can become a prefix. */
function describePoolRejection(
  host: string,
  namespace: string,
  patterns: readonly string[],
): string {
  const rule = `must be \${HOST} or *-\${HOST}, because ${namespace} is for previews`;
  const [wildcard = ''] = patterns;
  const prefix = host.split('.').slice(0, -wildcard.split('.').length);
  const isBelowWildcard = host.endsWith(wildcard.toLowerCase().replace('*', ''));
  if (!isBelowWildcard || prefix.length === 0) return rule;
  return `${rule}. Use a hyphen instead of a dot, as in ${prefix.join('-')}-\${HOST}`;
}

/**
 * As in certificates, `*` stands for exactly one part of a name. So `*.example.com` doesn't include the
 * hosts of a team that has `*.shop.example.com`.
 */
function matchesHost(pattern: string, host: string): boolean {
  return pattern === host || pattern === host.replace(/^[^.]+\./, '*.');
}
