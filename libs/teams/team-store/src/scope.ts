/** The rule for who may read and change a row, as a condition in SQL. */

import { type Alias, join, raw, type Sql, sql } from '@windlass/postgres/sql';
import type { FilteredScope, Scope } from '@windlass/team-model';

/**
 * A subquery hides its values from the planner, which would otherwise plan each call again. As one
 * string, hundreds of namespaces are only parsed if a row needs them.
 */
function toArray(names: readonly string[] = []): Sql {
  return sql`(SELECT string_to_array(${names.join()}, ','))::text[]`;
}

/**
 * `isInScope` in SQL, for a table with the columns `user_id` and `namespace`.
 *
 * @param hiddenFrom for a table without the column `hidden_from`
 */
export function inScope(
  alias: Alias,
  { userId, teams, isConfined }: Scope,
  hiddenFrom: Sql = sql`${raw(alias)}.hidden_from`,
): Sql {
  if (userId === null) return sql`true`;
  const row = raw(alias);
  const isInOwnTeam = sql`${row}.namespace = ANY(${toArray(teams?.own)})`;
  if (isConfined) return sql`(${isInOwnTeam} AND ${hiddenFrom} IS NULL)`;
  return sql`((${isInOwnTeam} AND ${hiddenFrom} IS DISTINCT FROM 'team')
    OR (${row}.user_id = (SELECT ${userId}::text) AND (${row}.namespace = ANY(${toArray(teams?.all)})) IS NOT TRUE))`;
}

/**
 * SQL: `hiddenFrom` for the entry `a` of the audit trail or the feed. A team sees the entries since
 * it got the namespace, and all of those of a resource that it has taken over.
 */
export function selectEntryHiddenFrom(name: Sql): Sql {
  const shortName = sql`split_part(${name}, '.', 1)`;
  const isTakenOver = sql`namespace = a.namespace AND created_at <= a.at AND hidden_from IS NULL`;
  return sql`(SELECT 'team' FROM team_namespaces t
    WHERE t.namespace = a.namespace AND a.at < t.team_since
      AND (SELECT true FROM deployment_requests
            WHERE split_part(identifier, '.', 1) = ${shortName} AND ${isTakenOver} LIMIT 1) IS NULL
      AND (SELECT true FROM databases
            WHERE name IN (${shortName}, ${shortName} || '.' || a.namespace) AND ${isTakenOver} LIMIT 1) IS NULL)`;
}

/** SQL: whether everything in this namespace belongs to a preview. */
export function isInPreview(namespace: Sql): Sql {
  return sql`(${namespace} IN (SELECT namespace FROM previews WHERE state IN ('open', 'closing')))`;
}

/**
 * For the overview and alerts: like `inScope`, but only in the namespaces that the caller has
 * selected. Previews are often broken, so one only counts if nothing else is selected.
 */
export function inFilter(alias: Alias, scope: FilteredScope, hiddenFrom?: Sql): Sql {
  const { namespaces, isConfined } = scope;
  const namespace = sql`${raw(alias)}.namespace`;
  const conditions = [inScope(alias, scope, hiddenFrom)];
  if (namespaces !== undefined) conditions.push(sql`${namespace} = ANY(${namespaces}::text[])`);
  const isOneNamespace = isConfined || namespaces?.length === 1;
  if (!isOneNamespace) conditions.push(sql`NOT ${isInPreview(namespace)}`);
  return join(conditions, ' AND ');
}
