/** After a failure, corrects the revisions that were accepted on top of the failed one. */
import {
  countReplicasMax,
  type DeploymentSpec,
  RevisionStatus,
  rebaseSpec,
} from '@windlass/deployment-model';
import { type Model, type Queryable } from '@windlass/postgres/sql';
import type { LeasedRevision } from './revisions.ts';

/** Removes the failed change from the request's open revisions. Needs the request's lock. */
export async function rebaseOpen(
  client: Queryable,
  { identifier, request }: LeasedRevision,
): Promise<void> {
  // The last applied revision, the open ones, and a dead letter that may have been applied.
  const rows = await client.$queryRaw<Row[]>`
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
  // If nothing was ever applied, open revisions keep their full spec, with the failed change.
  const isApplied = rows.some(({ status }) => status === RevisionStatus.Success);
  const rebased: { readonly revision: number; readonly spec: DeploymentSpec }[] = [];
  let newest: DeploymentSpec | null = null;
  for (const row of rows) {
    const waits = isApplied && row.status === RevisionStatus.Open;
    newest = waits && newest !== null ? rebaseSpec(newest, row.operation, row) : row.spec;
    if (waits) rebased.push({ revision: Number(row.revision), spec: newest });
  }
  // A dead letter may or may not have reached the cluster.
  const isUncertain = rows.at(-1)?.status === RevisionStatus.Failure;
  const replicas = isUncertain
    ? Math.max(...rows.map(({ spec }) => countReplicasMax(spec)))
    : newest && countReplicasMax(newest);
  // The quota counts what exists, and what may still be created.
  await client.$executeRaw`
    WITH rebased AS (
      UPDATE revisions r SET spec = i.spec
        FROM jsonb_to_recordset(${JSON.stringify(rebased)}::jsonb) AS i(revision bigint, spec jsonb)
       WHERE r.identifier = ${identifier} AND r.revision = i.revision
    ), before AS MATERIALIZED (
      SELECT user_id, replicas, counted FROM identifiers
       WHERE identifier = ${identifier} AND request_id = ${request} AND released_at IS NULL
    ), held AS (
      UPDATE identifiers SET replicas = ${replicas ?? 0}, counted = ${newest !== null}
       WHERE identifier = ${identifier} AND request_id = ${request} AND released_at IS NULL
      RETURNING identifier
    )
    UPDATE users u
       SET deployments = u.deployments + ${newest !== null}::boolean::int - b.counted::int,
           replicas = u.replicas + ${replicas ?? 0}::int - b.replicas
      FROM before b, held
     WHERE u.id = b.user_id`;
}

type Row = Pick<Model.Revision, 'revision' | 'status'> &
  Pick<LeasedRevision, 'operation' | 'spec' | 'patch'>;
