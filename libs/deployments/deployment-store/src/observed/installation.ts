/** Which deployments are ours. Several installations of Windlass can use the same cluster. */
import type { Postgres } from '@windlass/postgres';
import { queryOne } from '@windlass/postgres/sql';
import { selectAdopter } from '../requests/adopted.ts';
import type { Holder } from './observed.ts';

export function findHolder(
  { prisma }: Postgres,
  namespace: string,
  name: string,
): Promise<Holder | null> {
  return queryOne<Holder>(prisma, holderStatement, namespace, name);
}

/** SQL: whether an object with this annotation is ours. Older objects have no annotation. */
export function isOurs(annotation: string): string {
  return `(${annotation}::text IS NULL OR ${annotation}::text = (SELECT id::text FROM installation WHERE singleton))`;
}

const holderStatement = `
SELECT namespace, identifier, adopted,
       EXISTS (SELECT FROM deployments d
                WHERE d.identifier = x.identifier AND d.health = 'Degraded') AS "isDegraded"
  FROM identifiers x
 WHERE identifier = coalesce(${selectAdopter('$1', '$2')}, $2)
   AND namespace = $1 AND coalesce(adopted ->> 'name', identifier) = $2`;
