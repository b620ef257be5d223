/**
 * Reads a page of the rows in a scope. With only the condition `inScope`, PostgreSQL would read the
 * whole table to find the few rows of a small team. So the statement reads a page of keys from each
 * of the caller's namespaces, and one from the caller's own rows, each in the order of an index.
 * Then it merges them, and reads the rows of the first keys.
 *
 * These subqueries only choose the index to scan. Each one checks the whole condition.
 */

import {
  type Alias,
  join,
  limitBytes,
  type RawQueryable,
  raw,
  type Sql,
  sql,
} from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { inScope } from './scope.ts';

/** The SQL of a list. All parts are constants, and use the same alias for the table. */
export type ScopedList = {
  /** Has an index on (user_id, key), and one on (namespace, key). */
  readonly table: Sql;
  /** The table lacks the second index. For members of teams, it is read until the page is full. */
  readonly lacksNamespaceIndex?: true;
  readonly alias: Alias;
  /** A unique column, which orders the list. */
  readonly key: 'id' | 'identifier';
  readonly order: 'ASC' | 'DESC';
  /** Which rows of the table are in the list. Must imply the condition of partial indexes. */
  readonly where: Sql;
  /** See `inScope`. */
  readonly hiddenFrom?: Sql;
  /** `SELECT … FROM …` for the rows of the page. */
  readonly select: Sql;
  /** See `limitBytes`. */
  readonly rowBytes?: Sql;
};

export type ScopedPage = {
  /** Further conditions. False stands for a filter that is not used. */
  readonly where: readonly (Sql | false)[];
  /** Only rows with this value. They are read from the index on (expression, key), in any scope. */
  readonly indexed?: { readonly expression: Sql; readonly value: string } | undefined;
  /** With `indexed`: also the rows with this condition. Its index has no order, so all are read. */
  readonly alsoIndexed?: Sql;
  /** Only rows in these namespaces. */
  readonly namespaces?: readonly string[] | undefined;
  /** The last key of the previous page. */
  readonly after: string | bigint | null;
  readonly limit: number;
};

/** SQL: the short name of an identifier, written as in the indexes. */
export function selectShortName(identifier: Sql): Sql {
  return sql`split_part(${identifier}, '.', 1)`;
}

/** SQL: `isNameOf`, for a table with the columns `identifier` and `namespace`. */
export function hasName(alias: Alias, name: string | null): Sql {
  const identifier = sql`${raw(alias)}.identifier`;
  const longForm = sql`${selectShortName(identifier)} || '.' || ${raw(alias)}.namespace`;
  return sql`${name}::text IN (${identifier}, ${longForm})`;
}

/** For `indexed`: finds both `web` and `web.shop`. @param column with its alias */
export function byShortName(column: Sql, name: string | undefined): ScopedPage['indexed'] {
  return name === undefined ? undefined : { expression: selectShortName(column), value: name };
}

/** SQL: has this text, ignoring case. No character has a special meaning. */
export function contains(column: Sql, text: string): Sql {
  return sql`strpos(lower(${column}), lower(${text})) > 0`;
}

/** Returns rows for `toPage`. Each combination of filters is another statement, so that it gets its own plan. */
export function listInScope<Row>(
  target: RawQueryable,
  list: ScopedList,
  scope: Scope,
  page: ScopedPage,
): Promise<readonly Row[]> {
  const { indexed, alsoIndexed, namespaces, after } = page;
  const [alias, column, order] = [raw(list.alias), raw(list.key), raw(list.order)];
  const key = sql`${alias}.${column}`;
  // Subqueries hide values from the planner, so it reuses a plan. Planning would take as long as
  // reading the page.
  const limit = sql`(SELECT ${page.limit}::integer)`;
  const conditions = [
    list.where,
    // Hides its selectivity. Almost all rows of a subquery match, but the planner would expect
    // almost none, and sort all rows of the namespace instead of reading the first ones from the
    // index.
    sql`coalesce(${inScope(list.alias, scope, list.hiddenFrom)}, false)`,
    ...page.where,
    namespaces !== undefined && sql`${alias}.namespace = ANY(${namespaces})`,
    after !== null && (list.order === 'ASC' ? sql`${key} > ${after}` : sql`${key} < ${after}`),
  ].filter((condition) => condition !== false);
  const keys = sql`SELECT ${key} FROM ${list.table} ${alias} WHERE ${join(conditions, ' AND ')}`;
  // With a plain `=`, the primary key would have the right order too. PostgreSQL then often prefers
  // it, and reads the whole table for a namespace or user with few rows.
  const keysWith = (expression: Sql, value: unknown) => sql`(
    ${keys} AND ${expression} = ANY(ARRAY[${value}])
     ORDER BY ${expression} ${order}, ${key} ${order} LIMIT ${limit})`;
  const selectKeys = () => {
    if (indexed !== undefined) {
      const found = keysWith(indexed.expression, indexed.value);
      if (alsoIndexed === undefined) return found;
      // OFFSET 0 keeps the planner from scanning the primary key for its order.
      return sql`${found} UNION ALL (${keys} AND ${alsoIndexed} OFFSET 0)`;
    }
    const sources = findSources(scope, namespaces);
    if (sources === null || (list.lacksNamespaceIndex && sources.namespaces.length > 0)) {
      return sql`${keys} ORDER BY ${key} ${order} LIMIT ${limit}`;
    }
    const shared = sql`
      SELECT found.* FROM unnest((SELECT ${sources.namespaces}::text[])) AS place,
             LATERAL ${keysWith(sql`${alias}.namespace`, sql`place`)} found`;
    if (!sources.ownRows) return shared;
    return sql`${keysWith(sql`${alias}.user_id`, scope.userId)} UNION ALL ${shared}`;
  };
  const rows = sql`
    ${list.select}
     WHERE ${key} = ANY(ARRAY(
       SELECT DISTINCT ${column} FROM (${selectKeys()}) parts ORDER BY ${column} ${order} LIMIT ${limit}))
     ORDER BY ${key} ${order}`;
  return target.$queryRaw<Row[]>(limitBytes(rows, { rowBytes: list.rowBytes }));
}

/** Where to find the rows of a scope that are in the `requested` namespaces. Null: anywhere. */
function findSources(
  { userId, teams, isConfined }: Scope,
  requested: readonly string[] | undefined,
) {
  if (userId === null)
    return requested === undefined ? null : { ownRows: false, namespaces: requested };
  const { own = [], all = [] } = teams ?? {};
  return {
    ownRows: !isConfined && (requested?.some((namespace) => !all.includes(namespace)) ?? true),
    namespaces: own.filter((namespace) => requested?.includes(namespace) ?? true),
  };
}
