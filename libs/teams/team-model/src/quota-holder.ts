/** Whose quota a deployment or database counts towards. See ADR 0089. */
import type { WriteContext } from './scope.ts';

export type QuotaHolder = {
  /** The row of `users` that has the usage: a user's ID, or `@` and a namespace. */
  readonly id: string;
  /** Null if the holder is a user. */
  readonly namespace: string | null;
};

/**
 * A team's namespace has its own quota, because any member can change what another has created.
 * Elsewhere, a resource counts for its creator. No user's ID starts with `@`.
 */
export function toQuotaHolder(
  { teamNamespaces = [] }: Pick<WriteContext, 'teamNamespaces'>,
  { namespace, userId }: { readonly namespace: string; readonly userId: string },
): QuotaHolder {
  if (teamNamespaces.includes(namespace)) return { id: `@${namespace}`, namespace };
  return { id: userId, namespace: null };
}
