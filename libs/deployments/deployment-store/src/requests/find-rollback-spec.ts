/** Finds the spec that a rollback restores. */
import {
  annotationNames,
  type DeploymentSpec,
  type NewestRevision,
  Operation,
  type RunningSpec,
  rollbackTarget,
  type VariableUser,
  withDatabasesOf,
} from '@windlass/deployment-model';
import { fromJson, type Queryable, queryOne } from '@windlass/postgres/sql';
import { hasCrashed, workingSpecsMax } from '../observed/working-specs.ts';
import type { RequestRecord } from './requests.ts';

/**
 * Only finds revisions of the same request, so a rollback can't restore a deleted deployment.
 *
 * @param revision null: the last version that worked (see `rollbackTarget`)
 */
export async function findRollbackSpec(
  tx: Queryable,
  { identifier, id }: RequestRecord,
  revision: number | null,
): Promise<DeploymentSpec | null> {
  if (revision !== null) {
    const row = await tx.revision.findUnique({
      where: {
        identifier_revision: { identifier, revision },
        requestId: id,
        operation: { not: Operation.Delete },
      },
      select: { spec: true },
    });
    return row === null ? null : fromJson(row.spec);
  }
  const newest = await queryOne<NewestRevision>(tx, newestStatement, identifier, id);
  if (newest === null) return null;
  const worked = await tx.$queryRawUnsafe<RunningSpec[]>(workingSpecsStatement, id);
  const spec = rollbackTarget(newest, worked);
  if (spec === null) return null;
  const earlier = await tx.$queryRawUnsafe<VariableUser[]>(variablesStatement, identifier, id);
  return withDatabasesOf(spec, earlier);
}

/** In `outside_changes` after a rollback with kubectl, which restores our annotations too. */
const undone = JSON.stringify([{ fields: [`metadata.annotations.${annotationNames.revision}`] }]);

/**
 * `running` includes changes made outside of Windlass if the cluster shows this revision, or an
 * earlier one that was restored with kubectl.
 */
const newestStatement = `
SELECT r.operation, r.spec,
       jsonb_build_object('spec', coalesce(jsonb_strip_nulls(r.spec || d.running), r.spec),
                          'podHash', d.pod_hash) AS running
  FROM revisions r
  LEFT JOIN deployments d
    ON d.identifier = r.identifier AND NOT d.tombstone
   AND (d.revision = r.revision OR (r.status = 'SUCCESS' AND d.outside_changes @> '${undone}'))
 WHERE r.identifier = $1 AND r.request_id = $2 AND r.status <> 'FAILURE'
   AND r.operation <> 'DELETE'
 ORDER BY r.revision DESC
 LIMIT 1`;

const workingSpecsStatement = `
SELECT spec, pod_hash AS "podHash" FROM working_specs s
 WHERE request_id = $1 AND NOT ${hasCrashed}
 ORDER BY number DESC`;

/** Working specs are read from the cluster, so their variables don't name their databases. */
const variablesStatement = `
SELECT spec -> 'env' AS env, spec -> 'initContainers' AS "initContainers" FROM revisions
 WHERE identifier = $1 AND request_id = $2 AND status = 'SUCCESS'
 GROUP BY 1, 2
 ORDER BY max(revision) DESC
 LIMIT ${workingSpecsMax}`;
