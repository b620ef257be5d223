/**
 * The PUT of a deployment that exists. The request's row is locked while it is compared with the
 * body, so of many equal calls, only the first one finds a difference.
 */
import { fail, ok } from '@windlass/base';
import {
  isDeleted,
  Operation,
  type PutState,
  planPut,
  RequestStatus,
  RevisionStatus,
  type SpecChange,
} from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { type Model, type Queryable, retryRaces } from '@windlass/postgres/sql';
import { changeLocked, findKey } from './change-request.ts';
import { type LockedRequest, lockRequest } from './locked-request.ts';
import { readSeen } from './read-seen.ts';
import type { PutInput, PutOutcome, RequestRecord } from './requests.ts';

/** If another transaction takes the key in between, this is undone. The next try finds its row. */
export function putRequest({ prisma }: Postgres, input: PutInput): Promise<PutOutcome> {
  return retryRaces(() => prisma.$transaction((client) => put(client, input)));
}

async function put(client: Queryable, input: PutInput): Promise<PutOutcome> {
  const locked = await lockRequest(client, input.scope, input.target);
  if (locked === null) return { kind: 'not-found' };
  const { record } = locked;
  if (isDeleted(record)) {
    return { kind: record.status === RequestStatus.Success ? 'not-found' : 'deleting' };
  }
  const repeated = await findRepeated(client, input, record);
  if (repeated !== null) return repeated;
  if (input.ifVersion !== null && input.ifVersion !== record.version) {
    return { kind: 'version-mismatch', version: record.version };
  }
  if (input.namespace !== null && input.namespace !== record.namespace) {
    return { kind: 'other-namespace', namespace: record.namespace };
  }
  const change = planPut(input.spec, await readPutState(client, locked));
  if (change === null) {
    await keepKey(client, input, record);
    return { kind: 'unchanged', request: record };
  }
  return changeLocked(client, locked, {
    ...input,
    operation: Operation.Update,
    plan: (current, _rollbackSpec, owners) => {
      const rejection = input.admit(current, change, owners);
      return rejection === null ? ok(change) : fail(rejection);
    },
  });
}

/** The hash tells the call. The operation doesn't: the first try may have been a creation. */
async function findRepeated(
  client: Queryable,
  input: PutInput,
  record: RequestRecord,
): Promise<PutOutcome | null> {
  const used = await findKey(client, input);
  if (used === null) return null;
  if (used.payloadHash !== input.payloadHash) return { kind: 'payload-mismatch' };
  // An identifier only gets another request after a deletion.
  if (used.requestId !== record.id) return { kind: 'deleted-since', oldRequest: used.requestId };
  return { kind: 'replayed', request: record };
}

/** Otherwise, a late retry of a call that changed nothing would undo a later change. */
async function keepKey(client: Queryable, input: PutInput, record: RequestRecord): Promise<void> {
  const { actor, key, payloadHash } = input;
  if (key === null) return;
  const { id: requestId, revision } = record;
  await client.idempotencyKey.create({
    data: {
      userId: actor.userId,
      key,
      requestId,
      revision,
      operation: Operation.Update,
      payloadHash,
    },
  });
}

async function readPutState(
  client: Queryable,
  { record, base, adopted }: LockedRequest,
): Promise<PutState> {
  const { identifier, id } = record;
  const revisions = await client.$queryRawUnsafe<RevisionRow[]>(revisionsStatement, identifier, id);
  const applied = revisions.find(({ status }) => status === RevisionStatus.Success);
  return {
    last: base,
    hasFailed: record.status === RequestStatus.Failure,
    applied: applied?.spec ?? null,
    open: revisions.filter(({ status }) => status === RevisionStatus.Open),
    seen:
      applied === undefined
        ? null
        : await readSeen(client, { identifier, adopted }, applied.revision, 0),
  };
}

type RevisionRow = SpecChange & Pick<Model.Revision, 'revision' | 'status'>;

/** The revision that was applied last, and the open ones. */
const revisionsStatement = `
(SELECT revision, status, spec, patch FROM revisions
  WHERE identifier = $1 AND request_id = $2 AND status = 'SUCCESS'
  ORDER BY revision DESC
  LIMIT 1)
UNION ALL
SELECT revision, status, spec, patch FROM revisions
 WHERE identifier = $1 AND request_id = $2 AND status = 'OPEN'`;
