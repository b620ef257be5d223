/** For the overview: the deployments whose part of a file was cancelled by a later change. */
import { sql } from '@windlass/postgres/sql';

/** SQL: the rest of the file of the member `m` has failed or was rolled back, so nothing is mixed. */
const isWholeFileUndone = sql`(
      (SELECT bool_and(EXISTS (
                SELECT FROM revisions r
                 WHERE r.identifier = o.identifier
                   AND ((r.revision = o.revision AND r.status = 'FAILURE')
                        OR (r.revision > o.revision AND r.operation = 'ROLLBACK'))))
         FROM file_members o JOIN identifiers x USING (identifier)
        WHERE o.file_id = m.file_id AND o.identifier <> m.identifier
          AND o.first_revision > x.first_revision) IS TRUE)`;

/**
 * SQL: `unfinishedFile` of `DeploymentFacts`, for the request `q`. It lasts until a file has the
 * deployment again, or it is updated after the change that has cancelled its part.
 */
export const selectUnfinishedFile = sql`(
  SELECT jsonb_build_object('source', m.source, 'revision', m.revision,
                            'sinceMs', round(extract(epoch FROM m.cancelled_at) * 1000))
    FROM file_members m
   WHERE m.identifier = q.identifier AND m.request_id = q.id AND m.cancelled_at IS NOT NULL
     AND NOT EXISTS (SELECT FROM revisions
                      WHERE identifier = m.identifier AND revision > m.revision + 1
                        AND operation = 'UPDATE' AND status <> 'FAILURE')
     AND NOT ${isWholeFileUndone})`;
