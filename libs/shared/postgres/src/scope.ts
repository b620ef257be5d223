/** The rule for who may read and change a row: for a record, and as a condition in SQL. */

import type { FilteredScope, Scope } from './contract.ts';
import { type Alias, join, raw, type Sql, sql } from './query.ts';

/**
 * In a team's namespace, members can access all rows, and other users none. Elsewhere, users can
 * access their own rows. That includes rows without a namespace, such as denials.
 */
export function isInScope(
  { userId, teams, isConfined }: Scope,
  row: { readonly userId: string | null; readonly namespace: string | null },
): boolean {
  if (userId === null) return true;
  const isOwn = row.userId === userId && !isConfined;
  if (teams === undefined || row.namespace === null) return isOwn;
  if (teams.own.includes(row.namespace)) return true;
  return isOwn && !teams.all.includes(row.namespace);
}

/**
 * A subquery hides its values from the planner, which would otherwise plan each call again. As one
 * string, hundreds of namespaces are only parsed if a row needs them.
 */
function toArray(names: readonly string[] = []): Sql {
  return sql`(SELECT string_to_array(${names.join()}, ','))::text[]`;
}

/** The same rule in SQL, for a table with the columns `user_id` and `namespace`. */
export function inScope(alias: Alias, { userId, teams, isConfined }: Scope): Sql {
  if (userId === null) return sql`true`;
  const row = raw(alias);
  if (isConfined) return sql`${row}.namespace = ANY(${toArray(teams?.own)})`;
  return sql`(${row}.namespace = ANY(${toArray(teams?.own)})
    OR (${row}.user_id = (SELECT ${userId}::text) AND (${row}.namespace = ANY(${toArray(teams?.all)})) IS NOT TRUE))`;
}

/** SQL: whether everything in this namespace belongs to a preview. */
export function isInPreview(namespace: Sql): Sql {
  return sql`(${namespace} IN (SELECT namespace FROM previews WHERE state IN ('open', 'closing')))`;
}

/**
 * For the overview and alerts: like `inScope`, but only in the namespaces that the caller has
 * selected. Previews are often broken, so one only counts if nothing else is selected.
 */
export function inFilter(alias: Alias, scope: FilteredScope): Sql {
  const { namespaces, isConfined } = scope;
  const namespace = sql`${raw(alias)}.namespace`;
  const conditions = [inScope(alias, scope)];
  if (namespaces !== undefined) conditions.push(sql`${namespace} = ANY(${namespaces}::text[])`);
  const isOneNamespace = isConfined || namespaces?.length === 1;
  if (!isOneNamespace) conditions.push(sql`NOT ${isInPreview(namespace)}`);
  return join(conditions, ' AND ');
}
