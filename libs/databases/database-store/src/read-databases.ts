/** Reads databases and operations. Rows outside the scope are never found. */
import { isUuid, required } from '@windlass/base';
import type { Page, PageInput, Postgres, Scope } from '@windlass/postgres';
import {
  afterUuid,
  inScope,
  listInScope,
  pageOf,
  type Queryable,
  query,
  queryOne,
  type ScopedList,
  type Statement,
  scopeValues,
} from '@windlass/postgres/sql';
import type {
  DatabaseFilter,
  DatabaseOperation,
  DatabaseRecord,
  OperationFilter,
} from './contract.ts';
import {
  type DatabaseRow,
  databaseColumns,
  databaseRecord,
  type OperationRow,
  operationColumns,
  operationRecord,
  unreadSince,
} from './records.ts';

const anyRow = scopeValues({ userId: null });

export async function getDatabase(
  { pool }: Postgres,
  scope: Scope,
  target: string,
): Promise<DatabaseRecord | null> {
  const id = isUuid(target) ? target : null;
  const row = await queryOne<DatabaseRow>(pool, databaseStatement, [
    ...scopeValues(scope),
    target,
    id,
  ]);
  return row === null ? null : databaseRecord(row);
}

export async function lastDatabase(
  { pool }: Postgres,
  scope: Scope,
  target: string,
): Promise<DatabaseRecord | null> {
  const id = isUuid(target) ? target : null;
  const row = await queryOne<DatabaseRow>(pool, lastStatement, [...scopeValues(scope), target, id]);
  return row === null ? null : databaseRecord(row);
}

const lastStatement: Statement = {
  name: 'last_database',
  text: `
SELECT ${databaseColumns}
  FROM databases d
 WHERE (d.name = $4 OR d.id = $5) AND ${inScope('d')}
 ORDER BY d.id DESC
 LIMIT 1`,
};

export async function databaseById(client: Queryable, id: string): Promise<DatabaseRecord> {
  const row = await queryOne<DatabaseRow>(client, databaseStatement, [...anyRow, '', id]);
  return databaseRecord(required(row, `database ${id}`));
}

const databaseStatement: Statement = {
  name: 'get_database',
  text: `
SELECT ${databaseColumns}
  FROM databases d
 WHERE ((d.name = $4 AND d.status <> 'gone') OR d.id = $5) AND ${inScope('d')}`,
};

export async function listDatabases(
  { pool }: Postgres,
  scope: Scope,
  filter: DatabaseFilter,
  page: PageInput,
): Promise<Page<DatabaseRecord>> {
  const { engine, health, search, user, namespaces } = filter;
  const rows = await listInScope<DatabaseRow>(pool, databaseList, scope, {
    equal: { 'd.engine': engine, 'd.user_id': user },
    anyOf: { [shownHealth]: health },
    contains: { 'd.name': search },
    namespaces,
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return pageOf(rows, page, databaseRecord, ({ id }) => id);
}

const shownHealth = `CASE WHEN ${unreadSince} IS NULL THEN d.health ELSE 'unknown' END`;

const databaseList: ScopedList = {
  name: 'list_databases',
  table: 'databases',
  alias: 'd',
  key: 'id',
  order: 'DESC',
  where: "d.status <> 'gone'",
  select: `SELECT ${databaseColumns} FROM databases d`,
};

export async function getOperation(
  { pool }: Postgres,
  scope: Scope,
  id: string,
): Promise<DatabaseOperation | null> {
  if (!isUuid(id)) return null;
  const row = await queryOne<OperationRow>(pool, operationStatement, [...scopeValues(scope), id]);
  return row === null ? null : operationRecord(row);
}

export async function operationById(client: Queryable, id: string): Promise<DatabaseOperation> {
  const row = await queryOne<OperationRow>(client, operationStatement, [...anyRow, id]);
  return operationRecord(required(row, `operation ${id}`));
}

const operationStatement: Statement = {
  name: 'get_operation',
  text: `
SELECT ${operationColumns}
  FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE o.id = $4 AND ${inScope('d')}`,
};

export async function listOperations(
  { pool }: Postgres,
  scope: Scope,
  databaseId: string,
  filter: OperationFilter,
  page: PageInput,
): Promise<Page<DatabaseOperation>> {
  const rows = await query<OperationRow>(pool, operationsStatement, [
    ...scopeValues(scope),
    databaseId,
    filter.type ?? null,
    afterUuid(page),
    page.limit + 1,
  ]);
  return pageOf(rows, page, operationRecord, ({ id }) => id);
}

const operationsStatement: Statement = {
  name: 'list_operations',
  text: `
SELECT ${operationColumns}
  FROM database_operations o JOIN databases d ON d.id = o.database_id
 WHERE o.database_id = $4 AND ${inScope('d')}
   AND ($5::text IS NULL OR o.type = $5)
   AND ($6::uuid IS NULL OR o.id < $6)
 ORDER BY o.id DESC
 LIMIT $7`,
};
