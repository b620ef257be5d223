/**
 * The steps of a change to an existing request. The API calls them in one transaction, after
 * `lockRequest`. So the changes of a request happen in order, and each one sees the previous one.
 */
import { assert, required } from '@windlass/base';
import {
  countReplicasMax,
  type DeploymentSpec,
  nextRequestState,
  operationType,
  type PutState,
  RequestStatus,
  RequestType,
  RevisionStatus,
  readRestartCause,
  type SpecChange,
} from '@windlass/deployment-model';
import { fromJson, lockUsers, type Model, type Queryable } from '@windlass/postgres/sql';
import { type QuotaHolder, toQuotaHolder } from '@windlass/team-model';
import { checkAddresses, reserveAddresses } from './addresses.ts';
import { isAdoptedLater, replaceAdopted } from './adopted.ts';
import type { LockedRequest } from './locked-request.ts';
import { openRevision } from './open-revision.ts';
import { findExceededQuota, moveUsage, selectLimits } from './quotas.ts';
import { readObservedState } from './read-seen.ts';
import type {
  AppliedRevision,
  ChangeInput,
  ChangeOutcome,
  RequestRecord,
  Shortage,
} from './requests.ts';

/** The outcome for an idempotency key that was used before. Null if the key is new or absent. */
export async function findRetry(
  tx: Queryable,
  { record }: LockedRequest,
  input: ChangeInput,
): Promise<ChangeOutcome | null> {
  const used = await findKey(tx, input);
  if (used === null) return null;
  const isSame =
    used.requestId === record.id &&
    used.operation === input.operation &&
    used.payloadHash === input.payloadHash;
  return isSame ? { kind: 'replayed', request: record } : { kind: 'payload-mismatch' };
}

/**
 * Like `findRetry`, for a PUT. Ignores the operation, because the first attempt may have been a
 * creation.
 */
export async function findPutRetry(
  tx: Queryable,
  { record }: LockedRequest,
  input: ChangeInput,
): Promise<ChangeOutcome | null> {
  const used = await findKey(tx, input);
  if (used === null) return null;
  if (used.payloadHash !== input.payloadHash) return { kind: 'payload-mismatch' };
  // The identifier belongs to a new request, so the deployment was deleted since the first attempt.
  if (used.requestId !== record.id) return { kind: 'deleted-since', oldRequest: used.requestId };
  return { kind: 'replayed', request: record };
}

export async function findKey(
  client: Queryable,
  { actor, key }: Pick<ChangeInput, 'actor' | 'key'>,
): Promise<Model.IdempotencyKey | null> {
  if (key === null) return null;
  return client.idempotencyKey.findUnique({
    where: { userId_key_kind: { userId: actor.userId, key, kind: 'deployment' } },
  });
}

/** For a PUT that changes nothing. Without its key, a late retry would undo a later change. */
export async function recordPutKey(
  tx: Queryable,
  { record: { id: requestId, revision } }: LockedRequest,
  { actor: { userId }, key, operation, payloadHash }: ChangeInput,
): Promise<void> {
  if (key === null) return;
  const data = { userId, key, requestId, revision, operation, payloadHash };
  await tx.idempotencyKey.create({ data });
}

/** Reads what `planPut` compares the body of a PUT with. */
export async function readPutState(
  tx: Queryable,
  { current, waiting }: LockedRequest,
): Promise<PutState> {
  type Row = SpecChange & Pick<Model.Revision, 'revision' | 'status'>;
  const { identifier, id } = current;
  // The revision that was applied last, and the open ones.
  const revisions = await tx.$queryRaw<Row[]>`
    (SELECT revision, status, spec, patch FROM revisions
      WHERE identifier = ${identifier} AND request_id = ${id} AND status = 'SUCCESS'
      ORDER BY revision DESC
      LIMIT 1)
    UNION ALL
    SELECT revision, status, spec, patch FROM revisions
     WHERE identifier = ${identifier} AND request_id = ${id} AND status = 'OPEN'`;
  const applied = revisions.find(({ status }) => status === RevisionStatus.Success);
  const hasFailed = current.status === RequestStatus.Failure;
  return {
    last: current.spec,
    hasFailed,
    isWaiting: waiting !== null,
    failedRestart: hasFailed ? await findFailedRestart(tx, current, applied?.revision) : undefined,
    applied: applied?.spec ?? null,
    open: revisions.filter(({ status }) => status === RevisionStatus.Open),
    seen: applied === undefined ? null : await readObservedState(tx, current, applied.revision, 0),
  };
}

/** See `failedRestart` of `PutState`. */
async function findFailedRestart(
  tx: Queryable,
  { identifier, id }: LockedRequest['current'],
  appliedRevision = 0n,
): Promise<string | undefined> {
  const [restart] = await tx.$queryRaw<SpecChange[]>`
    SELECT spec, patch FROM revisions
     WHERE identifier = ${identifier} AND request_id = ${id} AND revision > ${appliedRevision}
       AND operation = 'RESTART' AND status = 'FAILURE'
     ORDER BY revision DESC
     LIMIT 1`;
  if (restart === undefined || readRestartCause(restart.patch) === null) return undefined;
  return restart.spec.restartedAt;
}

