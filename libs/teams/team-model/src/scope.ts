/** Who makes a request, and which records they may read and change. */

export type Role = 'user' | 'admin';

/** The user who makes a change, for the audit trail. */
export type Actor = {
  readonly userId: string;
  readonly role: Role;
  /** Address of the peer, as the API saw it. Null for the system itself. */
  readonly remoteAddress: string | null;
  /** A pipeline's actor, commit and run. The `detail` of its entries starts with this. */
  readonly pipeline?: string | undefined;
};

/** The rows that a caller may read and change. `isInScope` has the rule. */
export type Scope = {
  /** Null for an admin, whose scope has all rows. */
  readonly userId: string | null;
  /** Absent if there are no teams. Invariant: `all` includes `own`. */
  readonly teams?: {
    /** The team namespaces in which the caller is a member. */
    readonly own: readonly string[];
    /** All namespaces that belong to a team, or have lost their label and are still restricted. */
    readonly all: readonly string[];
  };
  /** For a request with a preview's ID: it only has `teams.own`, and no shared namespace. */
  readonly isConfined?: boolean;
};

/** A record that can be left over from an earlier team or preview. Read next: handovers.ts of team-store. */
export type Hideable = {
  /** `team`: only admins and viewers see it. `preview`: a request with a preview's ID doesn't. */
  readonly hiddenFrom?: string | null;
};

/** Which deployment or database a name or an ID stands for. It has what `isInScope` needs. */
export type ResourceIdentity = Hideable & {
  /** As it was created: `web` or `web.shop`. */
  readonly name: string;
  readonly namespace: string;
  /** Who created it. */
  readonly userId: string;
  /** It only has a history, and its name is free. */
  readonly isDeleted: boolean;
};

/** A search for both forms of a name. */
export type NameSearch = {
  /** Without a namespace: `web`. */
  readonly name: string;
  /** Null: all namespaces outside of pools, because previews have the same names as production. */
  readonly namespace: string | null;
};

/** For the overview, which the caller can narrow further. */
export type FilteredScope = Scope & { readonly namespaces?: readonly string[] };

/** Who makes a change, and how a retry of it is recognized. */
export type WriteContext = {
  readonly scope: Scope;
  /** The namespaces of all teams, for `toQuotaHolder`. Default: none. */
  readonly teamNamespaces?: readonly string[] | undefined;
  readonly actor: Actor;
  /** The caller's idempotency key. Null if the caller sent none. */
  readonly key: string | null;
  /** SHA-256 of the action and the body, in hex. A retry has the same key and the same hash. */
  readonly payloadHash: string;
  /** W3C traceparent to pass on, or null. */
  readonly traceparent: string | null;
};

/**
 * In a team's namespace, members can access all rows, and other users none. Elsewhere, users can
 * access their own rows. That includes rows without a namespace, such as denials. What an earlier
 * team or preview has left is hidden.
 */
export function isInScope(
  { userId, teams, isConfined }: Scope,
  row: Hideable & { readonly userId: string | null; readonly namespace: string | null },
): boolean {
  if (userId === null) return true;
  if (row.hiddenFrom === 'team' || (row.hiddenFrom === 'preview' && isConfined)) return false;
  const isOwn = row.userId === userId && !isConfined;
  if (teams === undefined || row.namespace === null) return isOwn;
  if (teams.own.includes(row.namespace)) return true;
  return isOwn && !teams.all.includes(row.namespace);
}
