/** Reads databases and operations. Rows outside the scope are never found. */
import { isUuid, required, splitIdentifier } from '@windlass/base';
import {
  isInScope,
  type Page,
  type PageInput,
  type Postgres,
  type Scope,
} from '@windlass/postgres';
import {
  afterUuid,
  byShortName,
  inScope,
  listInScope,
  type Queryable,
  queryOne,
  type ScopedList,
  scopeValues,
  selectShortName,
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

/** @param statement gets the scope, then the name as $4, the ID as $5, and the further values */
export async function queryDatabase(
  client: Queryable,
  statement: string,
  scope: Scope,
  target: string,
  ...more: readonly unknown[]
): Promise<DatabaseRecord | null> {
  const id = isUuid(target) ? target : null;
  const values = [...scopeValues(scope), target, id, ...more];
  const row = await queryOne<DatabaseRow>(client, statement, ...values);
  return row === null ? null : toDatabaseRecord(row);
}

export function getDatabase({ prisma }: Postgres, scope: Scope, target: string) {
  return queryDatabase(prisma, databaseStatement, scope, target);
}

export function getLastDatabase({ prisma }: Postgres, scope: Scope, target: string, from?: string) {
  const namespace = splitIdentifier(target).namespace ?? from ?? null;
  return queryDatabase(prisma, buildResolveStatement('true'), scope, target, namespace);
}

export function resolveDatabase(
  { prisma }: Postgres,
  scope: Scope,
  name: string,
  from: string,
  transaction: Queryable = prisma,
) {
  const namespace = splitIdentifier(name).namespace ?? from;
  // Only names count. An ID differs between regions.
  const statement = buildResolveStatement("d.status <> 'gone' AND $5::uuid IS NULL");
  return queryDatabase(transaction, statement, scope, name, namespace);
}

/** Finds either form of the name in the namespace $6, or else the exact name anywhere. */
function buildResolveStatement(condition: string): string {
  return `
SELECT ${databaseColumns}
  FROM databases d
 WHERE (d.name = $4 OR d.id = $5
        OR (${selectShortName('d.name')} = ${selectShortName('$4')} AND d.namespace = $6))
   AND ${condition} AND ${inScope('d')}
 ORDER BY d.namespace = $6 DESC, d.id DESC
 LIMIT 1`;
}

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
  const { engine, health, search, shortName, user, namespaces } = filter;
  const rows = await listInScope<DatabaseRow>(prisma, databaseList, scope, {
    equal: { 'd.engine': engine, 'd.user_id': user },
    anyOf: { [shownHealth]: health },
    contains: { 'd.name': search },
    indexed: byShortName('d.name', shortName),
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
export async function findNamespace({ prisma }: Postgres, key: string): Promise<string | null> {
  const { name: resourceName, namespace } = splitIdentifier(key);
  if (namespace !== null) return namespace;
  const row = await prisma.database.findFirst({
    where: { resourceName },
    select: { namespace: true },
  });
  return row?.namespace ?? null;
}
