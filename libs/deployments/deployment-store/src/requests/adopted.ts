/**
 * Which object belongs to which identifier. Releasing an identifier clears `identifiers.adopted`.
 */

import { type Adopted, type DeploymentNames, objectName } from '@windlass/deployment-model';
import { type Postgres } from '@windlass/postgres';
import {
  type Alias,
  fromJson,
  type Model,
  type Queryable,
  raw,
  type Sql,
  sql,
  toStrictJson,
} from '@windlass/postgres/sql';
import { isInScope, type Scope, shortName } from '@windlass/team-model';
import { selectShortName } from '@windlass/team-store/sql';
import type { ObjectHolder } from './requests.ts';

/**
 * Null if Windlass created the Deployment. The caller must have found the identifier in its
 * scope.
 */
export async function getAdopted(
  { prisma }: Postgres,
  identifier: string,
): Promise<Adopted | null> {
  const row = await prisma.identifier.findFirst({
    where: { identifier },
    select: { adopted: true },
  });
  return fromJson(row?.adopted ?? null);
}

/** The request that holds the Deployment's name, or the identifier's other form. Null if both are free. */
export async function findManaging(
  target: Queryable,
  scope: Scope,
  namespace: string,
  names: DeploymentNames,
): Promise<ObjectHolder | null> {
  type Row = Pick<Model.Identifier, 'identifier' | 'requestId' | 'userId'>;
  const [row] = await target.$queryRaw<Row[]>`
    SELECT identifier, request_id AS "requestId", user_id AS "userId" FROM identifiers
     WHERE identifier = ${selectManagingByName(namespace, names)}`;
  if (row === undefined) return null;
  const { identifier, requestId: request, userId } = row;
  const isOtherForm =
    identifier !== names.identifier && shortName(identifier) === shortName(names.identifier);
  return {
    identifier,
    namespace,
    request,
    isOtherForm,
    isInScope: isInScope(scope, { userId, namespace }),
  };
}

/** The caller must hold the request's lock. */
export async function replaceAdopted(
  client: Queryable,
  identifier: string,
  adopted: Adopted,
): Promise<void> {
  const data = { adopted: JSON.parse(toStrictJson(adopted)) };
  await client.identifier.update({ where: { identifier }, data });
}

/** SQL: the identifier that has adopted this Deployment, or null. */
export function selectAdopter(namespace: Sql, name: Sql): Sql {
  return sql`(SELECT y.identifier FROM identifiers y
            WHERE y.namespace = ${namespace} AND y.adopted ->> 'name' = ${name}
              AND y.adopted IS NOT NULL)`;
}

/** SQL: the key of the index `identifiers_short_name_key`. */
const heldName = sql`CASE WHEN y.released_at IS NULL
                       THEN ${selectShortName(sql`y.identifier`)} || '.' || y.namespace END`;

/** SQL: the identifier that has created this Deployment, or will create it. Otherwise null. */
function selectCreator(namespace: Sql, name: Sql): Sql {
  return sql`(SELECT CASE WHEN y.adopted IS NULL THEN y.identifier END
             FROM identifiers y WHERE ${heldName} = ${name} || '.' || ${namespace})`;
}

/** SQL: the other form of this identifier, if it is in use in the namespace. Otherwise null. */
export function selectOtherForm(namespace: Sql, identifier: Sql): Sql {
  return sql`(SELECT nullif(y.identifier, ${identifier}) FROM identifiers y
            WHERE ${heldName} = ${selectShortName(identifier)} || '.' || ${namespace})`;
}

/** SQL: the identifier that has this Deployment, or else the other form of `identifier`. */
export function selectManaging(namespace: Sql, name: Sql, identifier: Sql): Sql {
  return sql`coalesce(${selectAdopter(namespace, name)}, ${selectCreator(namespace, name)},
                   ${selectOtherForm(namespace, identifier)})`;
}

/**
 * SQL: whether an adoption follows this row of `revisions`. An adoption replaces the object as soon
 * as it is accepted. So the row doesn't describe the current object, even if the adoption fails.
 */
export function isAdoptedLater(row: Alias): Sql {
  return sql`EXISTS (SELECT FROM revisions later
                   WHERE later.identifier = ${raw(row)}.identifier AND later.revision > ${raw(row)}.revision
                     AND later.request_id = ${raw(row)}.request_id AND later.operation = 'ADOPT')`;
}

/** `selectManaging` for values instead of columns. */
export function selectManagingByName(namespace: string, names: DeploymentNames): Sql {
  return selectManaging(sql`${namespace}`, sql`${objectName(names)}`, sql`${names.identifier}`);
}
