/** The rule for who may read and change a row: for a record, and as a condition in SQL. */
import type { FilteredScope, Scope } from './contract.ts';

/**
 * In a team's namespace, members can access all rows, and other users none. Elsewhere, users can
 * access their own rows. That includes rows without a namespace, such as old audit entries.
 */
export function isInScope(
  { userId, teams }: Scope,
  row: { readonly userId: string | null; readonly namespace: string | null },
): boolean {
  if (userId === null) return true;
  if (teams === undefined || row.namespace === null) return row.userId === userId;
  if (teams.own.includes(row.namespace)) return true;
  return row.userId === userId && !teams.all.includes(row.namespace);
}

/**
 * The same rule in SQL, for a table with the columns `user_id` and `namespace`. The values of the
 * statement must start with `scopeValues`, so its own start at $4.
 */
export function inScope(alias: string): string {
  // Hidden from the planner, which would take 2 ms to estimate the rows of 200 namespaces.
  const all = '(SELECT $3::text[])::text[]';
  return `($1::text IS NULL OR ${alias}.namespace = ANY($2::text[])
        OR (${alias}.user_id = $1 AND (${alias}.namespace = ANY(${all})) IS NOT TRUE))`;
}

/** $1 to $3 of a statement with `inScope`. */
export function scopeValues({ userId, teams }: Scope): readonly unknown[] {
  return userId === null ? [null, [], []] : [userId, teams?.own ?? [], teams?.all ?? []];
}

/** `inScope` for a `FilteredScope`. The values must start with `filterValues`, $1 to $4. */
export function inFilter(alias: string): string {
  return `${inScope(alias)} AND ($4::text[] IS NULL OR ${alias}.namespace = ANY($4::text[]))`;
}

export function filterValues(scope: FilteredScope): readonly unknown[] {
  return [...scopeValues(scope), scope.namespaces ?? null];
}
