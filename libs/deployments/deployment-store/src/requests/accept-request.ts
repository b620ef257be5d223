/**
 * Accepts a new request: writes the user, identifier, request, first revision, idempotency key,
 * audit and activity, all or nothing.
 *
 * Concurrent calls share one statement. It accepts only requests that certainly have no conflict.
 * For the others, `explainRejection` finds the reason. If there is none any more, because the
 * winner of a race was rolled back, the request is retried.
 */

import {
  countReplicasMax,
  describeSpecUse,
  objectName,
  RequestStatus,
  RequestType,
} from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import type { Postgres } from '@windlass/postgres';
import {
  createStatementBatcher,
  limitItems,
  lockUsers,
  type Model,
  type Queryable,
  retryRaces,
  sql,
  toStrictJson,
} from '@windlass/postgres/sql';
import { shortName } from '@windlass/team-model';
import { formatAuditDetail } from '@windlass/team-store/sql';
import { reserveAddresses } from './addresses.ts';
import { selectManaging } from './adopted.ts';
import { explainRejection, firstOperation, getHolder } from './explain-rejection.ts';
import { quotaWithin, selectLimits } from './quotas.ts';
import type { AcceptInput, AcceptOutcome, RequestRecord } from './requests.ts';

/** The stored row, or null if there was a conflict. */
type Accepted = { readonly revision: number; readonly createdAt: Date } | null;

/** An item with its row as JSON. Text that can't be stored is rejected before it joins a batch. */
type Item = { readonly input: AcceptInput; readonly json: string };

/** A request only loses this many races if many callers compete for its key or identifier. */
const roundsMax = 5;

/** Conflicts are outcomes. The returned function throws `unavailable` if it keeps losing races. */
export function createAcceptRequest(
  postgres: Postgres,
): (input: AcceptInput) => Promise<AcceptOutcome> {
  const batcher = createStatementBatcher<Item, Accepted>({
    name: 'accept',
    metrics: postgres.metrics,
    run: (items) => acceptItems(postgres, items),
  });
  return (input) => {
    const needsOwnLocks = input.spec.ingress !== undefined || input.check !== undefined;
    const inTransaction = (item: Item) =>
      retryRaces(() => postgres.prisma.$transaction((tx) => acceptAlone(tx, item)));
    return acceptOrExplain(postgres.prisma, input, needsOwnLocks ? inTransaction : batcher.add);
  };
}

/** Like `acceptRequest`, as one of several changes in the caller's transaction. */
export function acceptRequestIn(tx: Queryable, input: AcceptInput): Promise<AcceptOutcome> {
  return acceptOrExplain(tx, input, (item) => acceptAlone(tx, item));
}

async function acceptOrExplain(
  client: Queryable,
  input: AcceptInput,
  accept: (item: Item) => Promise<Accepted>,
): Promise<AcceptOutcome> {
  const item = { input, json: toStrictJson(toInputRow(input)) };
  for (let round = 1; round <= roundsMax; round += 1) {
    const accepted = await accept(item);
    if (accepted !== null) return { kind: 'accepted', request: toAcceptedRecord(input, accepted) };
    const rejection = await explainRejection(client, input);
    if (rejection !== null) return rejection;
  }
  throw new WindlassError(
    'unavailable',
    'Too many concurrent requests use the same identifier or request ID. Try again.',
  );
}

async function acceptItems(
  postgres: Postgres,
  items: readonly Item[],
): Promise<readonly Accepted[]> {
  const firsts = withoutDuplicates(items);
  const rows = await insertBatch(postgres, firsts);
  const byId = new Map(rows.map((row) => [row.id, row]));
  return items.map((item) => {
    const row = byId.get(item.input.id);
    if (row === undefined || !firsts.includes(item)) return null;
    return { revision: Number(row.revision), createdAt: row.createdAt };
  });
}

async function insertBatch(
  { hotPath }: Postgres,
  items: readonly Item[],
): Promise<readonly AcceptedRow[]> {
  const usersWithQuota = items
    .filter(({ input }) => input.quota.deploymentsMax > 0 || input.quota.replicasMax > 0)
    .flatMap(({ input }) => [input.actor.userId, getHolder(input).id]);
  if (usersWithQuota.length === 0) return hotPath.$queryRaw<AcceptedRow[]>(insertRequests(items));
  return hotPath.$transaction(async (client) => {
    // In an earlier statement, so that the insert's snapshot has the users' current usage.
    await lockUsers(client, usersWithQuota);
    return client.$queryRaw<AcceptedRow[]>(insertRequests(items));
  });
}