/** Null if the request's state allows another revision. */
export function checkRequestState(
  { record, state }: LockedRequest,
  { operation, openRevisionsMax }: ChangeInput,
): ChangeOutcome | null {
  const next = nextRequestState(state, { kind: 'accepted', operation, openRevisionsMax });
  if (next.ok) return null;
  if (next.error.reason === 'queue-full') return { kind: 'queue-full', limit: next.error.limit };
  assert(next.error.reason === 'deleting', 'a change is neither a creation nor a replay');
  // Repeating a deletion or an unadoption is a retry. Mixing the two is a conflict.
  return operation === record.operation
    ? { kind: 'replayed', request: record }
    : { kind: 'deleting' };
}

/**
 * Deletes the data of a deployment that is deleted or being deleted, by repeating the deletion. The
 * identifier is in use again until that has finished. Only one such revision is open at a time.
 *
 * @returns `deleting` if another request has taken the identifier, and with it the data
 */
export async function addDataDeletion(
  tx: Queryable,
  { record }: LockedRequest,
  { operation, key, payloadHash, actor, traceparent }: ChangeInput,
  change: SpecChange,
): Promise<ChangeOutcome> {
  const open = await tx.$queryRaw<unknown[]>`
    SELECT revision FROM revisions
     WHERE identifier = ${record.identifier} AND request_id = ${record.id} AND status = 'OPEN'
       AND patch ? 'deletesVolumeClaims'`;
  if (open.length > 0) return { kind: 'replayed', request: record };
  const request = await openRevision(tx, {
    request: record,
    type: RequestType.Delete,
    operation,
    ...change,
    actor,
    action: 'request.delete',
    outcome: 'accepted',
    key: key === null ? null : { key, payloadHash },
    traceparent,
  });
  return request === null ? { kind: 'deleting' } : { kind: 'accepted', request };
}

/** Checks the address and the quota, then adds the revision. Call `checkRequestState` first. */
export async function addRevision(
  tx: Queryable,
  locked: LockedRequest,
  input: ChangeInput,
  change: SpecChange,
): Promise<ChangeOutcome> {
  const { record, current, counted, holderId } = locked;
  const { operation, key, payloadHash } = input;
  const holder = toQuotaHolder(input, record);
  const type = operationType(operation, record.type);
  const isDeletion = type === RequestType.Delete;
  const shortages = isDeletion ? [] : await listShortages(tx, locked, holder, input, change.spec);
  if (input.isDryRun) {
    const applied = await findApplied(tx, record);
    return { kind: 'planned', request: current, input, change, applied, shortages };
  }
  if (shortages[0] !== undefined) return shortages[0];
  if (holderId !== null && holderId !== holder.id)
    await moveUsage(tx, record.identifier, counted, { from: holderId, to: holder.id });
  if (input.adopted !== undefined) await replaceAdopted(tx, record.identifier, input.adopted);
  const opened = await openRevision(tx, {
    request: record,
    type,
    operation,
    ...change,
    acceptedRisk: input.acceptedRisk,
    actor: input.actor,
    action: `request.${operation.toLowerCase()}`,
    outcome: 'accepted',
    key: key === null ? null : { key, payloadHash },
    traceparent: input.traceparent,
  });
  return { kind: 'accepted', request: required(opened, 'the identifier of a live request') };
}

/** Unless it is a dry run, this also reserves the addresses. */
async function listShortages(
  tx: Queryable,
  locked: LockedRequest,
  holder: QuotaHolder,
  input: ChangeInput,
  spec: DeploymentSpec,
): Promise<Shortage[]> {
  const check = input.isDryRun ? checkAddresses : reserveAddresses;
  const address = await check(tx, input.scope, locked.record.id, spec, input.handedOver);
  const quota = await checkQuota(tx, locked, holder, input, spec);
  return [address, quota].filter((each) => each !== null);
}

/** A change that doesn't increase usage is always allowed, even if the holder is over quota. */
async function checkQuota(
  tx: Queryable,
  locked: LockedRequest,
  holder: QuotaHolder,
  input: ChangeInput,
  spec: DeploymentSpec,
): Promise<Shortage | null> {
  const quota = selectLimits(input.quota, holder);
  const more = countIncrease(locked, spec);
  const isLimited =
    (quota.replicasMax > 0 && more.replicas > 0) ||
    (quota.deploymentsMax > 0 && more.deployments > 0);
  if (!isLimited) return null;
  await lockUsers(tx, [holder.id]);
  const exceeded = await findExceededQuota(tx, holder, input, more);
  return exceeded === null ? null : { kind: 'quota-exceeded', ...exceeded, spec };
}

function countIncrease({ counted }: LockedRequest, spec: DeploymentSpec) {
  const replicas = countReplicasMax(spec) - counted.replicas;
  return { deployments: 1 - counted.deployments, replicas };
}

/** The revision that a worker would compare the next one with. */
export async function findApplied(
  tx: Queryable,
  { identifier, id }: RequestRecord,
): Promise<AppliedRevision | null> {
  type Row = Pick<Model.Revision, 'revision' | 'spec'>;
  const [row] = await tx.$queryRaw<Row[]>`
    SELECT revision, spec FROM revisions r
     WHERE identifier = ${identifier} AND request_id = ${id} AND status = 'SUCCESS'
       AND operation <> 'DELETE'
       AND NOT ${isAdoptedLater('r')}
     ORDER BY revision DESC
     LIMIT 1`;
  return row === undefined ? null : { revision: Number(row.revision), spec: fromJson(row.spec) };
}
