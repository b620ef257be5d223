/** Reads databases and operations. Rows outside the scope are never found. */
import { isUuid, required } from '@windlass/base';
import {
  isInScope,
  type Page,
  type PageInput,
  type Postgres,
  type Scope,
} from '@windlass/postgres';
import {
  afterUuid,
  inScope,
  listInScope,
  type Queryable,
  queryOne,
  type ScopedList,
  scopeValues,
  toPage,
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
  toDatabaseRecord,
  toOperationRecord,
  unreadSince,
  withDatabase,
} from './records.ts';

/** @param statement gets the scope, then the name as $4 and the ID as $5 */
export async function queryDatabase(
  client: Queryable,
  statement: string,
  scope: Scope,
  target: string,
): Promise<DatabaseRecord | null> {
  const id = isUuid(target) ? target : null;
  const row = await queryOne<DatabaseRow>(client, statement, ...scopeValues(scope), target, id);
  return row === null ? null : toDatabaseRecord(row);
}

export function getDatabase({ prisma }: Postgres, scope: Scope, target: string) {
  return queryDatabase(prisma, databaseStatement, scope, target);
}

export function getLastDatabase({ prisma }: Postgres, scope: Scope, target: string) {
  return queryDatabase(prisma, lastStatement, scope, target);
}

const lastStatement = `
SELECT ${databaseColumns}
  FROM databases d
 WHERE (d.name = $4 OR d.id = $5) AND ${inScope('d')}
 ORDER BY d.id DESC
 LIMIT 1`;

export async function getDatabaseById(client: Queryable, id: string): Promise<DatabaseRecord> {
  const database = await queryDatabase(client, databaseStatement, { userId: null }, id);
  return required(database, `database ${id}`);
}

const databaseStatement = `
SELECT ${databaseColumns}
  FROM databases d
 WHERE ((d.name = $4 AND d.status <> 'gone') OR d.id = $5) AND ${inScope('d')}`;

export async function listDatabases(
  { prisma }: Postgres,
  scope: Scope,
  filter: DatabaseFilter,
  page: PageInput,
): Promise<Page<DatabaseRecord>> {
  const { engine, health, search, user, namespaces } = filter;
  const rows = await listInScope<DatabaseRow>(prisma, databaseList, scope, {
    equal: { 'd.engine': engine, 'd.user_id': user },
    anyOf: { [shownHealth]: health },
    contains: { 'd.name': search },
    namespaces,
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return toPage(rows, page, toDatabaseRecord, ({ id }) => id);
}

const shownHealth = `CASE WHEN ${unreadSince} IS NULL THEN d.health ELSE 'unknown' END`;

const databaseList: ScopedList = {
  table: 'databases',
  alias: 'd',
  key: 'id',
  order: 'DESC',
  where: "d.status <> 'gone'",
  select: `SELECT ${databaseColumns} FROM databases d`,
};

export async function getOperation(
  { prisma }: Postgres,
  scope: Scope,
  id: string,
): Promise<DatabaseOperation | null> {
  if (!isUuid(id)) return null;
  const row = await prisma.databaseOperation.findFirst({ where: { id }, include: withDatabase });
  return row !== null && isInScope(scope, row.database) ? toOperationRecord(row) : null;
}

export async function getOperationById(client: Queryable, id: string): Promise<DatabaseOperation> {
  return toOperationRecord(
    await client.databaseOperation.findUniqueOrThrow({ where: { id }, include: withDatabase }),
  );
}

export async function listOperations(
  { prisma }: Postgres,
  scope: Scope,
  databaseId: string,
  filter: OperationFilter,
  page: PageInput,
): Promise<Page<DatabaseOperation>> {
  const after = afterUuid(page);
  const rows = await prisma.databaseOperation.findMany({
    where: {
      databaseId,
      ...(filter.type !== undefined && { type: filter.type }),
      ...(after !== null && { id: { lt: after } }),
    },
    include: withDatabase,
    orderBy: { id: 'desc' },
    take: page.limit + 1,
  });
  // The operations belong to one database, so either all or none are in the scope.
  const visible = rows.filter(({ database }) => isInScope(scope, database));
  return toPage(visible, page, toOperationRecord, ({ id }) => id);
}

/** Finds the namespace of a database without leasing it. */
export async function findNamespace(
  { prisma }: Postgres,
  resourceName: string,
): Promise<string | null> {
  const row = await prisma.database.findFirst({
    where: { resourceName },
    select: { namespace: true },
  });
  return row?.namespace ?? null;
}
