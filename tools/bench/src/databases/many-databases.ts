/**
 * Thousands of databases: rows in PostgreSQL and resources in the cluster. All are copies of one
 * that Windlass created. Every 20th resource has been edited.
 */
import type { KubeClient, KubeInput } from '@windlass/kube';
import type { Pool } from 'pg';
import { type DatabaseResource, fieldManager, namespace, postgreses, setPhase } from './cluster.ts';
import { buildPodTemplate } from './pod-template.ts';

const creationsInFlight = 32;
const editedEach = 20;
const getName = (index: number) => `drift-${index}-bench`;

/** How many of the first `count` databases differ from their resources. */
export function countEdited(count: number): number {
  return Math.floor(count / editedEach);
}

/** Adds the databases with the numbers from `from` + 1 to `to`. */
export async function addDatabases(
  kube: KubeClient,
  database: Pool,
  original: DatabaseResource,
  from: number,
  to: number,
): Promise<void> {
  await copyRows(database, original.metadata.name ?? '', from + 1, to);
  let next = from + 1;
  const create = async () => {
    for (let index = next++; index <= to; index = next++) {
      const isEdited = index % editedEach === 0;
      await kube.create(postgreses, copyResource(original, index, isEdited), { fieldManager });
      await setPhase(kube, getName(index), 'Ready');
    }
  };
  await Promise.all(Array.from({ length: creationsInFlight }, create));
}

function copyResource(
  { metadata, spec }: DatabaseResource,
  index: number,
  isEdited: boolean,
): KubeInput {
  return {
    metadata: { name: getName(index), namespace, labels: metadata.labels ?? {} },
    spec: {
      ...spec,
      podTemplate: buildPodTemplate(spec.podTemplate.spec.containers),
      ...(isEdited ? { replicas: 3 } : {}),
    },
  };
}

/**
 * Copies each database with its first operation. Differences are reported and not repaired.
 * Otherwise, the benchmark would measure repairs.
 */
async function copyRows(
  database: Pool,
  resourceName: string,
  first: number,
  last: number,
): Promise<void> {
  await database.query(
    `INSERT INTO databases (id, name, namespace, resource_name, user_id, engine, operator, spec,
                            status, storage_bytes, health, drift_policy)
     SELECT gen_random_uuid(), 'drift-' || n, namespace, 'drift-' || n || '-bench', user_id, engine,
            operator, spec, status, storage_bytes, health, '{"replicas": "report"}'
       FROM databases, generate_series($2::int, $3::int) n
      WHERE resource_name = $1`,
    [resourceName, first, last],
  );
  await database.query(
    `INSERT INTO database_operations (id, database_id, type, change, status, step, settled, created_by,
                                      created_at, started_at, deadline, ended_at, recheck_at)
     SELECT gen_random_uuid(), d.id, o.type, o.change, o.status, o.step, o.settled, o.created_by,
            o.created_at, o.started_at, o.deadline, o.ended_at, o.recheck_at
       FROM database_operations o JOIN databases original ON original.id = o.database_id,
            databases d
      WHERE original.resource_name = $1 AND NOT EXISTS
            (SELECT FROM database_operations x WHERE x.database_id = d.id)`,
    [resourceName],
  );
  await database.query('ANALYZE databases, database_operations');
}
