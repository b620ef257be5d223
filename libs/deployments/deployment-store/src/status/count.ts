/** Counts deployments, dead letters and stalled revisions. */
import { required } from '@windlass/base';
import type { FilteredScope, Postgres } from '@windlass/postgres';
import { deploymentsUnreadSince, filterValues, inFilter, queryOne } from '@windlass/postgres/sql';
import { isObsolete, waitingLetters } from '../dead-letters/dead-letter-record.ts';
import { shownHealth } from '../requests/deployment-record.ts';
import type { DeadLetterCounts, DeploymentCounts } from './status.ts';

export async function countDeployments({ prisma }: Postgres, scope: FilteredScope) {
  const row = await queryOne<DeploymentCounts>(
    prisma,
    deploymentsStatement,
    ...filterValues(scope),
  );
  return required(row, 'the counts of deployments');
}

const deploymentsStatement = `
SELECT coalesce(jsonb_object_agg(health, count), '{}') AS "byHealth",
       ${deploymentsUnreadSince} AS "unreadSince"
  FROM (SELECT ${shownHealth} AS health, count(*) FROM deployments d
         WHERE NOT d.tombstone AND ${inFilter('d')}
         GROUP BY 1) counted`;

export async function countDeadLetters({ prisma }: Postgres, scope: FilteredScope) {
  const row = await queryOne<DeadLetterCounts>(prisma, lettersStatement, ...filterValues(scope));
  return required(row, 'the counts of dead letters');
}

const lettersStatement = `
WITH open AS (
  SELECT l.id, l.identifier, l.reason, l.created_at FROM ${waitingLetters.table} l
   WHERE ${waitingLetters.where} AND NOT ${isObsolete} AND ${inFilter('l')}
)
SELECT count(*)::int AS open, min(created_at) AS "oldestAt",
       (SELECT jsonb_build_object('identifier', identifier, 'reason', reason)
          FROM open ORDER BY id DESC LIMIT 1) AS newest
  FROM open`;

export async function readStalledRevisions({ prisma }: Postgres) {
  const row = await queryOne<{ count: number; oldestMs: number }>(prisma, stalledStatement);
  return row ?? { count: 0, oldestMs: 0 };
}

/** A revision is due when the one before it has finished, and its claim or delay has expired. */
const stalledStatement = `
SELECT count(*)::int AS count,
       coalesce(extract(epoch FROM now() - min(due_at)) * 1000, 0)::float8 AS "oldestMs"
  FROM (SELECT greatest(o.created_at, o.claimed_until, o.not_before,
                        (SELECT ended_at FROM revisions
                          WHERE identifier = o.identifier AND revision = o.revision - 1)) AS due_at
          FROM (SELECT DISTINCT ON (identifier)
                       identifier, revision, created_at, claimed_until, not_before
                  FROM revisions WHERE status = 'OPEN' ORDER BY identifier, revision) o) due
 WHERE due_at < now()`;