/**
 * For a request with an Ingress or a check of its own. It isn't part of a batch, so that other
 * requests don't wait for its locks. It takes the locks of the check first, and then those of the
 * addresses, the user and the identifier.
 */
async function acceptAlone(tx: Queryable, { input, json }: Item): Promise<Accepted> {
  const error = await input.check?.(tx);
  if (error) throw error;
  const taken = await reserveAddresses(tx, input.scope, input.id, input.spec, input.handedOver);
  await lockUsers(tx, [input.actor.userId, getHolder(input).id]);
  if (taken !== null) return null;
  const [row] = await tx.$queryRaw<AcceptedRow[]>(insertRequests([{ input, json }]));
  return row === undefined ? null : { revision: Number(row.revision), createdAt: row.createdAt };
}

/** Leaves out items that repeat a key, an identifier or an object of an earlier item. */
function withoutDuplicates(items: readonly Item[]): readonly Item[] {
  const taken = new Set<string>();
  return items.filter(({ input }) => {
    const names = [
      JSON.stringify(['key', input.actor.userId, input.idempotencyKey]),
      JSON.stringify(['identifier', input.identifier]),
      JSON.stringify(['object', input.namespace, objectName(input)]),
      JSON.stringify(['name', input.namespace, shortName(input.identifier)]),
      JSON.stringify(['id', input.id]),
    ];
    if (names.some((name) => taken.has(name))) return false;
    for (const name of names) taken.add(name);
    return true;
  });
}

function toInputRow(input: AcceptInput) {
  const holder = getHolder(input);
  const limits = selectLimits(input.quota, holder);
  return {
    id: input.id,
    key: input.idempotencyKey,
    user_id: input.ownerId ?? input.actor.userId,
    actor_id: input.actor.userId,
    role: input.actor.role,
    remote_address: input.actor.remoteAddress,
    detail: formatAuditDetail(input.actor, describeSpecUse(input.spec)),
    identifier: input.identifier,
    namespace: input.namespace,
    object_name: objectName(input),
    payload_hash: input.payloadHash,
    spec: input.spec,
    operation: firstOperation(input),
    adopted: input.adopted,
    accepted_risk: input.acceptedRisk,
    replicas: countReplicasMax(input.spec),
    traceparent: input.traceparent,
    quota_holder: holder.id,
    deployments_max: limits.deploymentsMax,
    replicas_max: limits.replicasMax,
  };
}

function toAcceptedRecord(
  input: AcceptInput,
  { revision, createdAt }: NonNullable<Accepted>,
): RequestRecord {
  return {
    id: input.id,
    idempotencyKey: input.idempotencyKey,
    userId: input.ownerId ?? input.actor.userId,
    identifier: input.identifier,
    namespace: input.namespace,
    type: RequestType.Create,
    operation: firstOperation(input),
    status: RequestStatus.Created,
    revision,
    spec: input.spec,
    error: null,
    deadLettered: false,
    attempts: 0,
    version: 1,
    createdAt,
    updatedAt: createdAt,
    completedAt: null,
    hiddenFrom: null,
  };
}

function toJsonArray(items: readonly Item[]): string {
  return `[${items.map(({ json }) => json).join(',')}]`;
}

type AcceptedRow = Pick<Model.DeploymentRequest, 'id' | 'revision' | 'createdAt'>;

/**
 * Inserts the requests that have no conflict, and returns a row for each one. Four steps narrow
 * down the batch, and each reads the result of the previous one:
 *
 * 1. `free` keeps the items whose idempotency key, identifier and Deployment are unused in the
 *    statement's snapshot. Its scalar subqueries always use an index, whatever table size the
 *    planner assumes.
 * 2. `within` keeps those that fit their holder's quota. The caller has locked these holders.
 * 3. `held` inserts each identifier, or takes over a released one and continues its revision
 *    numbers. This step decides a race for an identifier: it waits for the other transaction, and
 *    returns no row if the identifier is then in use.
 * 4. `accepted` has the items that got their identifier.
 *
 * The other six steps only read `accepted`, and run in any order. They write the usage, the
 * key, the request, its first revision, the audit entry and the activity.
 *
 * `held`, `users_used` and `keys` write rows that other batches may also need. Each sorts its rows,
 * so that two batches lock them in the same order. If another transaction commits the same key or
 * takes the same Deployment in between, a unique index fails the whole statement. `retryRaces` then
 * repeats the statement, and `free` leaves out that item.
 */
