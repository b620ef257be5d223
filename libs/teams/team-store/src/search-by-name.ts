/** The search for a deployment or database by its name. */

import { type Alias, raw, type Sql, sql } from '@windlass/postgres/sql';
import type { NameSearch, Scope } from '@windlass/team-model';
import { selectShortName } from './list-in-scope.ts';
import { inScope } from './scope.ts';

/** More than one match is an error that lists their namespaces. Nobody would read more of them. */
const matchesMax = 100;

/**
 * SQL: a condition with its order and limit, for a query that selects a `ResourceIdentity`. Deleted
 * resources come last, and otherwise the newest first.
 *
 * @param column has the name. The table needs an index on its short form
 */
export function selectMatches(alias: Alias, column: Sql, scope: Scope, search: NameSearch): Sql {
  const row = raw(alias);
  const isInPlace =
    search.namespace === null
      ? sql`${row}.namespace NOT IN (SELECT namespace FROM previews)`
      : sql`${row}.namespace = ${search.namespace}`;
  return sql`${selectShortName(column)} = ${search.name} AND ${isInPlace} AND ${inScope(alias, scope)}
    ORDER BY "isDeleted", ${row}.id DESC LIMIT ${matchesMax}`;
}
