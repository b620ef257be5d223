/** Types that all stores share: actors, scopes, failures and pages. */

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

/** A record that can be left over from an earlier team or preview. Read next: handovers.ts. */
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

export type Page<Item> = { readonly items: readonly Item[]; readonly next: PageKey | null };
/** The end of a page. The API puts it into an opaque cursor, together with the filters. */
export type PageKey = { readonly after: string; readonly id: string };
export type PageInput = { readonly limit: number; readonly after: PageKey | null };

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
