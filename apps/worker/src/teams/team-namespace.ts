/** Reads a namespace's team from its label and annotations. Pure. Read next: docs/operations/teams.md. */
import { parseNameList } from '@windlass/base';
import type { ObjectMeta } from '@windlass/kube-model';
import type { TeamNamespace } from '@windlass/postgres';

export const teamLabel = 'windlass.dev/team';

/** Null without a team, also if the label is empty. */
export function toTeamNamespace({ name, labels, annotations }: ObjectMeta): TeamNamespace | null {
  const team = labels?.[teamLabel] ?? '';
  if (name === undefined || team === '') return null;
  return {
    namespace: name,
    team,
    groups: parseItems(annotations?.['windlass.dev/groups']),
    users: parseItems(annotations?.['windlass.dev/users']),
    hosts: parseItems(annotations?.['windlass.dev/hosts']?.toLowerCase()),
  };
}

/** The entries that are left out, because they are parts of a name or invalid JSON. */
export function findRejectedEntries({ annotations }: ObjectMeta): readonly string[] {
  return ['groups', 'users', 'hosts'].flatMap(
    (list) => parseNameList(annotations?.[`windlass.dev/${list}`] ?? '').rejected,
  );
}

/** PostgreSQL can't store some of these characters. One bad item would block all team updates. */
const unprintable = /[\p{Cc}\p{Cs}]/u;

function parseItems(annotation = ''): readonly string[] {
  return [...new Set(parseNameList(annotation).names)]
    .filter((item) => item !== '' && !unprintable.test(item))
    .sort();
}
