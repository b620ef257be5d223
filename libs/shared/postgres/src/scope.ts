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

/** The same rule in SQL, for a table with the columns `user_id` and `namespace`. */
export function inScope(alias: Alias, { userId, teams }: Scope): Sql {
  if (userId === null) return sql`true`;
  const row = raw(alias);
  // Hidden from the planner, which would take 2 ms to estimate the rows of 200 namespaces.
  const all = sql`(SELECT ${teams?.all ?? []}::text[])::text[]`;
  return sql`(${row}.namespace = ANY(${teams?.own ?? []}::text[])
    OR (${row}.user_id = ${userId} AND (${row}.namespace = ANY(${all})) IS NOT TRUE))`;
}

/** Like `inScope`, but only in the namespaces that the caller has selected. */
export function inFilter(alias: Alias, scope: FilteredScope): Sql {
  if (scope.namespaces === undefined) return inScope(alias, scope);
  return sql`${inScope(alias, scope)} AND ${raw(alias)}.namespace = ANY(${scope.namespaces}::text[])`;
}
