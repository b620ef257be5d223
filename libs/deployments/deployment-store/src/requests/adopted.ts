/**
 * Which object belongs to which identifier. Releasing an identifier clears `identifiers.adopted`.
 */
import { shortName } from '@windlass/base';
import { type Adopted, type DeploymentNames, objectName } from '@windlass/deployment-model';
import { isInScope, type Postgres, type Scope } from '@windlass/postgres';
import {
  fromJson,
  type Model,
  type Queryable,
  queryOne,
  selectShortName,
  toStrictJson,
} from '@windlass/postgres/sql';
import type { ObjectHolder } from './requests.ts';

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

export async function findManaging(
  target: Queryable,
  scope: Scope,
  namespace: string,
  names: DeploymentNames,
): Promise<ObjectHolder | null> {
  type Row = Pick<Model.Identifier, 'identifier' | 'requestId' | 'userId'>;
  const values = [namespace, objectName(names), names.identifier];
  const row = await queryOne<Row>(target, managingStatement, ...values);
  if (row === null) return null;
  const { identifier, requestId: request, userId } = row;
  const isOtherForm =
    identifier !== names.identifier && shortName(identifier) === shortName(names.identifier);
  return { identifier, request, isOtherForm, isInScope: isInScope(scope, { userId, namespace }) };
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
export function selectAdopter(namespace: string, name: string): string {
  return `(SELECT y.identifier FROM identifiers y
            WHERE y.namespace = ${namespace} AND y.adopted ->> 'name' = ${name}
              AND y.adopted IS NOT NULL)`;
}

/** SQL: the key of the index `identifiers_short_name_key`. */
const heldName = `CASE WHEN y.released_at IS NULL
                       THEN ${selectShortName('y.identifier')} || '.' || y.namespace END`;

/** SQL: the identifier that has created this Deployment, or will create it. Otherwise null. */
function selectCreator(namespace: string, name: string): string {
  return `(SELECT CASE WHEN y.adopted IS NULL THEN y.identifier END
             FROM identifiers y WHERE ${heldName} = ${name} || '.' || ${namespace})`;
}

/** SQL: the other form of this identifier, if it is in use in the namespace. Otherwise null. */
export function selectOtherForm(namespace: string, identifier: string): string {
  return `(SELECT nullif(y.identifier, ${identifier}) FROM identifiers y
            WHERE ${heldName} = ${selectShortName(identifier)} || '.' || ${namespace})`;
}

/** SQL: the identifier that has this Deployment, or else the other form of `identifier`. */
export function selectManaging(namespace: string, name: string, identifier: string): string {
  return `coalesce(${selectAdopter(namespace, name)}, ${selectCreator(namespace, name)},
                   ${selectOtherForm(namespace, identifier)})`;
}

/**
 * SQL: whether an adoption follows this row of `revisions`. An adoption replaces the object as soon
 * as it is accepted. So the row doesn't describe the current object, even if the adoption fails.
 */
export function isAdoptedLater(row: string): string {
  return `EXISTS (SELECT FROM revisions later
                   WHERE later.identifier = ${row}.identifier AND later.revision > ${row}.revision
                     AND later.request_id = ${row}.request_id AND later.operation = 'ADOPT')`;
}

const managingStatement = `
SELECT identifier, request_id AS "requestId", user_id AS "userId" FROM identifiers
 WHERE identifier = ${selectManaging('$1', '$2', '$3')}`;
