import type { Postgres } from '@windlass/postgres';
import { deploymentsUnreadSince } from '@windlass/postgres/sql';
import type { FilteredScope } from '@windlass/team-model';
import { inFilter } from '@windlass/team-store/sql';
import { isObsolete, waitingLetters } from '../dead-letters/dead-letter-record.ts';
import { deploymentHiddenFrom, shownHealth } from '../requests/deployment-record.ts';
import type { DeadLetterCounts, DeploymentCounts } from './status.ts';

/**
 * Counts the deployments by health. `unusual` reads the few rows that may not be shown as healthy.
 * The healthy ones are the total minus those, so PostgreSQL counts them in an index, without
 * reading their rows. They count as Unknown while no worker has read the cluster recently.
 */
export async function countDeployments(
  { hotPath }: Postgres,
  scope: FilteredScope,
): Promise<DeploymentCounts> {
  const isSelected = inFilter('d', scope, deploymentHiddenFrom);
  const [row] = await hotPath.$queryRaw<[DeploymentCounts]>`
    WITH unusual AS (
      SELECT ${shownHealth} AS health FROM deployments d
       WHERE NOT d.tombstone AND (d.health <> 'Healthy' OR d.replicas = 0 OR d.drift <> '[]')
         AND ${isSelected}
    ), parts AS (
      SELECT health, 1 AS count FROM unusual
      UNION ALL
      SELECT CASE WHEN ${deploymentsUnreadSince} IS NULL THEN 'Healthy' ELSE 'Unknown' END,
             count(*) - (SELECT count(*) FROM unusual)
        FROM deployments d WHERE NOT d.tombstone AND ${isSelected}
    )
    SELECT coalesce(jsonb_object_agg(health, sum), '{}') AS "byHealth",
           ${deploymentsUnreadSince} AS "unreadSince"
      FROM (SELECT health, sum(count) FROM parts WHERE count > 0 GROUP BY 1) counted`;
  return row;
}

export async function countDeadLetters(
  { hotPath }: Postgres,
  scope: FilteredScope,
): Promise<DeadLetterCounts> {
  const [row] = await hotPath.$queryRaw<[DeadLetterCounts]>`
    WITH open AS (
      SELECT l.id, l.identifier, l.reason, l.created_at FROM ${waitingLetters.table} l
       WHERE ${waitingLetters.where} AND NOT ${isObsolete} AND ${inFilter('l', scope)}
    )
    SELECT count(*)::int AS open, min(created_at) AS "oldestAt",
           (SELECT jsonb_build_object('identifier', identifier, 'reason', reason)
              FROM open ORDER BY id DESC LIMIT 1) AS newest
      FROM open`;
  return row;
}
