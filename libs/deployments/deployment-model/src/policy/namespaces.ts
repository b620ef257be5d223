/** Checks whether a namespace is allowed. */
import { formatNames } from '@windlass/base';
import type { SafetyPolicy, Violation } from './policy.ts';
import { matchesAny } from './wildcard.ts';

export type NamespaceContext = {
  readonly namespace: string;
  /** Null for a namespace without a team. `isOpen`: the caller is a member or an admin. */
  readonly team: {
    readonly isOpen: boolean;
    readonly hosts: readonly string[];
    /** The namespace is in a pool for previews, so it can't get more hosts. */
    readonly isInPool?: boolean;
  } | null;
  /** The team namespaces that the caller may use, which a rejection lists. */
  readonly callerNamespaces?: readonly string[];
};

/** Namespaces of Kubernetes. With pods in them, a user could take over the cluster. */
const reservedNamespaces: readonly string[] = ['kube-node-lease', 'kube-public', 'kube-system'];

/** Allows the namespaces of the caller's teams, and allow-listed namespaces that have no team. */
export function checkNamespace(
  { namespace, team, callerNamespaces = [] }: NamespaceContext,
  policy: Pick<SafetyPolicy, 'namespacesAllowed' | 'ownNamespace'>,
): readonly Violation[] {
  const { namespacesAllowed } = policy;
  const field = 'namespace';
  const owner = findOwner(namespace, policy);
  if (owner !== null) {
    const message = `must not be ${namespace}, which is reserved for ${owner}`;
    return [{ rule: 'Reserved Namespace', field, message }];
  }
  const isListed = matchesAny(namespacesAllowed, namespace);
  if (team === null ? isListed : team.isOpen) return [];
  const shared = namespacesAllowed.filter((name) => name !== namespace);
  const allowed = formatNames([...new Set([...callerNamespaces, ...shared])]);
  // Only mention the team if the error would be confusing without it.
  const reason = isListed ? ', which belongs to a team that you are not in' : '';
  const message = `must be one of the allowed namespaces (${allowed}), not ${namespace}${reason}`;
  return [{ rule: 'Namespace Allow-List', field, message }];
}

export function isReservedNamespace(
  namespace: string,
  policy: Pick<SafetyPolicy, 'ownNamespace'>,
): boolean {
  return findOwner(namespace, policy) !== null;
}

/**
 * Pods can read all Secrets in their namespace, and Windlass's own include its database password.
 */
function findOwner(
  namespace: string,
  { ownNamespace }: Pick<SafetyPolicy, 'ownNamespace'>,
): string | null {
  if (reservedNamespaces.includes(namespace)) return 'Kubernetes';
  return namespace === ownNamespace ? 'Windlass' : null;
}
