/**
 * Leases the oldest open revision of an identifier to one worker. Concurrent calls share one
 * statement. Leases use PostgreSQL's clock, so the clocks of the workers don't matter.
 */

import { required, unreachable } from '@windlass/base';
import { type DeploymentSpec, listOperations } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import {
  createStatementBatcher,
  limitItems,
  type Model,
  type OuterJoined,
  sql,
} from '@windlass/postgres/sql';
import { isAdoptedLater } from '../requests/adopted.ts';
import { toRevisionError } from '../requests/records.ts';
import type { LeasedRevision, LeaseInput, LeaseOutcome } from './revisions.ts';

/** `raced`: another transaction changed the revision between reading and leasing it. */
type Lease = LeaseOutcome | { readonly kind: 'raced' };

/**
 * Each lost race means that another worker made progress. After this many, the rest is left to it.
 */
const roundsMax = 3;

export function createLeaseRevision(
  postgres: Postgres,
): (input: LeaseInput) => Promise<LeaseOutcome> {
  const batcher = createStatementBatcher<LeaseInput, Lease>({
    name: 'lease',
    metrics: postgres.metrics,
    isBackground: true,
    run: (items) => leaseItems(postgres, items),
  });
  return async (input: LeaseInput): Promise<LeaseOutcome> => {
    for (let round = 1; round <= roundsMax; round += 1) {
      const lease = await batcher.add(input);
      if (lease.kind !== 'raced') return lease;
    }
    return { kind: 'waiting' };
  };
}

async function leaseItems(
  { hotPath }: Postgres,
  items: readonly LeaseInput[],
): Promise<readonly Lease[]> {
  // A statement can update a row only once. Further calls for an identifier try the next round.
  const firstIndex = new Map<string, number>();
  for (const [index, { identifier }] of items.entries()) {
    if (!firstIndex.has(identifier)) firstIndex.set(identifier, index);
  }
  const firsts = items.filter(({ identifier }, index) => firstIndex.get(identifier) === index);
  const rows = await hotPath.$queryRaw<LeaseRow[]>(leaseOldest(firsts));
  const byIdentifier = new Map(rows.map((row) => [row.identifier, row]));
  return items.map(({ identifier }, index) => {
    if (firstIndex.get(identifier) !== index) return { kind: 'raced' };
    return toLease(required(byIdentifier.get(identifier), identifier));
  });
}

function toLease(row: LeaseRow): Lease {
  switch (row.kind) {
    case 'idle':
    case 'raced':
    case 'waiting':
      return { kind: row.kind };
    case 'leased':
      return { kind: 'leased', revision: toLeasedRevision(row) };
    case 'exhausted':
      return {
        kind: 'exhausted',
        revision: toLeasedRevision(row),
        attempts: required(row.attempts, 'attempts'),
        lastError: toRevisionError(row),
      };
    default:
      return unreachable(row.kind);
  }
}

function toLeasedRevision(row: LeaseRow): LeasedRevision {
  return {
    identifier: row.identifier,
    namespace: required(row.namespace, 'namespace'),
    userId: required(row.userId, 'user'),
    request: required(row.requestId, 'request'),
    revision: Number(row.revision),
    operation: required(row.operation, 'operation'),
    spec: required(row.spec, 'spec'),
    patch: row.patch,
    ...(row.acceptedRisk && { acceptedRisk: row.acceptedRisk }),
    applied:
      row.appliedSpec === null
        ? null
        : { revision: Number(row.appliedRevision), spec: row.appliedSpec },
    usedFields: row.usedFields,
    uid: row.uid,
    adopted: row.adopted,
    installation: row.installation,
    attempt: required(row.leases, 'leases'),
    createdAt: required(row.createdAt, 'time'),
    traceparent: row.traceparent,
  };
}

type LeaseRow = Pick<LeasedRevision, 'identifier' | 'patch' | 'uid' | 'adopted' | 'installation'> &
  OuterJoined<
    Pick<
      Model.Revision,
      | 'revision'
      | 'requestId'
      | 'leases'
      | 'acceptedRisk'
      | 'attempts'
      | 'errorCode'
      | 'errorMessage'
      | 'errorFacts'
      | 'createdAt'
      | 'traceparent'
    > &
      Pick<Model.DeploymentRequest, 'namespace' | 'userId'> &
      Pick<LeasedRevision, 'operation' | 'spec'>
  > & {
    readonly kind: Lease['kind'];
    readonly usedFields: LeasedRevision['usedFields'];
    readonly appliedRevision: bigint | null;
    readonly appliedSpec: DeploymentSpec | null;
  };

