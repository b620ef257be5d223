/**
 * Locks a request, so that only one transaction at a time can change it, and then reads it. Changes
 * always take locks in this order: request, address, user, identifier.
 */
import { isUuid, required } from '@windlass/base';
import type { DeploymentSpec, RequestState } from '@windlass/deployment-model';
import type { Scope } from '@windlass/postgres';
import {
  inScope,
  type Model,
  type OuterJoined,
  type Queryable,
  queryOne,
  scopeValues,
} from '@windlass/postgres/sql';
import { requestById } from './read-requests.ts';
import type { CurrentRequest, RequestRecord, RequestTarget } from './requests.ts';

export type LockedRequest = {
  readonly record: RequestRecord;
  /** The record, as the state machine sees it. */
  readonly state: RequestState;
  readonly current: CurrentRequest;
  /** What currently counts for the quota. */
  readonly counted: { readonly deployments: number; readonly replicas: number };
};

/**
 * Null if the scope has no such request. Reads after locking, to see the previous holder's changes.
 */
export async function lockRequest(
  client: Queryable,
  scope: Scope,
  target: RequestTarget,
): Promise<LockedRequest | null> {
  const id = await lockTarget(client, scope, target);
  if (id === null) return null;
  const record = await requestById(client, id);
  const held = required(
    await queryOne<HeldRow>(client, heldStatement, record.identifier, id),
    'counts of a locked request',
  );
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
    counted: { deployments: Number(isCounted), replicas: held.replicas ?? 0 },
  };
}

type HeldRow = { readonly open: number; readonly isMissing: boolean } & OuterJoined<
  Pick<Model.Identifier, 'replicas' | 'counted'> &
    Pick<CurrentRequest, 'adopted' | 'running' | 'liveReplicas' | 'fallbackSpec'> & {
      readonly base: DeploymentSpec;
    }
>;

async function lockTarget(
  client: Queryable,
  scope: Scope,
  target: RequestTarget,
): Promise<string | null> {
  const lock = async (statement: string, name: string) => {
    const values = [...scopeValues(scope), name];
    const row = await queryOne<Pick<Model.DeploymentRequest, 'id'>>(client, statement, ...values);
    return row?.id ?? null;
  };
  if ('identifier' in target) return lock(lockByIdentifierStatement, target.identifier);
  if (isUuid(target.request)) {
    const byId = await lock(lockByIdStatement, target.request);
    if (byId !== null) return byId;
  }
  return scope.userId === null ? null : lock(lockByRequestIdStatement, target.request);
}

const lockByIdStatement = `
SELECT id FROM deployment_requests q
 WHERE id = $4 AND ${inScope('q')} FOR NO KEY UPDATE`;

const lockByRequestIdStatement = `
SELECT id FROM deployment_requests q
 WHERE user_id = $1 AND request_id = $4 AND ${inScope('q')} FOR NO KEY UPDATE`;

/**
 * Also finds the last request of a released identifier, so that its owner learns of the deletion.
 */
const lockByIdentifierStatement = `
SELECT q.id
  FROM identifiers x
  JOIN deployment_requests q ON q.id = x.request_id
 WHERE x.identifier = $4 AND ${inScope('q')}
   FOR NO KEY UPDATE OF q`;

const heldStatement = `
SELECT (SELECT count(*)::int FROM revisions r
         WHERE r.identifier = $1 AND r.status = 'OPEN' AND r.request_id = $2) AS open,
       (SELECT r.spec FROM revisions r
         WHERE r.identifier = $1 AND r.request_id = $2 AND r.status <> 'FAILURE'
           AND r.operation <> 'DELETE'
         ORDER BY r.revision DESC
         LIMIT 1) AS base,
       (SELECT r.spec FROM revisions r
         WHERE r.identifier = $1 AND r.request_id = $2 AND r.status = 'SUCCESS'
           AND r.operation <> 'DELETE'
         ORDER BY r.revision DESC
         LIMIT 1) AS "fallbackSpec",
       jsonb_strip_nulls(d.running) AS running, (d.health = 'Missing') IS TRUE AS "isMissing",
       d.replicas AS "liveReplicas", x.replicas, x.counted, x.adopted
  FROM (VALUES (true)) AS one(present)
  LEFT JOIN deployments d
    ON d.identifier = $1 AND d.request_id = $2::uuid::text AND NOT d.tombstone
  LEFT JOIN identifiers x
    ON x.identifier = $1 AND x.request_id = $2 AND x.released_at IS NULL`;
