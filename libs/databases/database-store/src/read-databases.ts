/** Reads databases and operations. Rows outside the scope are never found. */

import { isUuid, required } from '@windlass/base';
import { findDrivers, possibleResourceNames } from '@windlass/database-model';
import { type Page, type PageInput, type Postgres } from '@windlass/postgres';
import {
  afterUuid,
  limitBytes,
  type Queryable,
  type Sql,
  sql,
  toPage,
} from '@windlass/postgres/sql';
import { isInScope, qualifyName, type Scope, splitIdentifier } from '@windlass/team-model';
import {
  byShortName,
  contains,
  inScope,
  listInScope,
  type ScopedList,
  selectShortName,
} from '@windlass/team-store/sql';
import type {
  DatabaseFilter,
  DatabaseOperation,
  DatabaseRecord,
  OperationFilter,
} from './contract.ts';
import {
  type DatabaseRow,
  databaseColumns,
  type OperationRow,
  operationColumns,
  toDatabaseRecord,
  toOperationRecord,
  unreadSince,
  withDatabase,
} from './records.ts';

/** @param rest the SQL after WHERE, on databases as d */
export async function queryDatabase(client: Queryable, rest: Sql): Promise<DatabaseRecord | null> {
  const [row] = await client.$queryRaw<DatabaseRow[]>`
    SELECT ${databaseColumns} FROM databases d WHERE ${rest}`;
  return row === undefined ? null : toDatabaseRecord(row);
}

/** SQL: by ID or name. Names are shorter than IDs, so a name can't be the ID of another database. */
export function isTarget(target: string): Sql {
  return isUuid(target) ? sql`d.id = ${target}` : sql`d.name = ${target} AND d.status <> 'gone'`;
}

/** By ID or name. By ID, it also finds databases whose data is deleted. */
export function getDatabase(
  { prisma }: Postgres,
  scope: Scope,
  target: string,
): Promise<DatabaseRecord | null> {
  return queryDatabase(prisma, sql`${isTarget(target)} AND ${inScope('d', scope)}`);
}

/** By ID, or as in `matchName`. Also finds databases whose data is deleted. */
export function getLastDatabase(
  { prisma }: Postgres,
  scope: Scope,
  target: string,
  from?: string,
): Promise<DatabaseRecord | null> {
  const match = isUuid(target) ? isTarget(target) : matchName(target, from);
  return queryDatabase(prisma, sql`${inScope('d', scope)} AND ${match}`);
}

/**
 * Resolves the name in a deployment's variable. A plain name only counts in the namespace `from`.
 * It never finds the temporary copy of a restore test.
 *
 * @param transaction another store's transaction, if the caller is inside one
 */
export function resolveDatabase(
  { prisma }: Postgres,
  scope: Scope,
  name: string,
  from: string,
  transaction: Queryable = prisma,
): Promise<DatabaseRecord | null> {
  const qualified = name.includes('.') ? name : qualifyName(name, from);
  // Only names count. An ID differs between regions.
  const rest = sql`d.status <> 'gone' AND d.test_of IS NULL AND ${inScope('d', scope)}
                   AND ${matchName(qualified, from)}`;
  return queryDatabase(transaction, rest);
}

/**
 * The database that a deployment's variable was filled in from, whoever has its name now. Also finds
 * deleted databases, but not unadopted ones. It ignores scopes.
 *
 * @param source the database's host, or the name of one of its Secrets in the namespace `from`
 * @returns with `isLoginOff` for the Secret of a read-only login that is off. If a Secret has that name, it is somebody else's
 */
