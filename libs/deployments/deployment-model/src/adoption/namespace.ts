import {
  checkNamespace,
  type NamespaceContext,
  type SafetyPolicy,
  type Violation,
} from '../policy/index.ts';

/** Outside of a team's namespace, a Deployment has no known owner, so only admins can adopt it. */
export function checkAdopter(
  context: NamespaceContext,
  isAdmin: boolean,
  { ownNamespace }: Pick<SafetyPolicy, 'ownNamespace'>,
): readonly Violation[] {
  if (isAdmin || context.team?.isOpen === true) {
    // Treat the caller as a member, so that only reserved namespaces are rejected.
    const open = { ...context, team: { isOpen: true, hosts: [] } };
    return checkNamespace(open, { namespacesAllowed: [], ownNamespace });
  }
  const message = `must be a namespace of one of your teams, not ${context.namespace}; elsewhere, only admins can adopt and unadopt`;
  return [{ rule: 'Adoption', field: 'namespace', message }];
}
