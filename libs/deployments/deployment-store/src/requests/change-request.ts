/**
 * Changes a request: update, operations, deletion. The request's row is locked, so changes of a
 * request happen one after another, and each one sees the previous one.
 */
import { assert, required, unreachable } from '@windlass/base';
import {
  annotationNames,
  type DeploymentSpec,
  type NewestRevision,
  nextRequestState,
  Operation,
  operationType,
  type RequestRejection,
  RequestType,
  type RunningSpec,
  rollbackTarget,
  type VariableUser,
  withDatabasesOf,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import {
  fromJson,
  lockUsers,
  type Model,
  type Queryable,
  queryOne,
  retryRaces,
} from '@windlass/postgres/sql';
import { hasCrashed, workingSpecsMax } from '../observed/working-specs.ts';
import { checkAddress, claimAddress } from './addresses.ts';
import { isAdoptedLater, replaceAdopted } from './adopted.ts';
import { type LockedRequest, lockRequest, toCurrentRequest } from './locked-request.ts';
import { openRevision } from './open-revision.ts';
import { exceededQuota } from './quotas.ts';
import type { AppliedRevision, ChangeInput, ChangeOutcome, RequestRecord } from './requests.ts';

/** If another transaction takes the key in between, this is undone. The next try finds its row. */
export function changeRequest({ prisma }: Postgres, input: ChangeInput): Promise<ChangeOutcome> {
  assert(
    input.operation !== Operation.Create && input.operation !== Operation.Replay,
    'a request is created by acceptRequest and replayed by replayDeadLetter',
  );
  return retryRaces(() => prisma.$transaction((client) => change(client, input)));
}

async function change(client: Queryable, input: ChangeInput): Promise<ChangeOutcome> {
  const locked = await lockRequest(client, input.scope, input.target);
  if (locked === null) return { kind: 'not-found' };
  const { record } = locked;
  const repeated = await findRepeated(client, input, locked);
  if (repeated !== null) return repeated;
  if (input.ifVersion !== null && input.ifVersion !== record.version) {
    return { kind: 'version-mismatch', version: record.version };
  }
  return changeLocked(client, locked, input);
}

/** Plans the change, checks the limits, and adds the revision. */
export async function changeLocked(
  client: Queryable,
  locked: LockedRequest,
  input: ChangeInput,
): Promise<ChangeOutcome> {
  const { record, state } = locked;
  const { operation, openRevisionsMax } = input;
  const moved = nextRequestState(state, { kind: 'accepted', operation, openRevisionsMax });
  if (!moved.ok) return rejectionOutcome(moved.error, input, locked);
  const rollback = await rollbackSpec(client, input, locked);
  if (!rollback.found) {
    if (typeof input.rollbackTo === 'number') return { kind: 'revision-not-found' };
    return { kind: 'no-earlier-version', isAdopted: locked.adopted !== null };
  }
  const current = toCurrentRequest(locked);
  const owners = await input.readOwners?.(client, rollback.spec, current);
  const planned = input.plan(current, rollback.spec, owners ?? new Map());
  if (!planned.ok) return { kind: 'refused', error: planned.error };
  const { spec, patch } = planned.value;
  if (moved.value.type !== RequestType.Delete) {
    const check = input.dryRun === true ? checkAddress : claimAddress;
    const taken = await check(client, input.scope, record.id, spec);
    if (taken !== null) return taken;
  }
  const exceeded = await exceededBy(client, input, locked, spec);
  if (exceeded !== null) return exceeded;
  if (input.dryRun === true) {
    const applied = await findApplied(client, record);
    const request = { ...record, spec: locked.base };
    return { kind: 'planned', request, change: planned.value, applied };
  }
  if (input.adopted !== undefined) await replaceAdopted(client, record.identifier, input.adopted);
  const opened = await openRevision(client, {
    request: record,
    type: moved.value.type,
    operation,
    spec,
    patch,
    actor: input.actor,
    action: `request.${operation.toLowerCase()}`,
    outcome: 'accepted',
    key: input.key === null ? null : { key: input.key, payloadHash: input.payloadHash },
    traceparent: input.traceparent,
  });
  const request = required(opened, 'the identifier of a request that is not deleted');
  assert(request.type === operationType(operation, record.type), 'the row says what was decided');
  return { kind: 'accepted', request };
}

/** The key was used before, for the same change of the same request or for something else. */
async function findRepeated(
  client: Queryable,
  input: ChangeInput,
  { record }: LockedRequest,
): Promise<ChangeOutcome | null> {
  const used = await findKey(client, input);
  if (used === null) return null;
  const same =
    used.requestId === record.id &&
    used.operation === input.operation &&
    used.payloadHash === input.payloadHash;
  return same ? { kind: 'replayed', request: record } : { kind: 'payload-mismatch' };
}

/** Null if the key is new, or there is none. */
export async function findKey(
  client: Queryable,
  { actor, key }: Pick<ChangeInput, 'actor' | 'key'>,
): Promise<Model.IdempotencyKey | null> {
  if (key === null) return null;
  return client.idempotencyKey.findUnique({
    where: { userId_key_kind: { userId: actor.userId, key, kind: 'deployment' } },
  });
}

function rejectionOutcome(
  rejection: RequestRejection,
  input: ChangeInput,
  { record }: LockedRequest,
): ChangeOutcome {
  switch (rejection.reason) {
    case 'deleting':
      // A deletion is no answer to an unadoption, nor the reverse.
      return input.operation === record.operation
        ? { kind: 'replayed', request: record }
        : { kind: 'deleting' };
    case 'queue-full':
      return { kind: 'queue-full', limit: rejection.limit };
    case 'absent':
    case 'exists':
    case 'not-dead-lettered':
    case 'already-open':
    case 'failed':
      return { kind: 'refused', error: rejection };
    default:
      return unreachable(rejection);
  }
}

/** Only revisions of the same request. A rollback can't return to a deployment that was deleted. */
async function rollbackSpec(
  client: Queryable,
  input: ChangeInput,
  { record }: LockedRequest,
): Promise<
  { readonly found: true; readonly spec: DeploymentSpec | null } | { readonly found: false }
> {
  if (input.operation !== Operation.Rollback) return { found: true, spec: null };
  const values = [record.identifier, record.id];
  if (input.rollbackTo !== null && input.rollbackTo !== undefined) {
    const row = await client.revision.findUnique({
      where: {
        identifier_revision: { identifier: record.identifier, revision: input.rollbackTo },
        requestId: record.id,
        operation: { not: Operation.Delete },
      },
      select: { spec: true },
    });
    return row === null ? { found: false } : { found: true, spec: fromJson(row.spec) };
  }
  const newest = await queryOne<NewestRevision>(client, newestStatement, ...values);
  if (newest === null) return { found: false };
  const worked = await client.$queryRawUnsafe<RunningSpec[]>(workingSpecsStatement, record.id);
  const spec = rollbackTarget(newest, worked);
  if (spec === null) return { found: false };
  const earlier = await client.$queryRawUnsafe<VariableUser[]>(variablesStatement, ...values);
  return { found: true, spec: withDatabasesOf(spec, earlier) };
}

async function findApplied(
  client: Queryable,
  { identifier, id }: RequestRecord,
): Promise<AppliedRevision | null> {
  type Row = Pick<Model.Revision, 'revision' | 'spec'>;
  const row = await queryOne<Row>(client, appliedStatement, identifier, id);
  return row === null ? null : { revision: Number(row.revision), spec: fromJson(row.spec) };
}

/** In `outside_changes` after a rollback with kubectl, which restores our annotations too. */
const undone = JSON.stringify([{ fields: [`metadata.annotations.${annotationNames.revision}`] }]);

/**
 * `running`: what others changed counts if the cluster shows this revision, or an earlier one that
 * somebody has restored.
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

/** The specs that worked have the variables of the cluster, which don't say what database they came from. */
const variablesStatement = `
SELECT spec -> 'env' AS env, spec -> 'initContainers' AS "initContainers" FROM revisions
 WHERE identifier = $1 AND request_id = $2 AND status = 'SUCCESS'
 GROUP BY 1, 2
 ORDER BY max(revision) DESC
 LIMIT ${workingSpecsMax}`;

const appliedStatement = `
SELECT revision, spec FROM revisions r
 WHERE identifier = $1 AND request_id = $2 AND status = 'SUCCESS' AND operation <> 'DELETE'
   AND NOT ${isAdoptedLater('r')}
 ORDER BY revision DESC
 LIMIT 1`;

/** A change that needs no more than before never exceeds a quota, even if the user is over it. */
async function exceededBy(
  client: Queryable,
  input: ChangeInput,
  { record, counted }: LockedRequest,
  spec: DeploymentSpec,
): Promise<ChangeOutcome | null> {
  const { replicasMax, deploymentsMax } = input.quota;
  const more = { deployments: 1 - counted.deployments, replicas: spec.replicas - counted.replicas };
  const isLimited =
    (replicasMax > 0 && more.replicas > 0) || (deploymentsMax > 0 && more.deployments > 0);
  const isRemoval = operationType(input.operation, record.type) === RequestType.Delete;
  if (!isLimited || isRemoval) return null;
  await lockUsers(client, [record.userId]);
  const exceeded = await exceededQuota(client, record.userId, input.quota, more);
  return exceeded === null ? null : { kind: 'quota-exceeded', ...exceeded };
}