const insertRequests = (rows: readonly Item[]) => sql`
WITH input AS MATERIALIZED (
  SELECT * FROM jsonb_to_recordset(${toJsonArray(rows)}::jsonb) AS i(
    id uuid, key text, user_id text, actor_id text, role text, remote_address text, identifier text,
    namespace text, payload_hash text, spec jsonb, replicas integer, detail text,
    operation text, adopted jsonb, object_name text, traceparent text, deployments_max integer,
    replicas_max integer, quota_holder text, accepted_risk text)
  ${limitItems(rows.length)}
), free AS MATERIALIZED (
  SELECT i.* FROM input i
   WHERE (SELECT k.revision FROM idempotency_keys k
           WHERE k.user_id = i.user_id AND k.key = i.key
             AND k.kind = 'deployment') IS NULL
     AND coalesce((SELECT x.released_at IS NOT NULL FROM identifiers x
                    WHERE x.identifier = i.identifier), true)
     AND ${selectManaging(sql`i.namespace`, sql`i.object_name`, sql`i.identifier`)} IS NULL
   ORDER BY i.identifier
), ${quotaWithin}, held AS (
  INSERT INTO identifiers AS x
         (identifier, namespace, user_id, request_id, first_revision, last_revision, replicas,
          adopted, quota_holder)
  SELECT identifier, namespace, user_id, id, 1, 1, replicas, adopted, quota_holder
    FROM within ORDER BY identifier
  ON CONFLICT (identifier) DO UPDATE
     SET namespace = excluded.namespace, user_id = excluded.user_id,
         request_id = excluded.request_id, first_revision = x.last_revision + 1,
         last_revision = x.last_revision + 1, replicas = excluded.replicas, released_at = NULL,
         counted = true, adopted = excluded.adopted, quota_holder = excluded.quota_holder
   WHERE x.released_at IS NOT NULL
  RETURNING identifier, last_revision
), accepted AS MATERIALIZED (
  SELECT w.*, h.last_revision AS revision FROM held h JOIN within w USING (identifier)
), users_used AS (
  INSERT INTO users AS u (id, deployments, replicas)
  SELECT quota_holder, count(*), sum(replicas) FROM accepted
   GROUP BY quota_holder ORDER BY quota_holder
  ON CONFLICT (id) DO UPDATE
     SET deployments = u.deployments + excluded.deployments,
         replicas = u.replicas + excluded.replicas
), keys AS (
  INSERT INTO idempotency_keys (user_id, key, request_id, revision, operation, payload_hash)
  SELECT user_id, key, id, revision, operation, payload_hash FROM accepted ORDER BY user_id, key
), requests AS (
  INSERT INTO deployment_requests
         (id, idempotency_key, user_id, identifier, namespace, type, status, revision)
  SELECT id, key, user_id, identifier, namespace, 'CREATE', 'CREATED', revision FROM accepted
  RETURNING id, revision, created_at
), opened AS (
  INSERT INTO revisions
         (identifier, revision, request_id, operation, spec, traceparent, created_by, accepted_risk)
  SELECT identifier, revision, id, operation, spec, traceparent, actor_id, accepted_risk
    FROM accepted
), audited AS (
  INSERT INTO audit_log
         (user_id, role, action, target, namespace, revision, outcome, remote_address, detail)
  SELECT actor_id, role, 'request.' || lower(operation), identifier, namespace, revision,
         'accepted', remote_address, detail
    FROM accepted
), announced AS (
  INSERT INTO activity (user_id, namespace, identifier, request_id, type, data)
  SELECT user_id, namespace, identifier, id, 'request.created',
         jsonb_build_object('type', 'CREATE', 'operation', operation, 'status', 'CREATED',
                            'revision', revision)
    FROM accepted
)
SELECT id, revision, created_at AS "createdAt" FROM requests`;
