/** Finds out which deployment a name or an ID stands for, before the API knows the caller's scope. */
import { isUuid } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { type Sql, sql } from '@windlass/postgres/sql';
import type { NameSearch, ResourceIdentity, Scope } from '@windlass/team-model';
import { inScope, selectMatches, selectShortName } from '@windlass/team-store/sql';

/** The deployments that have these identifiers, or had them last. In no order, and in any scope. */
export function identifyByNames(
  postgres: Postgres,
  identifiers: readonly string[],
): Promise<readonly ResourceIdentity[]> {
  return identify(
    postgres,
    sql`q.id = ANY(ARRAY(SELECT request_id FROM identifiers WHERE identifier = ANY(${identifiers}::text[])))`,
  );
}

/** The last deployment in the scope that had this plain identifier, or nothing. */
export function identifyLastInScope(
  postgres: Postgres,
  scope: Scope,
  identifier: string,
): Promise<readonly ResourceIdentity[]> {
  const hasName = sql`${selectShortName(sql`q.identifier`)} = ${identifier} AND q.identifier = ${identifier}`;
  return identify(postgres, sql`${hasName} AND ${inScope('q', scope)} ORDER BY q.id DESC LIMIT 1`);
}

/** The deployments in the scope that have either form of the name, or had it last. */
export function searchByName(
  postgres: Postgres,
  scope: Scope,
  search: NameSearch,
): Promise<readonly ResourceIdentity[]> {
  const isNewest = sql`q.id = (SELECT request_id FROM identifiers WHERE identifier = q.identifier)`;
  const matches = selectMatches('q', sql`q.identifier`, scope, search);
  return identify(postgres, sql`${isNewest} AND ${matches}`);
}

/** The request with this ID, and then the user's request with this idempotency key. In any scope. */
export function identifyByRequest(
  postgres: Postgres,
  idOrKey: string,
  userId: string,
): Promise<readonly ResourceIdentity[]> {
  const hasId = sql`q.id = ${isUuid(idOrKey) ? idOrKey : null}::uuid`;
  const hasKey = sql`q.user_id = ${userId} AND q.idempotency_key = ${idOrKey}`;
  return identify(postgres, sql`${hasId} OR (${hasKey}) ORDER BY ${hasId} DESC`);
}

/** The deployment of this dead letter, or nothing. In any scope. */
export async function identifyByDeadLetter(
  postgres: Postgres,
  id: string,
): Promise<readonly ResourceIdentity[]> {
  if (!isUuid(id)) return [];
  return identify(postgres, sql`q.id = (SELECT request_id FROM dead_letters WHERE id = ${id})`);
}

/** Almost every request of the API runs this. @param rest the SQL after WHERE */
function identify({ hotPath }: Postgres, rest: Sql): Promise<readonly ResourceIdentity[]> {
  return hotPath.$queryRaw`
    SELECT q.identifier AS name, q.namespace, q.user_id AS "userId", q.hidden_from AS "hiddenFrom",
           (q.type = 'DELETE' AND q.status = 'SUCCESS') AS "isDeleted"
      FROM deployment_requests q WHERE ${rest}`;
}
