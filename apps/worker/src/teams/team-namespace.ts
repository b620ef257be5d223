/** Reads a namespace's team from its label and annotations. Pure. Read next: docs/operations/teams.md. */
import { parseNameList, type TeamRole, teamRoles } from '@windlass/base';
import type { ObjectMeta } from '@windlass/kube-model';
import type { TeamMember, TeamNamespace } from '@windlass/postgres';

export const teamLabel = 'windlass.dev/team';

const memberKinds = ['group', 'user'] as const;

/** Null without a team, also if the label is empty. */
export function toTeamNamespace({ name, labels, annotations }: ObjectMeta): TeamNamespace | null {
  const team = labels?.[teamLabel] ?? '';
  if (name === undefined || team === '') return null;
  return {
    namespace: name,
    team,
    members: memberKinds.flatMap((kind) => readMembers(kind, annotations)),
    hosts: parseItems(annotations?.['windlass.dev/hosts']?.toLowerCase()),
  };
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