export async function findDatabaseBySource(
  { prisma }: Postgres,
  source: string,
  from: string,
): Promise<(DatabaseRecord & { readonly isLoginOff?: boolean }) | null> {
  const [objectName = '', namespace = from] = source.split('.');
  const rows = await prisma.$queryRaw<DatabaseRow[]>`
    SELECT ${databaseColumns} FROM databases d
     WHERE d.resource_name = ANY(${possibleResourceNames(objectName)}::text[]) AND d.namespace = ${namespace}`;
  const candidates = rows.map((row) => toDatabaseRecord(row));
  for (const database of candidates) {
    // Until the worker has chosen the operator, the names of each one count.
    for (const driver of findDrivers(database.engine, database.operator)) {
      const { host, secret, urlSecret } = driver.connection(database);
      if ([host, secret.name, urlSecret.name].includes(source)) return database;
      if (source === driver.readOnlyLogin?.getSecrets(database.resourceName).secret.name)
        return { ...database, isLoginOff: !database.spec.readOnlyLogin };
    }
  }
  return null;
}

/** Whether an archive belongs to a database of an earlier team. Its name starts with that of the resource. */
export async function isArchiveHidden(
  { prisma }: Postgres,
  namespace: string,
  archive: string,
): Promise<boolean> {
  const rows = await prisma.$queryRaw<unknown[]>`
    SELECT 1 FROM databases
     WHERE namespace = ${namespace} AND hidden_from = 'team'
       AND starts_with(${archive} || '-', resource_name || '-')
     LIMIT 1`;
  return rows.length > 0;
}

/** SQL: either form of the name in its namespace, or else the exact name anywhere. The newest. */
export function matchName(name: string, from: string | undefined): Sql {
  const parts = splitIdentifier(name);
  const isHere = sql`d.namespace = ${parts.namespace ?? from ?? null}`;
  return sql`(d.name = ${name} OR (${selectShortName(sql`d.name`)} = ${parts.name} AND ${isHere}))
    ORDER BY ${isHere} DESC, d.id DESC
    LIMIT 1`;
}

export async function getDatabaseById(client: Queryable, id: string): Promise<DatabaseRecord> {
  return required(await queryDatabase(client, isTarget(id)), `database ${id}`);
}

export async function listDatabases(
  { prisma }: Postgres,
  scope: Scope,
  filter: DatabaseFilter,
  page: PageInput,
): Promise<Page<DatabaseRecord>> {
  const { engine, health, search, shortName, user, namespaces } = filter;
  const rows = await listInScope<DatabaseRow>(prisma, databaseList, scope, {
    where: [
      shortName === undefined && sql`d.test_of IS NULL`,
      engine !== undefined && sql`d.engine = ${engine}`,
      user !== undefined && sql`d.user_id = ${user}`,
      health !== undefined && sql`${shownHealth} = ANY(${health})`,
      search !== undefined && contains(sql`d.name`, search),
    ],
    indexed: byShortName(sql`d.name`, shortName),
    namespaces,
    after: afterUuid(page),
    limit: page.limit + 1,
  });
  return toPage(rows, page, toDatabaseRecord, ({ id }) => id);
}

const shownHealth = sql`CASE WHEN ${unreadSince} IS NULL THEN d.health ELSE 'unknown' END`;

const databaseList: ScopedList = {
  table: sql`databases`,
  alias: 'd',
  key: 'id',
  order: 'DESC',
  where: sql`d.status <> 'gone'`,
  select: sql`SELECT ${databaseColumns} FROM databases d`,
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

/** Operations of a database, newest first. */
export async function listOperations(
  { prisma }: Postgres,
  scope: Scope,
  databaseId: string,
  filter: OperationFilter,
  page: PageInput,
): Promise<Page<DatabaseOperation>> {
  const after = afterUuid(page);
  const { type = null } = filter;
  const operations = sql`
    SELECT ${operationColumns}
      FROM database_operations o JOIN databases d ON d.id = o.database_id
     WHERE o.database_id = ${databaseId} AND ${inScope('d', scope)}
       AND (${type}::text IS NULL OR o.type = ${type})
       AND (${after}::uuid IS NULL OR o.id < ${after})
     ORDER BY o.id DESC
     LIMIT ${page.limit + 1}`;
  const rows = await prisma.$queryRaw<OperationRow[]>(limitBytes(operations));
  return toPage(rows, page, toOperationRecord, ({ id }) => id);
}
