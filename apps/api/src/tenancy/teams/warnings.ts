/** Why a caller may lack a role that an admin meant to give them. */
import { formatNames } from '@windlass/base';
import type { CallerTeams, Identity } from '../../common/http/caller.ts';
import { groupLengthMax, groupsMax } from '../authentication/groups.ts';

/** Whole sentences. They name no team, namespace or role, because the caller may be someone else. */
export function listRoleWarnings(
  { userId, groupsOmitted }: Identity,
  teams: CallerTeams,
): string[] {
  const warnings = [];
  const spellings = teams.listOtherSpellings(userId);
  if (spellings.length > 0) {
    warnings.push(
      `A role was given to ${formatNames(spellings)}, which differs from your user ID only in letter case, or in how accents are encoded. IDs must match exactly, so you don't have that role. If it is meant for you, ask an admin to change the name to ${userId}.`,
    );
  }
  if (groupsOmitted) {
    warnings.push(
      `Some of your groups give you no role, because you are in too many groups, or their names could not be read. Windlass reads ${groupsMax} groups of up to ${groupLengthMax} characters, and Entra ID sends none if you have more than 200. Ask an admin to let the identity provider send only the groups that Windlass needs.`,
    );
  }
  return warnings;
}
