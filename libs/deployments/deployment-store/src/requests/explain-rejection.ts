/** Finds the reason why a new request wasn't accepted. */
import { countReplicasMax, isDeleted, Operation } from '@windlass/deployment-model';
import { type Model, type OuterJoined, type Queryable } from '@windlass/postgres/sql';
import { isInScope, type QuotaHolder, toQuotaHolder } from '@windlass/team-model';
import { checkAddresses } from './addresses.ts';
import { findManaging, selectManagingByName } from './adopted.ts';
import { findExceededQuota } from './quotas.ts';
import { requestById } from './read-requests.ts';
import type { AcceptInput, AcceptOutcome } from './requests.ts';

type Rejection = Exclude<AcceptOutcome, { readonly kind: 'accepted' }>;

export function firstOperation({ adopted }: AcceptInput): Operation {
  return adopted === undefined ? Operation.Create : Operation.Adopt;
}

/** The outcome, or null if there is no conflict any more. */
export async function explainRejection(
  target: Queryable,
  input: AcceptInput,
): Promise<Rejection | null> {
  const [found] = await target.$queryRaw<[RejectionRow]>`
    SELECT k.request_id AS "keyRequest", k.payload_hash AS "payloadHash",
           ${selectManagingByName(input.namespace, input)} AS managing,
           x.user_id AS "userId", x.namespace, x.request_id AS "requestId"
      FROM (VALUES (true)) AS one(present)
      LEFT JOIN idempotency_keys k ON k.user_id = ${input.actor.userId}
            AND k.key = ${input.idempotencyKey} AND k.kind = 'deployment'
      LEFT JOIN identifiers x ON x.identifier = ${input.identifier} AND x.released_at IS NULL`;
  if (found.keyRequest !== null) {
    return explainUsedKey(target, input, found.keyRequest, found.payloadHash);
  }
  const { managing } = found;
  const leftOver = await findLeftOver(target, input, managing ?? input.identifier);
  if (leftOver !== null) return leftOver;
  if (managing !== null && (input.adopted !== undefined || managing !== input.identifier)) {
    const holder = await findManaging(target, input.scope, input.namespace, input);
    return holder === null ? null : { kind: 'object-taken', holder };
  }
  if (found.userId !== null) {
    const own = isInScope(input.scope, { userId: found.userId, namespace: found.namespace });
    return { kind: 'identifier-taken', ownRequest: own ? found.requestId : null };
  }
  const taken = await checkAddresses(target, input.scope, input.id, input.spec, input.handedOver);
  if (taken !== null) return taken;
  const exceeded = await findExceededQuota(target, getHolder(input), input, {
    deployments: 1,
    replicas: countReplicasMax(input.spec),
  });
  return exceeded === null ? null : { kind: 'quota-exceeded', ...exceeded, spec: input.spec };
}

async function findLeftOver(
  target: Queryable,
  { scope }: AcceptInput,
  identifier: string,
): Promise<Rejection | null> {
  if (scope.userId === null) return null;
  const [row] = await target.$queryRaw<{ name: string; namespace: string }[]>`
    SELECT x.identifier AS name, x.namespace
      FROM identifiers x JOIN deployment_requests q ON q.id = x.request_id
     WHERE x.identifier = ${identifier} AND x.released_at IS NULL AND q.hidden_from = 'team'
       AND x.namespace = ANY(${scope.teams?.own ?? []}::text[])`;
  return row === undefined ? null : { kind: 'left-over', ...row };
}

export function getHolder(input: AcceptInput): QuotaHolder {
  const userId = input.ownerId ?? input.actor.userId;
  return toQuotaHolder(input, { namespace: input.namespace, userId });
}

/** The idempotency key was used before: for this request, or for one with another payload. */
async function explainUsedKey(
  target: Queryable,
  input: AcceptInput,
  requestId: string,
  payloadHash: string | null,
): Promise<Rejection> {
  // Compare only the hash, not the operation: the first attempt of a PUT may have been an update.
  if (payloadHash !== input.payloadHash) return { kind: 'payload-mismatch' };
  const request = await requestById(target, requestId);
  // A user who has left the team must not read the request with an old key.
  if (!isInScope(input.scope, request)) return { kind: 'payload-mismatch' };
  if (isDeleted(request)) return { kind: 'deleted-since', oldRequest: request.id };
  return { kind: 'replayed', request };
}

type RejectionRow = OuterJoined<
  Pick<Model.IdempotencyKey, 'payloadHash'> &
    Pick<Model.Identifier, 'userId' | 'namespace' | 'requestId'> & {
      readonly keyRequest: string;
      readonly managing: string;
    }
>;
