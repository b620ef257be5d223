/** Reads a namespace's team from its label and annotations. Pure. Read next: docs/reference/teams.md. */
import { parseNameList } from '@windlass/base';
import { labelNames, type ObjectMeta } from '@windlass/kube-model';
import { type TeamRole, teamRoles } from '@windlass/team-model';
import type { PreviewPool, TeamMember, TeamNamespace } from '@windlass/team-store';

export const teamLabel = labelNames.team;
const poolLabel = 'windlass.dev/pool';
const hoursAnnotation = 'windlass.dev/preview-hours';

/** 30 days, so that a forgotten preview returns its namespace. The chart has the same limit. */
const previewHoursMax = 720;

const memberKinds = ['group', 'user'] as const;

/** Null without a team, also if the label is empty. */
export function toTeamNamespace(metadata: ObjectMeta): TeamNamespace | null {
  const { name, labels, annotations } = metadata;
  const team = labels?.[teamLabel] ?? '';
  if (name === undefined || team === '') return null;
  return {
    namespace: name,
    team,
    members: memberKinds.flatMap((kind) => readMembers(kind, annotations)),
    hosts: readHosts(metadata),
    pool: findPoolProblem(metadata) === null ? readPool(metadata) : null,
  };
}

function readHosts({ annotations }: ObjectMeta): readonly string[] {
  return parseItems(annotations?.['windlass.dev/hosts']?.toLowerCase());
}

function readPool({ labels, annotations }: ObjectMeta): PreviewPool | null {
  const name = labels?.[poolLabel] ?? '';
  return name === '' ? null : { name, hours: Number(annotations?.[hoursAnnotation]) };
}

/**
 * Why the namespace's pool label is ignored. Windlass deletes data in a pool, so a stray label
 * must not be enough to join one.
 *
 * @returns null if the label is valid, or if there is none
 */
export function findPoolProblem(metadata: ObjectMeta): string | null {
  const pool = readPool(metadata);
  if (pool === null) return null;

  const isNamedAfterPool = metadata.name?.match(/^(.+)-\d+$/)?.[1] === pool.name;
  if (!isNamedAfterPool) return `the namespace's name must be ${pool.name}-NUMBER`;

  const hasLifetime = pool.hours > 0 && pool.hours <= previewHoursMax;
  if (!hasLifetime) return `${hoursAnnotation} must be above 0 and at most ${previewHoursMax}`;

  const hosts = readHosts(metadata);
  const hasOneWildcard = hosts.length === 1 && hosts.every((host) => host.startsWith('*.'));
  return hasOneWildcard ? null : 'windlass.dev/hosts must be exactly one wildcard';
}

function readMembers(
  kind: TeamMember['kind'],
  annotations: ObjectMeta['annotations'],
): TeamMember[] {
  const byName = new Map<string, TeamMember>();
  // A higher role comes later, and replaces a lower one.
  for (const role of teamRoles) {
    for (const name of parseItems(annotations?.[toAnnotation(kind, role)])) {
      byName.set(name, { kind, name, role });
    }
  }
  return [...byName.values()];
}

/** Such as `windlass.dev/reader-groups`. The annotations for owners don't name their role. */
function toAnnotation(kind: TeamMember['kind'], role: TeamRole): string {
  return role === 'owner' ? `windlass.dev/${kind}s` : `windlass.dev/${role}-${kind}s`;
}

/** The entries that are left out, because they are parts of a name or invalid JSON. */
export function findRejectedEntries({ annotations }: ObjectMeta): readonly string[] {
  const names = memberKinds.flatMap((kind) => teamRoles.map((role) => toAnnotation(kind, role)));
  return [...names, 'windlass.dev/hosts'].flatMap(
    (name) => parseNameList(annotations?.[name] ?? '').rejected,
  );
}

/** PostgreSQL can't store some of these characters. One bad item would block all team updates. */
const unprintable = /[\p{Cc}\p{Cs}]/u;

function parseItems(annotation = ''): readonly string[] {
  return [...new Set(parseNameList(annotation).names)]
    .filter((item) => item !== '' && !unprintable.test(item))
    .sort();
}
