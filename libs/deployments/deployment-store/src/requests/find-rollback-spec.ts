/** Finds the spec that a rollback restores. */
import {
  annotationNames,
  type DeploymentSpec,
  findPodHash,
  findRollbackTarget,
  type NewestRevision,
  Operation,
  type Restored,
  type RunningSpec,
  restoreDatabases,
  type VariableUser,
} from '@windlass/deployment-model';
import { fromJson, type Queryable, queryOne } from '@windlass/postgres/sql';
import { hasCrashed, selectVersionSpec, workingSpecsMax } from '../observed/working-specs.ts';
import type { RequestRecord } from './requests.ts';

/**
 * Only finds revisions of the same request, so a rollback can't restore a deleted deployment.
 *
 * @param revision null: the last version that worked (see `findRollbackTarget`)
 */
export async function findRollbackSpec(
  tx: Queryable,
  { identifier, id }: RequestRecord,
  revision: number | null,
): Promise<(Restored & { readonly spec: DeploymentSpec }) | null> {
  const versions = await tx.$queryRawUnsafe<Version[]>(workingSpecsStatement, id);
  if (revision !== null) {
    const row = await tx.revision.findUnique({
      where: {
        identifier_revision: { identifier, revision },
        requestId: id,
        operation: { not: Operation.Delete },
      },
      select: { spec: true },
    });
    if (row === null) return null;
    const spec: DeploymentSpec = fromJson(row.spec);
    return { spec, podHash: findPodHash({ revision, spec }, versions), isNamed: true };
  }
  const newest = await queryOne<NewestRevision>(tx, newestStatement, identifier, id);
  if (newest === null) return null;
  const target = findRollbackTarget(
    newest,
    versions.filter((each) => !each.hasCrashed),
  );
  if (target === null) return null;
  const earlier = await tx.$queryRawUnsafe<VariableUser[]>(variablesStatement, identifier, id);
  return { spec: restoreDatabases(target.spec, earlier), podHash: target.podHash, isNamed: false };
}

type Version = RunningSpec & { readonly revisions: number[]; readonly hasCrashed: boolean };

/**
 * The entry in `outside_changes` after `kubectl rollout undo`, which also reverts our revision
 * annotation.
 */
const kubectlUndoEntry = JSON.stringify([
  { fields: [`metadata.annotations.${annotationNames.revision}`] },
]);

/**
 * `running` includes changes made outside of Windlass if the cluster shows this revision, or an
 * earlier one that was restored with kubectl.
 */
const newestStatement = `
SELECT r.operation,
       (d.revision <> r.revision OR d.running_before_edits <> d.running) IS TRUE AS "isEdited",
       jsonb_build_object('spec', CASE WHEN d.running IS NULL THEN r.spec ELSE ${selectVersionSpec('d')} END,
                          'podHash', d.pod_hash) AS running
  FROM revisions r
  LEFT JOIN deployments d
    ON d.identifier = r.identifier AND NOT d.tombstone
   AND (d.revision = r.revision OR (r.status = 'SUCCESS' AND d.outside_changes @> '${kubectlUndoEntry}'))
 WHERE r.identifier = $1 AND r.request_id = $2 AND r.status <> 'FAILURE'
   AND r.operation <> 'DELETE'
 ORDER BY r.revision DESC
 LIMIT 1`;

const workingSpecsStatement = `
SELECT spec, pod_hash AS "podHash", to_jsonb(revisions) AS revisions, ${hasCrashed} AS "hasCrashed"
  FROM working_specs s
 WHERE request_id = $1
 ORDER BY number DESC`;

/**
 * Older Windlass versions stored working specs without the `database` field of variables. This
 * finds the earlier specs to restore it from.
 */
const variablesStatement = `
SELECT spec -> 'env' AS env, spec -> 'initContainers' AS "initContainers",
       spec -> 'containers' AS containers
  FROM revisions
 WHERE identifier = $1 AND request_id = $2 AND status = 'SUCCESS'
 GROUP BY 1, 2, 3
 ORDER BY max(revision) DESC
 LIMIT ${workingSpecsMax}`;
