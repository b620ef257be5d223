/**
 * Locks a request, so that only one transaction at a time can change it, and then reads it. Every
 * change of a deployment takes this lock before those of addresses, identifier and user. "Locks" in
 * docs/schema.md has the order for each transaction.
 */

import { isUuid } from '@windlass/base';
import type { DeploymentSpec, RequestState } from '@windlass/deployment-model';
import {
  type Model,
  type OuterJoined,
  type Queryable,
  type Sql,
  sql,
} from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { inScope } from '@windlass/team-store/sql';
import { requestById } from './read-requests.ts';
import type { CurrentRequest, RequestRecord, RequestTarget } from './requests.ts';

export type LockedRequest = {
  readonly record: RequestRecord;
  /** The record, as the state machine sees it. */
  readonly state: RequestState;
  readonly current: CurrentRequest;
  /** The spec of the newest revision, if that waits for other documents of its file. */
  readonly waiting: DeploymentSpec | null;
  /** What currently counts for the quota. */
  readonly counted: { readonly deployments: number; readonly replicas: number };
  /** For whom it counts. Null once the identifier is released. */
  readonly holderId: string | null;
};

/**
 * Null if the scope has no such request.
 *
 * Locking and reading are separate statements. A statement that waits for a lock keeps its
 * snapshot, so it would miss the revisions that the previous holder of the lock has added.
 *
 * The last statement always returns one row, even if the deployment was never observed or its
 * identifier is released. `base` is the spec that the next change builds on: the newest one that
 * hasn't failed, and doesn't wait, because the next change cancels that one. `fallbackSpec` is the one that was applied last.
 */
export async function lockRequest(
  client: Queryable,
  scope: Scope,
  target: RequestTarget,
): Promise<LockedRequest | null> {
  const id = await lockTarget(client, scope, target);
  if (id === null) return null;
  const record = await requestById(client, id);
  const { identifier } = record;
  const [held] = await client.$queryRaw<[HeldRow]>`
    SELECT (SELECT count(*)::int FROM revisions r
             WHERE r.identifier = ${identifier} AND r.status = 'OPEN' AND r.request_id = ${id}) AS open,
           (SELECT r.spec FROM revisions r
             WHERE r.identifier = ${identifier} AND r.request_id = ${id} AND r.status <> 'FAILURE'
               AND r.operation <> 'DELETE' AND r.waits_for IS NULL
             ORDER BY r.revision DESC
             LIMIT 1) AS base,
           (SELECT r.spec FROM revisions r
             WHERE r.identifier = ${identifier} AND r.request_id = ${id} AND r.status = 'SUCCESS'
               AND r.operation <> 'DELETE'
             ORDER BY r.revision DESC
             LIMIT 1) AS "fallbackSpec",
           EXISTS (SELECT FROM revisions r
                    WHERE r.identifier = ${identifier} AND r.revision = ${record.revision}
                      AND r.status = 'OPEN' AND r.waits_for IS NOT NULL) AS "isWaiting",
           jsonb_strip_nulls(d.running) AS running, (d.health = 'Missing') IS TRUE AS "isMissing",
           d.replicas AS "liveReplicas", x.replicas, x.counted, x.adopted,
           x.quota_holder AS "quotaHolder"
      FROM (VALUES (true)) AS one(present)
      LEFT JOIN deployments d
        ON d.identifier = ${identifier} AND d.request_id = ${id}::uuid::text AND NOT d.tombstone
      LEFT JOIN identifiers x
        ON x.identifier = ${identifier} AND x.request_id = ${id} AND x.released_at IS NULL`;
  const { type, status, deadLettered } = record;
  const { adopted } = held;
  const isCounted = held.counted ?? false;
  return {
    record,
    state: { type, status, deadLettered, openRevisions: held.open },
    current: {
      ...record,
      spec: held.base ?? record.spec,
      running: held.running ?? {},
      liveReplicas: held.isMissing ? null : held.liveReplicas,
      fallbackSpec: held.open > 0 ? held.fallbackSpec : null,
      adopted,
      isDeployed: adopted !== null || (held.base !== null && !held.isMissing),
      isCounted,
    },
    waiting: held.isWaiting ? record.spec : null,
    counted: { deployments: Number(isCounted), replicas: held.replicas ?? 0 },
    holderId: held.quotaHolder,
  };
}

type HeldRow = {
  readonly open: number;
  readonly isMissing: boolean;
  readonly isWaiting: boolean;
} & OuterJoined<
  Pick<Model.Identifier, 'replicas' | 'counted' | 'quotaHolder'> &
    Pick<CurrentRequest, 'adopted' | 'running' | 'liveReplicas' | 'fallbackSpec'> & {
      readonly base: DeploymentSpec;
    }
>;

async function lockTarget(
  client: Queryable,
  scope: Scope,
  target: RequestTarget,
): Promise<string | null> {
  const lock = async (condition: Sql) => {
    const [row] = await client.$queryRaw<{ id: string }[]>`
      SELECT id FROM deployment_requests q
       WHERE ${condition} AND ${inScope('q', scope)} FOR NO KEY UPDATE`;
    return row?.id ?? null;
  };
  if ('identifier' in target) {
    // Also finds the last request of a released identifier, so its owner learns of the deletion.
    return lock(
      sql`id = (SELECT request_id FROM identifiers WHERE identifier = ${target.identifier})`,
    );
  }
  if (isUuid(target.request)) {
    const byId = await lock(sql`id = ${target.request}`);
    if (byId !== null) return byId;
  }
  if (scope.userId === null) return null;
  return lock(sql`user_id = ${scope.userId} AND idempotency_key = ${target.request}`);
}
