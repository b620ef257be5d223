/** The rules for names and namespaces, which deployments and databases share. */

import { isUuid } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Scope } from '@windlass/team-model';
import { qualifyName, splitIdentifier } from '@windlass/team-model';
import type { Caller } from '../http/caller.ts';

/**
 * The long form of a plain name, if the request gives a namespace, or is confined to a preview's.
 * The long form finds a resource whichever form it was created with. Anything else is unchanged.
 */
export function qualifyInContext(scope: Scope, name: string, given?: string): string {
  const namespace = given ?? (scope.isConfined ? scope.teams?.own[0] : undefined);
  const isPlain = splitIdentifier(name).namespace === null && !isUuid(name);
  return isPlain && namespace !== undefined ? qualifyName(name, namespace) : name;
}

/**
 * The namespace of a long identifier, or else that of the body. It reads nothing, so its error can't
 * reveal whether the name exists.
 *
 * @throws WindlassError `validation-failed` if the two differ
 */
export function chooseNamespace(
  identifier: string,
  inBody: string | undefined,
): string | undefined {
  const { namespace } = splitIdentifier(identifier);
  if (namespace === null || inBody === namespace) return inBody;
  if (inBody === undefined) return namespace;
  const message = `must be ${namespace}, as in the name ${identifier}, or be left out`;
  throw new WindlassError('validation-failed', 'The name contains another namespace.', {
    fields: [{ field: 'namespace', message }],
  });
}

/**
 * Plain names are global, and admins can change everything. So a PUT that is meant to create `web`
 * in the default namespace could replace the `web` of a team.
 *
 * @param meant the namespace in which the request would create the resource
 * @throws WindlassError `validation-failed` if the resource is elsewhere, and belongs to others
 */
export function checkPutTarget(
  { userId, teams }: Caller,
  meant: string,
  { namespace, userId: creator }: { readonly namespace: string; readonly userId: string },
): void {
  const isOwn = teams.all.includes(namespace) ? teams.own.includes(namespace) : creator === userId;
  if (isOwn || meant === namespace) return;
  throw new WindlassError('validation-failed', `The name is used by others in ${namespace}.`, {
    fields: [{ field: 'namespace', message: `must be ${namespace} to change their resource` }],
  });
}
