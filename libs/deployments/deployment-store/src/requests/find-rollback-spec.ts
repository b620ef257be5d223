/** Finds the spec that a rollback restores. */
import {
  annotationNames,
  checkSpecLimits,
  type DeploymentSpec,
  findPodHash,
  findRollbackTarget,
  hasSamePodFields,
  listOperations,
  type NewestRevision,
  Operation,
  type ReleaseCommandRecord,
  type Restored,
  type RunningSpec,
  toOwnSpec,
} from '@windlass/deployment-model';
import type { RollbackFacts } from '@windlass/deployment-model/diagnosis';
import type { Postgres } from '@windlass/postgres';
import { fromJson, type Queryable } from '@windlass/postgres/sql';
import { hasCrashed, selectVersionSpec } from '../observed/working-specs.ts';
import { type ListedRevisionRow, listedRevisionColumns, toListedRevision } from './records.ts';
import type { RequestRecord } from './requests.ts';

type RollbackSpec = Restored & { readonly spec: DeploymentSpec };

/**
 * Only finds revisions of the same request, so a rollback can't restore a deleted deployment.
 *
 * @param revision null: the last version that worked (see `findRollbackTarget`)
 * @returns `unreleased` if its pods still need a release, which a rollback never runs; `oversized` if
 *   it exceeds the limits of a spec, and was never applied
 */
export async function findRollbackSpec(
  tx: Queryable,
  request: RequestRecord,
  revision: number | null,
): Promise<RollbackSpec | 'unreleased' | 'oversized' | null> {
  const versions = await listVersions(tx, request);
  if (revision !== null) return findNamedSpec(tx, request, revision, versions);
  const newest = await readNewestRevision(tx, request);
  return newest === null ? null : chooseLastWorkingSpec(newest, versions);
}

/** A change of a secret or the Service that is further back is not what the user wants to undo. */
const checkedRevisionsMax = 20;

/** What `checkRollback` needs. Null if every revision has failed. */
export async function readRollbackFacts(
  tx: Queryable,
  request: RequestRecord,
): Promise<RollbackFacts | null> {
  const { identifier, namespace, id } = request;
  const newest = await readNewestRevision(tx, request);
  if (newest === null) return null;
  const rows = await tx.$queryRaw<ListedRevisionRow[]>`
    SELECT ${listedRevisionColumns} FROM revisions r
     WHERE r.identifier = ${identifier} AND r.request_id = ${id}
     ORDER BY r.revision DESC
     LIMIT ${checkedRevisionsMax}`;
  const observed = await tx.deployment.findUnique({
    where: { identifier },
    select: { downSince: true },
  });
  const downSince = observed?.downSince ?? null;
  return { ...newest, identifier, namespace, revisions: rows.map(toListedRevision), downSince };
}

/** The specs with which the request's pods were ready, newest first. */
function listVersions(tx: Queryable, { id }: RequestRecord): Promise<readonly Version[]> {
  return tx.$queryRaw<Version[]>`
    SELECT spec, pod_hash AS "podHash", to_jsonb(revisions) AS revisions, ${hasCrashed} AS "hasCrashed",
           coalesce(annotations, '{}') AS "ownAnnotations", edited AS "isEdited"
      FROM working_specs s
     WHERE request_id = ${id}
     ORDER BY number DESC`;
}

async function findNamedSpec(
  tx: Queryable,
  { identifier, id }: RequestRecord,
  revision: number,
  versions: readonly Version[],
): Promise<RollbackSpec | 'unreleased' | 'oversized' | null> {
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
  const release: ReleaseCommandRecord | null = fromJson(row.release);
  const isReleased = row.status === 'SUCCESS' || release?.status === 'succeeded';
  if (spec.release && !isReleased) return 'unreleased';
  if (row.status !== 'SUCCESS' && checkSpecLimits(spec).length > 0) return 'oversized';
  return { spec, podHash: findPodHash({ revision, spec }, versions), isNamed: true, revision };
}

