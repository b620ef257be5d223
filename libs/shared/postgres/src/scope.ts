/** The rule for who may read and change a row: for a record, and as a condition in SQL. */

import type { FilteredScope, Scope } from './contract.ts';
import { type Alias, raw, type Sql, sql } from './query.ts';

/**
 * In a team's namespace, members can access all rows, and other users none. Elsewhere, users can
 * access their own rows. That includes rows without a namespace, such as denials.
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
 * A subquery hides its values from the planner, which would otherwise plan each call again. As one
 * string, hundreds of namespaces are only parsed if a row needs them.
 */
function toArray(names: readonly string[] = []): Sql {
  return sql`(SELECT string_to_array(${names.join()}, ','))::text[]`;
}

/** The same rule in SQL, for a table with the columns `user_id` and `namespace`. */
export function inScope(alias: Alias, { userId, teams }: Scope): Sql {
  if (userId === null) return sql`true`;
  const row = raw(alias);
  return sql`(${row}.namespace = ANY(${toArray(teams?.own)})
    OR (${row}.user_id = (SELECT ${userId}::text) AND (${row}.namespace = ANY(${toArray(teams?.all)})) IS NOT TRUE))`;
}

/** Like `inScope`, but only in the namespaces that the caller has selected. */
export function inFilter(alias: Alias, scope: FilteredScope): Sql {
  if (scope.namespaces === undefined) return inScope(alias, scope);
  return sql`${inScope(alias, scope)} AND ${raw(alias)}.namespace = ANY(${scope.namespaces}::text[])`;
}
