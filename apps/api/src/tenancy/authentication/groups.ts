/** The caller's groups, from a token or a header. They determine the caller's teams. */
import { isObject } from '@windlass/base';
import type { Identity } from '../../common/http/caller.ts';

type Groups = Pick<Identity, 'groups' | 'groupsOmitted'>;

/** Each group costs a lookup per request. Entra ID sends at most 200, and Okta 100. */
export const groupsMax = 500;
/** Enough for the path of a nested group in Keycloak. */
export const groupLengthMax = 512;
/** The API's HTTP limits, which differ from those of our other servers because of large tokens. */
export const limitsForGroups = {
  /** A token with `groupsMax` GUIDs has 27 KiB, and one with names of 90 characters has 62 KiB. */
  headersBytesMax: 64 * 1024,
  /** Anybody can fill each with unfinished headers, which takes 300 MiB. The slots need 3,500. */
  connectionsMax: 4_000,
};

export const noGroups: Groups = { groups: [], groupsOmitted: false };

/** Drops groups that exceed the limits. That is safe, because groups only grant access. */
export function limitGroups(names: readonly string[]): Groups {
  const distinct = [...new Set(names)].filter((name) => name !== '');
  const groups = distinct.filter((name) => name.length <= groupLengthMax).slice(0, groupsMax);
  return { groups, groupsOmitted: groups.length < distinct.length };
}

/** @param claim a list of groups, or one group, whose name can contain spaces */
export function getTokenGroups(claim: unknown, payload: Readonly<Record<string, unknown>>): Groups {
  const names: readonly unknown[] = Array.isArray(claim) ? claim : [claim];
  const { groups, groupsOmitted } = limitGroups(names.filter((name) => typeof name === 'string'));
  return { groups, groupsOmitted: groupsOmitted || hasOverage(payload) };
}

/** Entra ID sends one of these claims instead of the groups if a user has too many. */
function hasOverage(payload: Readonly<Record<string, unknown>>): boolean {
  const elsewhere = payload['_claim_names'];
  return (isObject(elsewhere) && 'groups' in elsewhere) || String(payload['hasgroups']) === 'true';
}
