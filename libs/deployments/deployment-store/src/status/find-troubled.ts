/** Finds the deployments that the overview explains. The API's `diagnoseDeployment` has the same rules. */
import { namespaceDeletedReason } from '@windlass/base';
import { progressReasons } from '@windlass/deployment-model';
import type { Postgres, Scope } from '@windlass/postgres';
import { inScope, scopeValues } from '@windlass/postgres/sql';
import type { ProblemThresholds } from './status.ts';

export async function listCandidates(
  { prisma }: Postgres,
  scope: Scope,
  { waitingMs, failureMs, namespaceDeletedMs }: ProblemThresholds,
  limit: number,
) {
  const values = [...scopeValues(scope), waitingMs, failureMs, limit, namespaceDeletedMs];
  const rows = await prisma.$queryRawUnsafe<{ identifier: string; total: number }[]>(
    statement,
    ...values,
  );
  return { identifiers: rows.map(({ identifier }) => identifier), total: rows[0]?.total ?? 0 };
}

const ago = (parameter: string) => `now() - ${parameter} * interval '1 millisecond'`;

/** Failures with a dead letter aren't listed: those are one problem together, until they are dropped. */
const statement = `
SELECT identifier, count(*) OVER ()::int AS total
  FROM (
    SELECT d.identifier, d.health_since AS since,
           CASE WHEN d.health_reason = '${namespaceDeletedReason}' THEN 3
                WHEN d.health <> 'Deleting' AND d.ready_replicas = 0 THEN 0
                WHEN d.health IN ('Degraded', 'Missing') THEN 1
                ELSE 2 END AS rank
      FROM deployments d
     WHERE NOT d.tombstone AND ${inScope('d')}
       AND (d.health_reason <> '${namespaceDeletedReason}' OR d.health_since > ${ago('$7')})
       AND (d.health IN ('Degraded', 'Missing')
            OR (d.health = 'Suspended' AND d.ready_replicas < d.replicas)
            OR (d.health = 'Progressing' AND d.health_since <= ${ago('$4')}
                AND d.health_reason NOT IN ('${progressReasons.join("', '")}'))
            OR (d.health = 'Deleting' AND d.health_since <= ${ago('$4')}))
    UNION ALL
    SELECT q.identifier, q.updated_at, 2
      FROM deployment_requests q
      JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id
     WHERE q.status = 'FAILURE' AND q.updated_at > ${ago('$5')}
       AND NOT EXISTS (
         SELECT FROM dead_letters l WHERE l.identifier = q.identifier AND l.revision = q.revision)
       AND NOT EXISTS (
         SELECT FROM deployments d
          WHERE d.identifier = q.identifier AND d.health_reason = '${namespaceDeletedReason}'
            AND NOT d.tombstone AND q.type <> 'DELETE')
       AND x.released_at IS NULL AND ${inScope('q')}
    UNION ALL
    SELECT r.identifier, r.created_at, 2
      FROM revisions r JOIN deployment_requests q ON q.id = r.request_id
     WHERE r.status = 'OPEN' AND r.created_at <= ${ago('$4')} AND ${inScope('q')}
  ) troubles
 GROUP BY identifier
 ORDER BY min(rank), max(since) DESC, identifier
 LIMIT $6`;