/** Whether this revision has succeeded. Without a revision: whether any has. */
export async function wasApplied(
  tx: Queryable,
  { identifier, id }: RequestRecord,
  revision?: number,
): Promise<boolean> {
  const row = await tx.revision.findFirst({
    where: {
      identifier,
      requestId: id,
      status: 'SUCCESS',
      ...(revision !== undefined && { revision }),
    },
    select: { revision: true },
  });
  return row !== null;
}

/**
 * Reads the revision that a rollback starts from: the newest one that hasn't failed, and isn't a
 * deletion. `releasing` has the open revision whose release command has started, or that waits for
 * its file. That revision and all later ones don't count, because the rollback stops it.
 *
 * `running` includes changes made outside of Windlass if the cluster shows this revision, or an
 * earlier one that was restored with kubectl. Otherwise, the join finds no row of `deployments`,
 * and `running` has the revision's own spec.
 */
async function readNewestRevision(
  tx: Queryable,
  { identifier, id }: RequestRecord,
): Promise<NewestRevision | null> {
  const [newest] = await tx.$queryRaw<NewestRevision[]>`
    WITH releasing AS (
      SELECT revision FROM revisions WHERE identifier = ${identifier} AND status = 'OPEN'
         AND (release IS NOT NULL OR waits_for IS NOT NULL)
    )
    SELECT r.operation, d.health = 'Degraded' AS "isDegraded",
           (d.revision <> r.revision OR d.running_before_edits <> d.running) IS TRUE AS "isEdited",
           EXISTS (SELECT FROM releasing) OR
           (SELECT status = 'FAILURE' AND NOT patch ? 'restores'
                   AND (spec ? 'release' OR error_code IN ('prerequisite-failed', 'superseded'))
              FROM revisions
             WHERE identifier = ${identifier}
               AND operation <> ALL(${listOperations('keepsVersion')})
             ORDER BY revision DESC LIMIT 1) AS "isReleaseBlocked",
           jsonb_build_object('spec', CASE WHEN d.running IS NULL THEN r.spec
             ELSE ${selectVersionSpec('d')} END,
                              'podHash', d.pod_hash,
                              'ownAnnotations', coalesce(r.spec -> 'annotations', '{}')) AS running
      FROM revisions r
      LEFT JOIN deployments d
        ON d.identifier = r.identifier AND NOT d.tombstone
       AND (d.revision = r.revision
          OR (r.status = 'SUCCESS' AND d.outside_changes @> ${kubectlUndoEntry}::jsonb))
     WHERE r.identifier = ${identifier} AND r.request_id = ${id} AND r.status <> 'FAILURE'
       AND r.operation <> 'DELETE' AND r.revision < ALL (SELECT revision FROM releasing)
     ORDER BY r.revision DESC
     LIMIT 1`;
  return newest ?? null;
}

function chooseLastWorkingSpec(
  newest: NewestRevision,
  versions: readonly Version[],
): RollbackSpec | null {
  const target = findRollbackTarget(
    newest,
    versions.filter((each) => !each.hasCrashed),
  );
  if (target === null) return null;
  const restored = findRevision(target, versions);
  const { annotations = {} } = target.spec;
  return {
    spec: toOwnSpec(target),
    annotations,
    podHash: target.podHash,
    isNamed: false,
    revision: restored,
  };
}

/** The spec with which a request's pods were last healthy, even if they have crashed since. */
export async function findHealthySpec(
  { prisma }: Postgres,
  requestId: string,
): Promise<DeploymentSpec | null> {
  const query = { where: { requestId }, orderBy: { number: 'desc' } } as const;
  const spec: DeploymentSpec | null = fromJson(
    (await prisma.workingSpec.findFirst(query))?.spec ?? null,
  );
  return spec;
}

/** A version that was made with kubectl has no revision. It gets that of an older version, or 0. */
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
