/**
 * Reads a page of the rows in a scope. With only the condition `inScope`, PostgreSQL would read the
 * whole table to find the few rows of a small team. So the statement reads a page of keys from each
 * of the caller's namespaces, and one from the caller's own rows, each in the order of an index.
 * Then it merges them, and reads the rows of the first keys.
 *
 * These subqueries only choose the index to scan. Each one checks the whole condition.
 */
import type { Scope } from './contract.ts';
import type { Queryable } from './query.ts';
import { inScope, scopeValues } from './scope.ts';

/** The SQL of a list. All parts are constants, and use the same alias for the table. */
export type ScopedList = {
  /** Has an index on (user_id, key), and one on (namespace, key). */
  readonly table: string;
  /** The table lacks the second index. For members of teams, it is read until the page is full. */
  readonly lacksNamespaceIndex?: true;
  readonly alias: string;
  /** A unique column, which orders the list. */
  readonly key: string;
  readonly order: 'ASC' | 'DESC';
  /** Which rows of the table are in the list. Must imply the condition of partial indexes. */
  readonly where: string;
  /** `SELECT … FROM …` for the rows of the page. */
  readonly select: string;
};

/** Values by SQL expression. Undefined values are left out. */
type Compared<Value> = Readonly<Record<string, Value | undefined>>;

export type ScopedPage = {
  readonly equal?: Compared<unknown>;
  readonly anyOf?: Compared<readonly string[]>;
  /** Matches a case-insensitive substring. No character has a special meaning. */
  readonly contains?: Compared<string>;
  readonly atLeast?: Compared<unknown>;
  /** Only rows with this value. They are read from the index on (column, key), in any scope. */
  readonly indexed?: { readonly column: string; readonly value: string } | undefined;
  /** Only rows in these namespaces. */
  readonly namespaces?: readonly string[] | undefined;
  /** The last key of the previous page. */
  readonly after: string | bigint | null;
  readonly limit: number;
};

export function listInScope<Row>(
  target: Queryable,
  list: ScopedList,
  scope: Scope,
  page: ScopedPage,
): Promise<readonly Row[]> {
  const { text, values } = buildListStatement(list, scope, page);
  // A statement for each combination of filters, so that each one gets its own plan.
  return target.$queryRawUnsafe<Row[]>(text, ...values);
}

function buildListStatement(list: ScopedList, scope: Scope, page: ScopedPage) {
  const { table, alias, order } = list;
  const key = `${alias}.${list.key}`;
  const values = [...scopeValues(scope)];
  const parameter = (value: unknown) => `$${values.push(value)}`;
  // PostgreSQL reuses a plan unless the actual values give a cheaper one. Planning would take as
  // long as reading the page.
  const hidden = (value: unknown, type: string) => `(SELECT ${parameter(value)}::${type})`;
  const limit = hidden(page.limit, 'integer');
  const { indexed, namespaces, after } = page;
  const compare = (compared: Compared<unknown>, sql: (left: string, right: string) => string) =>
    Object.entries(compared)
      .filter(([, value]) => value !== undefined)
      .map(([expression, value]) => sql(expression, parameter(value)));
  const conditions = [
    list.where,
    // Hides its selectivity. Almost all rows of a subquery match, but the planner would expect
    // almost none, and sort all rows of the namespace instead of reading the first ones from the
    // index.
    `coalesce(${inScope(alias)}, false)`,
    ...compare(page.equal ?? {}, (left, right) => `${left} = ${right}`),
    ...compare(page.anyOf ?? {}, (left, right) => `${left} = ANY(${right})`),
    ...compare(page.contains ?? {}, (left, right) => `strpos(lower(${left}), lower(${right})) > 0`),
    ...compare(page.atLeast ?? {}, (left, right) => `${left} >= ${right}`),
    ...(namespaces === undefined ? [] : [`${alias}.namespace = ANY(${parameter(namespaces)})`]),
    ...(after === null ? [] : [`${key} ${order === 'ASC' ? '>' : '<'} ${parameter(after)}`]),
  ];
  const keys = `SELECT ${key} FROM ${table} ${alias} WHERE ${conditions.join(' AND ')}`;
  // With a plain `=`, the primary key would have the right order too. PostgreSQL then often prefers
  // it, and reads the whole table for a namespace or user with few rows.
  const keysWith = (column: string, value: string) => `(
    ${keys} AND ${alias}.${column} = ANY(ARRAY[${value}])
     ORDER BY ${alias}.${column} ${order}, ${key} ${order} LIMIT ${limit})`;
  const sources = findSources(scope, namespaces);
  const inNamespaces = (names: string) => `
    SELECT found.* FROM unnest(${names}) AS place,
           LATERAL ${keysWith('namespace', 'place')} found`;
  const scopeSubqueries = () =>
    sources === null || (list.lacksNamespaceIndex && sources.namespaces.length > 0)
      ? [`${keys} ORDER BY ${key} ${order} LIMIT ${limit}`]
      : [
          ...(sources.ownRows ? [keysWith('user_id', '$1')] : []),
          inNamespaces(hidden(sources.namespaces, 'text[]')),
        ];
  const subqueries =
    indexed === undefined
      ? scopeSubqueries()
      : [keysWith(indexed.column, parameter(indexed.value))];
  const text = `
${list.select}
 WHERE ${key} = ANY(ARRAY(
   SELECT DISTINCT ${list.key} FROM (${subqueries.join(' UNION ALL ')}) parts
    ORDER BY ${list.key} ${order} LIMIT ${limit}))
 ORDER BY ${key} ${order}`;
  return { text, values };
}

/** Where to find the rows of a scope that are in the `requested` namespaces. Null: anywhere. */
function findSources({ userId, teams }: Scope, requested: readonly string[] | undefined) {
  if (userId === null)
    return requested === undefined ? null : { ownRows: false, namespaces: requested };
  const { own = [], all = [] } = teams ?? {};
  return {
    ownRows: requested?.some((namespace) => !all.includes(namespace)) ?? true,
    namespaces: own.filter((namespace) => requested?.includes(namespace) ?? true),
  };
}
