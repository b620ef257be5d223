/** Finds out which database a name or an ID stands for, before the API knows the caller's scope. */
import { isUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { type Sql, sql } from '@windlass/postgres/sql';
import type { NameSearch, ResourceIdentity, Scope } from '@windlass/team-model';
import { inScope, selectMatches } from '@windlass/team-store/sql';

/** The databases that have these names, or had them last. In no order, and in any scope. */
export function identifyByNames(
  postgres: Postgres,
  names: readonly string[],
): Promise<readonly ResourceIdentity[]> {
  return identify(
    postgres,
    sql`d.id = ANY(ARRAY(SELECT DISTINCT ON (name) id FROM databases WHERE name = ANY(${names}::text[])
                          ORDER BY name, status = 'gone', id DESC))`,
  );
}

/** The last database in the scope that had this name, or nothing. */
export function identifyLastInScope(
  postgres: Postgres,
  scope: Scope,
  name: string,
): Promise<readonly ResourceIdentity[]> {
  return identify(
    postgres,
    sql`d.name = ${name} AND ${inScope('d', scope)} ORDER BY d.id DESC LIMIT 1`,
  );
}

/** The databases in the scope that have either form of the name. */
export function searchByName(
  postgres: Postgres,
  scope: Scope,
  search: NameSearch,
): Promise<readonly ResourceIdentity[]> {
  const matches = selectMatches('d', sql`d.name`, scope, search);
  return identify(postgres, sql`d.status <> 'gone' AND ${matches}`);
}

/** The database with this ID, or nothing. In any scope. */
export async function identifyById(
  postgres: Postgres,
  id: string,
): Promise<readonly ResourceIdentity[]> {
  return isUuid(id) ? identify(postgres, sql`d.id = ${id}`) : [];
}

/** The database of this operation, or nothing. In any scope. */
export async function identifyByOperation(
  postgres: Postgres,
  id: string,
): Promise<readonly ResourceIdentity[]> {
  if (!isUuid(id)) return [];
  return identify(
    postgres,
    sql`d.id = (SELECT database_id FROM database_operations WHERE id = ${id})`,
  );
}

/** A deleted database keeps its name while its data is kept. @param rest the SQL after WHERE */
function identify({ hotPath }: Postgres, rest: Sql): Promise<readonly ResourceIdentity[]> {
  return hotPath.$queryRaw`
    SELECT d.name, d.namespace, d.user_id AS "userId", d.hidden_from AS "hiddenFrom",
           d.status = 'gone' AS "isDeleted"
      FROM databases d WHERE ${rest}`;
}
