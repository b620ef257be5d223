/** Keeps a team's Ingresses and certificates off the hosts of other teams, and off our own. */

import { listCertificateNames } from '@windlass/deployment-cluster';
import { includesRole } from '@windlass/team-model';
import type { TeamNamespace } from '@windlass/team-store';
import type { Caller } from '../../common/http/caller.ts';
import type { ApiSettings } from '../../config.ts';

/** On a Secret: the role of whoever last set its certificate or key through Windlass. */
export const certificateFromName = 'windlass.dev/certificate-from';

/** Whoever serves one of these hosts gets other users' tokens, or can sign their own. */
export function listReservedHosts(settings: ApiSettings): readonly string[] {
  const urls = [
    ...settings.jwtIssuers.flatMap(({ url, audience = '' }) => [url, audience]),
    ...settings.consoleRegions.map((entry) => entry.replace(/^.*?=/, '')),
  ];
  const named = [...urls.map((url) => URL.parse(url)?.hostname ?? ''), ...settings.allowedHosts];
  const hosts = [...settings.reservedHosts, ...named.filter((host) => /^[^*]+\./.test(host))];
  return hosts.map((host) => host.toLowerCase());
}

/** `${HOST}`: the preview's name in place of the `*` of its pool's wildcard. */
export function toPreviewHost(inPool: TeamNamespace | null, name: string): string {
  const [wildcard = '*'] = inPool?.hosts ?? [];
  return wildcard.replace('*', name);
}

/** Whether a host can match both names. Traefik accepts a `*` for any part of a certificate's name. */
export function overlaps(left: string, right: string): boolean {
  const [ours, theirs] = [left.split('.'), right.split('.')];
  const matches = (part: string, index: number) =>
    part === theirs[index] || `${part}${theirs[index]}`.includes('*');
  return ours.length === theirs.length && ours.every(matches);
}

/**
 * The other namespaces whose hosts overlap with this name, except those of the same team in which
 * the caller deploys. None if the namespace lists this exact host, which takes precedence.
 * A pool's namespace shares no host with another one.
 */
export function listRivals(
  { teams, role }: Caller,
  namespace: string,
  name: string,
): TeamNamespace[] {
  const own = teams.find(namespace);
  if (!name.includes('*') && own?.hosts.includes(name)) return [];
  const mayUse = (other: string) =>
    role === 'admin' || includesRole(teams.roles.get(other), 'deployer');
  const isShared = (other: TeamNamespace) =>
    other.team === own?.team && other.pool === null && own.pool === null && mayUse(other.namespace);
  return teams.all
    .flatMap((each) => teams.find(each) ?? [])
    .filter(({ hosts }) => hosts.some((host) => overlaps(host, name)))
    .filter((each) => each.namespace !== namespace && !isShared(each));
}

/**
 * An ingress controller serves an attached certificate for all of its names, whichever Ingress has
 * that host. It needs the key, but ignores the Secret's type.
 *
 * @returns the broken rule, which follows the name of a field. Null if a member may use this data
 */
export function findCertificateProblem(
  caller: Caller,
  namespace: string,
  reservedHosts: readonly string[],
  { 'tls.crt': certificate, 'tls.key': key }: Readonly<Record<string, string | null>> = {},
): string | null {
  if (!certificate || !key) return null;
  const names = listCertificateNames(atob(certificate));
  if (names === null) return 'must contain only valid certificates in PEM';
  const foreign = names.find(
    (name) =>
      reservedHosts.some((host) => overlaps(host, name)) ||
      listRivals(caller, namespace, name).length > 0,
  );
  if (foreign === undefined) return null;
  return `must not have a certificate for ${foreign}, which covers a reserved host or one of another namespace. Only an admin can upload it`;
}
