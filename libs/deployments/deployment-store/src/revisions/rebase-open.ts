/** After a failure, corrects the revisions that were accepted on top of the failed one. */
import {
  countReplicasMax,
  type DeploymentSpec,
  describeSpecUse,
  hasSameUse,
  RevisionStatus,
  rebaseSpec,
} from '@windlass/deployment-model';
import { type Model, type Queryable } from '@windlass/postgres/sql';
import { system } from '../observed/reopen-revision.ts';
import type { Lease, LeasedRevision } from './revisions.ts';

type RebasedRevision = { readonly revision: number; readonly spec: DeploymentSpec };

/** The new specs of the open revisions, and what the deployment then counts for the quota. */
type Rebase = {
  readonly rebased: readonly RebasedRevision[];
  readonly replicas: number;
  /** False if the deployment was never created, and no revision can still create it. */
  readonly isCounted: boolean;
};

/**
 * Removes the failed change from the request's open revisions, and corrects the quota, which counts
 * what exists and what may still be created. The caller must hold the request's lock.
 */
export async function rebaseOpen(client: Queryable, failed: Lease): Promise<void> {
  const rows = await readEffectiveRevisions(client, failed);
  const rebase = planRebase(rows);
  await saveRebase(client, failed, rebase);
  await auditRebase(client, failed, rows, rebase);
}

/** Adds an entry for each revision whose images or Secrets are no longer those that the trail names. */
async function auditRebase(
  client: Queryable,
  { identifier, namespace, revision: failed }: Lease,
  rows: readonly Row[],
  { rebased }: Rebase,
): Promise<void> {
  const audited = new Map(rows.map((row) => [Number(row.revision), row.spec]));
  const entry = { ...system, action: 'request.rebase', target: identifier, namespace };
  const outcome = `revision ${failed} failed`;
  const data = rebased
    .filter(({ revision, spec }) => !hasSameUse(spec, audited.get(revision) ?? spec))
    .map(({ revision, spec }) => ({ ...entry, revision, outcome, detail: describeSpecUse(spec) }));
  if (data.length > 0) await client.auditLog.createMany({ data });
}

/** The last applied revision, the open ones, and a dead letter that may have been applied. */
function readEffectiveRevisions(
  client: Queryable,
  { identifier, request }: Lease,
): Promise<readonly Row[]> {
  return client.$queryRaw<Row[]>`
    SELECT r.revision, r.operation, r.status, r.spec, r.patch
      FROM revisions r
     WHERE r.identifier = ${identifier} AND r.request_id = ${request}
       AND (r.status = 'OPEN'
            OR r.revision = (SELECT max(s.revision) FROM revisions s
                              WHERE s.identifier = ${identifier} AND s.request_id = ${request}
                                AND s.status = 'SUCCESS'
                                AND s.operation <> 'DELETE')
            OR EXISTS (SELECT 1 FROM deployment_requests q
                        WHERE q.id = ${request} AND q.dead_lettered AND q.revision = r.revision))
     ORDER BY r.revision`;
}

/** @param rows oldest first. Each open revision is rebased on the spec before it. */
function planRebase(rows: readonly Row[]): Rebase {
  // If nothing was ever applied, open revisions keep their full spec, with the failed change.
  const wasApplied = rows.some(({ status }) => status === RevisionStatus.Success);
  const rebased: RebasedRevision[] = [];
  let newest: DeploymentSpec | null = null;
  for (const row of rows) {
    if (wasApplied && row.status === RevisionStatus.Open) {
      newest = newest === null ? row.spec : rebaseSpec(newest, row.operation, row);
      rebased.push({ revision: Number(row.revision), spec: newest });
    } else {
      newest = row.spec;
    }
  }
  if (newest === null) return { rebased, replicas: 0, isCounted: false };
  // A dead letter may or may not have reached the cluster, so the larger spec counts.
  const endsInDeadLetter = rows.at(-1)?.status === RevisionStatus.Failure;
  const possibleSpecs = endsInDeadLetter ? rows.map(({ spec }) => spec) : [newest];
  const replicas = Math.max(...possibleSpecs.map((spec) => countReplicasMax(spec)));
  return { rebased, replicas, isCounted: true };
}

/**
 * `rebased` writes the specs, independently of the other steps. `before` reads what the identifier
 * counted until now, from the statement's snapshot, and `held` writes the new values. The main
 * UPDATE adds the difference to the holder's usage. It uses no column of `held`, but the join makes
 * PostgreSQL lock the identifier before the user, as `openRevision` does.
 */
async function saveRebase(
  client: Queryable,
  { identifier, request }: Lease,
  { rebased, replicas, isCounted }: Rebase,
): Promise<void> {
  await client.$executeRaw`
    WITH rebased AS (
      UPDATE revisions r SET spec = i.spec
        FROM jsonb_to_recordset(${JSON.stringify(rebased)}::jsonb) AS i(revision bigint, spec jsonb)
       WHERE r.identifier = ${identifier} AND r.revision = i.revision
    ), before AS MATERIALIZED (
      SELECT quota_holder, replicas, counted FROM identifiers
       WHERE identifier = ${identifier} AND request_id = ${request} AND released_at IS NULL
    ), held AS (
      UPDATE identifiers SET replicas = ${replicas}, counted = ${isCounted}
       WHERE identifier = ${identifier} AND request_id = ${request} AND released_at IS NULL
      RETURNING identifier
    )
    UPDATE users u
       SET deployments = u.deployments + ${isCounted}::boolean::int - b.counted::int,
           replicas = u.replicas + ${replicas}::int - b.replicas
      FROM before b, held
     WHERE u.id = b.quota_holder`;
}

type Row = Pick<Model.Revision, 'revision' | 'status'> &
  Pick<LeasedRevision, 'operation' | 'spec' | 'patch'>;
