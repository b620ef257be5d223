/** Deletes old revisions, because each has a copy of its spec. Idempotency keys and the audit trail stay. */
import { listOperations, revisionsKept } from '@windlass/deployment-model';
import type { Postgres } from '@windlass/postgres';
import { sql } from '@windlass/postgres/sql';

/** Revisions per statement, so that it stays short. */
const batchRows = 1_000;

/**
 * Prunes the deployments that have changed since they were last pruned. Several processes can do so at once.
 *
 * @returns the number of deleted revisions
 */
export async function pruneRevisions({ prisma }: Postgres): Promise<number> {
  const candidates = await prisma.$queryRaw<Candidate[]>`
    SELECT x.identifier, x.request_id AS "requestId", x.last_revision AS "lastRevision",
           coalesce((SELECT revision FROM revisions WHERE identifier = x.identifier
                      ORDER BY revision DESC OFFSET ${revisionsKept - 1} LIMIT 1), 0) AS "oldestKept",
           EXISTS (SELECT FROM revisions WHERE identifier = x.identifier AND status = 'OPEN') AS "isChanging"
      FROM identifiers x
     WHERE x.last_revision > greatest(x.pruned_revision, ${revisionsKept})`;
  let total = 0;
  for (const candidate of candidates) {
    let deleted: number;
    do {
      deleted = await prisma.$executeRaw(deleteBatch(candidate));
      total += deleted;
    } while (deleted === batchRows);
    // The result of an open revision decides which ones are needed, so it takes another pass.
    if (candidate.isChanging) continue;
    await prisma.identifier.updateMany({
      where: { identifier: candidate.identifier },
      data: { prunedRevision: candidate.lastRevision },
    });
  }
  return total;
}

type Candidate = {
  readonly identifier: string;
  /** The request that has the identifier now, or had it last. */
  readonly requestId: string;
  /** This revision and all later ones stay. */
  readonly oldestKept: bigint;
  readonly lastRevision: bigint;
  readonly isChanging: boolean;
};

/**
 * The revisions that other queries look for, however old they are. Some rows are null. If you add
 * a query that reads the newest revision with some property, add that property here.
 */
const selectNeeded = ({ identifier, requestId, oldestKept }: Candidate) => sql`
  SELECT unnest(ARRAY[
           -- The last applied one, and the one that the history compares the oldest kept one with.
           max(revision) FILTER (WHERE status = 'SUCCESS' AND operation <> 'DELETE'),
           max(revision) FILTER (WHERE status = 'SUCCESS' AND revision < ${oldestKept}),
           -- isAdoptedLater
           max(revision) FILTER (WHERE operation = 'ADOPT'),
           -- The change that a replay repeats, which decides the role that it needs.
           max(revision) FILTER (WHERE operation <> 'REPLAY'),
           -- readNewestRevision
           max(revision) FILTER (WHERE operation <> ALL(${listOperations('keepsVersion')})),
           -- Whether the pods are older than a secret: findRestart, findChangedSecret, findFailedRestart
           max(revision) FILTER (WHERE status = 'SUCCESS' AND operation = ANY(${listOperations('alwaysStartsPods')})),
           max(revision) FILTER (WHERE status = 'SUCCESS' AND operation NOT IN ('SCALE', 'PAUSE', 'RESUME')),
           max(revision) FILTER (WHERE operation = 'RESTART'),
           -- usedFields: a deletion cleans up after these, even if later specs have dropped them.
           max(revision) FILTER (WHERE spec ? 'release'),
           max(revision) FILTER (WHERE spec ? 'files')]) AS revision
    FROM revisions WHERE identifier = ${identifier} AND request_id = ${requestId}
   UNION
  -- The one that the cluster shows.
  SELECT revision FROM deployments WHERE identifier = ${identifier}
   UNION
  -- The targets of a rollback that names no revision.
  SELECT revisions[1] FROM working_specs WHERE request_id = ${requestId}`;

/**
 * `releases` has the first release after each needed revision, so that a rollback to it still warns
 * about the data. A request keeps its newest revision even after its deletion, because
 * `request_records` joins it. Dead letters that were replayed or dropped go with their revision.
 */
const deleteBatch = (candidate: Candidate) => sql`
WITH needed AS MATERIALIZED (${selectNeeded(candidate)}
), releases AS MATERIALIZED (
  SELECT (SELECT min(r.revision) FROM revisions r
           WHERE r.identifier = ${candidate.identifier} AND r.revision > n.revision
             AND r.release ->> 'uid' IS NOT NULL) AS revision
    FROM needed n
), expired AS MATERIALIZED (
  SELECT r.identifier, r.revision FROM revisions r
   WHERE r.identifier = ${candidate.identifier} AND r.revision < ${candidate.oldestKept}
     AND r.status <> 'OPEN'
     AND NOT EXISTS (SELECT FROM (TABLE needed UNION TABLE releases) n WHERE n.revision = r.revision)
     AND r.revision <> (SELECT q.revision FROM deployment_requests q WHERE q.id = r.request_id)
     AND NOT EXISTS (SELECT FROM dead_letters l
                      WHERE l.identifier = r.identifier AND l.revision = r.revision
                        AND l.replayed_revision IS NULL AND l.dropped_at IS NULL)
   LIMIT ${batchRows}
     FOR UPDATE OF r SKIP LOCKED
), letters AS (
  DELETE FROM dead_letters l USING expired e
   WHERE l.identifier = e.identifier AND l.revision = e.revision
)
DELETE FROM revisions r USING expired e WHERE r.identifier = e.identifier AND r.revision = e.revision`;
