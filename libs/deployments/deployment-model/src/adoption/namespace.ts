import {
  checkNamespace,
  type NamespaceContext,
  type SafetyPolicy,
  type Violation,
} from '../policy/index.ts';

/** In a shared namespace, nothing shows whose a running Deployment is. So only admins adopt there. */
export function checkAdopter(
  context: NamespaceContext,
  isAdmin: boolean,
  { ownNamespace }: Pick<SafetyPolicy, 'ownNamespace'>,
): readonly Violation[] {
  if (isAdmin || context.team?.isOpen === true) {
    // This leaves only the reserved namespaces.
    const open = { ...context, team: { isOpen: true, hosts: [] } };
    return checkNamespace(open, { namespacesAllowed: [], ownNamespace });
  }
  const message = `must be a namespace of one of your teams, not ${context.namespace}; elsewhere, only admins can adopt and unadopt`;
  return [{ rule: 'Adoption', field: 'namespace', message }];
}
