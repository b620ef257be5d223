/** Finds the spec that a rollback restores. */
import {
  annotationNames,
  type DeploymentSpec,
  findPodHash,
  findRollbackTarget,
  hasSamePodFields,
  type NewestRevision,
  Operation,
  type ReleaseRecord,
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
 * @returns `unreleased` if its pods still need a release, which a rollback never runs
 */
export async function findRollbackSpec(
  tx: Queryable,
  { identifier, id }: RequestRecord,
  revision: number | null,
): Promise<(Restored & { readonly spec: DeploymentSpec }) | 'unreleased' | null> {
  const versions = await tx.$queryRawUnsafe<Version[]>(workingSpecsStatement, id);
  if (revision !== null) {
    const row = await tx.revision.findUnique({
      where: {
        identifier_revision: { identifier, revision },
        requestId: id,
        operation: { not: Operation.Delete },
      },
      select: { spec: true, status: true, release: true },
    });
    if (row === null) return null;
    const spec: DeploymentSpec = fromJson(row.spec);
    const release: ReleaseRecord | null = fromJson(row.release);
    if (spec.release && row.status !== 'SUCCESS' && release?.status !== 'succeeded')
      return 'unreleased';
    return { spec, podHash: findPodHash({ revision, spec }, versions), isNamed: true, revision };
  }
  const newest = await queryOne<NewestRevision>(tx, newestStatement, identifier, id);
  if (newest === null) return null;
  const target = findRollbackTarget(
    newest,
    versions.filter((each) => !each.hasCrashed),
  );
  if (target === null) return null;
  const earlier = await tx.$queryRawUnsafe<VariableUser[]>(variablesStatement, identifier, id);
  const spec = restoreDatabases(target.spec, earlier);
  const restored = findRevision(target, versions);
  return { spec, podHash: target.podHash, isNamed: false, revision: restored };
}

/** A version that was made with kubectl has no revision, so it gets that of an older one, or 0. */
function findRevision({ spec }: RunningSpec, versions: readonly Version[]): number {
  const index = versions.findIndex((each) => hasSamePodFields(each.spec, spec));
  return versions.slice(Math.max(index, 0)).flatMap(({ revisions }) => revisions)[0] ?? 0;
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
 * earlier one that was restored with kubectl. A running release doesn't count: the rollback stops it.
 */
const newestStatement = `
WITH releasing AS (
  SELECT revision FROM revisions WHERE identifier = $1 AND status = 'OPEN' AND release IS NOT NULL
)
SELECT r.operation,
       (d.revision <> r.revision OR d.running_before_edits <> d.running) IS TRUE AS "isEdited",
       EXISTS (SELECT FROM releasing) OR
       (SELECT status = 'FAILURE' AND spec ? 'release' AND NOT patch ? 'restores' FROM revisions
         WHERE identifier = $1 AND operation NOT IN ('SCALE', 'RESTART', 'PAUSE', 'RESUME')
         ORDER BY revision DESC LIMIT 1) AS "isReleaseBlocked",
       jsonb_build_object('spec', CASE WHEN d.running IS NULL THEN r.spec ELSE ${selectVersionSpec('d')} END,
                          'podHash', d.pod_hash) AS running
  FROM revisions r
  LEFT JOIN deployments d
    ON d.identifier = r.identifier AND NOT d.tombstone
   AND (d.revision = r.revision OR (r.status = 'SUCCESS' AND d.outside_changes @> '${kubectlUndoEntry}'))
 WHERE r.identifier = $1 AND r.request_id = $2 AND r.status <> 'FAILURE'
   AND r.operation <> 'DELETE' AND r.revision < ALL (SELECT revision FROM releasing)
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