/**
 * Leases the oldest open revision of each identifier, and returns one row for each identifier. Each
 * step reads the result of the previous one:
 *
 * 1. `oldest` finds that revision without locking it. The revision is `waiting` while another
 *    worker holds a lease or a retry isn't due. It is `exhausted` if it has used up its attempts or
 *    is too old. A revision that was never leased has only waited for a worker, so it is never too
 *    old.
 * 2. `leased` is a compare-and-swap, and takes the statement's only row locks. If another
 *    transaction is changing the revision, PostgreSQL waits, and then checks the conditions on the
 *    new row. If `leases` or the status has changed, or the revision has been postponed, there is
 *    no lease, and the result is `raced`.
 * 3. The SELECT adds what the worker needs, such as the revision that was applied last. This comes
 *    from the statement's snapshot, but is still current: all earlier revisions had finished in
 *    that snapshot, and no later one can start.
 *
 * `leases` counts all leases, and is the fencing token of the newest one. `attempts` counts only
 * attempts, up to `attemptsMax`. An exhausted revision is leased without an attempt, so that
 * exactly one worker writes its dead letter.
 */
const leaseOldest = (rows: readonly LeaseInput[]) => sql`
WITH input AS MATERIALIZED (
  SELECT * FROM jsonb_to_recordset(${JSON.stringify(rows)}::jsonb) AS i(
    identifier text, "workerId" text, "leaseMs" double precision, "attemptsMax" integer,
    "givenUpAfterMs" double precision)
  ${limitItems(rows.length)}
), oldest AS MATERIALIZED (
  SELECT i.*, o.revision, o.leases,
         o.attempts >= i."attemptsMax"
           OR (o.leases > 0 AND
               o.created_at < now() - i."givenUpAfterMs" * interval '1 millisecond') AS exhausted,
         coalesce(greatest(o.leased_until, o.not_before) > now(), false) AS waiting
    FROM input i
    LEFT JOIN LATERAL (
      SELECT r.revision, r.leases, r.attempts, r.leased_until, r.not_before, r.created_at
        FROM revisions r
       WHERE r.identifier = i.identifier AND r.status = 'OPEN'
       ORDER BY r.revision
       LIMIT 1
    ) o ON true
), leased AS (
  UPDATE revisions r
     SET leases = r.leases + 1,
         attempts = r.attempts + CASE WHEN o.exhausted THEN 0 ELSE 1 END,
         leased_by = o."workerId",
         leased_until = now() + o."leaseMs" * interval '1 millisecond',
         not_before = NULL
    FROM oldest o
   WHERE r.identifier = o.identifier AND r.revision = o.revision
     -- Without coalesce, the planner reads all open revisions: in its statistics, there are none.
     AND coalesce(r.status) = 'OPEN' AND r.leases = o.leases AND NOT o.waiting
     AND coalesce(r.leased_until <= now(), true) AND coalesce(r.not_before <= now(), true)
  RETURNING r.*
)
SELECT o.identifier,
       CASE WHEN o.revision IS NULL THEN 'idle'
            WHEN o.waiting THEN 'waiting'
            WHEN c.revision IS NULL THEN 'raced'
            WHEN o.exhausted THEN 'exhausted'
            ELSE 'leased' END AS kind,
       c.revision, c.request_id AS "requestId", c.accepted_risk AS "acceptedRisk",
       q.namespace, q.user_id AS "userId", c.operation, c.spec, c.patch, c.leases,
       a.revision AS "appliedRevision", a.spec AS "appliedSpec", d.uid,
       (SELECT x.adopted FROM identifiers x WHERE x.identifier = c.identifier) AS adopted,
       ARRAY(SELECT DISTINCT field FROM revisions r, unnest(ARRAY['release', 'files']) field
              WHERE c.operation = ANY(${listOperations('isRemoval')})
                AND r.identifier = c.identifier AND r.request_id = c.request_id
                AND r.spec ? field) AS "usedFields",
       (SELECT id FROM installation WHERE singleton) AS installation,
       c.attempts, c.error_code AS "errorCode", c.error_message AS "errorMessage",
       c.error_facts AS "errorFacts", c.created_at AS "createdAt", c.traceparent
  FROM oldest o
  LEFT JOIN leased c ON c.identifier = o.identifier
  LEFT JOIN deployment_requests q ON q.id = c.request_id
  LEFT JOIN LATERAL (
    SELECT r.revision, r.spec
      FROM revisions r
     WHERE c.operation <> 'CREATE' AND r.identifier = c.identifier AND r.revision < c.revision
       AND r.request_id = c.request_id AND r.status = 'SUCCESS' AND r.operation <> 'DELETE'
       AND NOT ${isAdoptedLater('r')}
     ORDER BY r.revision DESC
     LIMIT 1
  ) a ON true
  LEFT JOIN deployments d
    ON c.operation <> 'CREATE' AND d.identifier = c.identifier AND NOT d.tombstone`;
