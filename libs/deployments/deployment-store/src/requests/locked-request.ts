/**
 * Locks a request, so that only one transaction at a time can change it, and then reads it. Changes
 * always take locks in this order: request, address, user, identifier.
 */
import { isUuid, required } from '@windlass/base';
import type { Adopted, DeploymentSpec, RequestState } from '@windlass/deployment-model';
import type { Scope } from '@windlass/postgres';
import {
  inScope,
  type Model,
  type OuterJoined,
  type Queryable,
  queryOne,
  scopeValues,
} from '@windlass/postgres/sql';
import { requestById } from './get-request.ts';
import type { ChangeInput, CurrentRequest, RequestRecord } from './requests.ts';

export type LockedRequest = {
  readonly record: RequestRecord;
  /** The record, as the state machine sees it. */
  readonly state: RequestState;
  /** The base of the next change: the newest spec that wasn't refused. */
  readonly base: DeploymentSpec;
  /** What the pods run with, as the watcher has last seen it. Also has what others set with kubectl. */
  readonly running: Partial<DeploymentSpec>;
  readonly adopted: Adopted | null;
  /** See `CurrentRequest`. */
  readonly isDeployed: boolean;
  /** What currently counts for the quota. */
  readonly counted: { readonly deployments: number; readonly replicas: number };
};

/** Null if the scope has no such request. The second statement sees what the lock waited for. */
export async function lockRequest(
  client: Queryable,
  scope: Scope,
  target: ChangeInput['target'],
): Promise<LockedRequest | null> {
  const id = await lockTarget(client, scope, target);
  if (id === null) return null;
  const record = await requestById(client, id);
  const held = required(
    await queryOne<HeldRow>(client, heldStatement, record.identifier, id),
    'counts of a locked request',
  );
  const { type, status, deadLettered } = record;
  return {
    record,
    state: { type, status, deadLettered, openRevisions: held.open },
    base: held.base ?? record.spec,
    running: held.running ?? {},
    adopted: held.adopted,
    isDeployed: held.adopted !== null || (held.base !== null && !held.isMissing),
    counted: { deployments: Number(held.counted ?? false), replicas: held.replicas ?? 0 },
  };
}

export function toCurrentRequest(locked: LockedRequest): CurrentRequest {
  const { record, base, running, adopted, isDeployed, counted } = locked;
  const isCounted = counted.deployments > 0;
  return { ...record, spec: base, running, adopted, isDeployed, isCounted };
}

type HeldRow = { readonly open: number; readonly isMissing: boolean } & OuterJoined<
  Pick<Model.Identifier, 'replicas' | 'counted'> &
    Pick<LockedRequest, 'adopted' | 'base' | 'running'>
>;

async function lockTarget(
  client: Queryable,
  scope: Scope,
  target: ChangeInput['target'],
): Promise<string | null> {
  const lock = async (statement: string, name: string) => {
    const values = [...scopeValues(scope), name];
    return (
      (await queryOne<Pick<Model.DeploymentRequest, 'id'>>(client, statement, ...values))?.id ??
      null
    );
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

/** Also finds the last request of a released identifier, to tell its owner that it is deleted. */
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
       jsonb_strip_nulls(d.running) AS running, (d.health = 'Missing') IS TRUE AS "isMissing",
       x.replicas, x.counted, x.adopted
  FROM (VALUES (true)) AS one(present)
  LEFT JOIN deployments d
    ON d.identifier = $1 AND d.request_id = $2::uuid::text AND NOT d.tombstone
  LEFT JOIN identifiers x
    ON x.identifier = $1 AND x.request_id = $2 AND x.released_at IS NULL`;
