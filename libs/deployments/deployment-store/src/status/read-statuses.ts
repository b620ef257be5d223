/** Reads the details of selected deployments, and the recent revisions. */

import type { Postgres } from '@windlass/postgres';
import { dropOverflow, limitBytes, type Model, sql, toInterval } from '@windlass/postgres/sql';
import type { FilteredScope, Scope } from '@windlass/team-model';
import { inFilter, inScope } from '@windlass/team-store/sql';
import { selectUnfinishedFile } from '../files/unfinished-files.ts';
import {
  type DeploymentRow,
  deploymentColumns,
  deploymentTables,
  toDeploymentRecord,
} from '../requests/deployment-record.ts';
import {
  type ListedRevisionRow,
  listedRevisionColumns,
  requestColumns,
  toListedRevision,
  toRequestRecord,
} from '../requests/records.ts';
import type { ListedRevision } from '../requests/requests.ts';
import type { DeploymentStatus } from './status.ts';

/** Enough to find the last one that worked, even after several attempts to fix it. */
const revisionsMax = 20;
/** The deployments of one call share this, so those with large specs get fewer revisions. */
const revisionsBytesMax = 4 * 1_024 * 1_024;

/** Omits identifiers that are free or outside the scope, and the last ones if their specs fill a page. */
export async function readStatuses(
  { hotPath }: Postgres,
  scope: Scope,
  identifiers: readonly string[],
): Promise<readonly DeploymentStatus[]> {
  if (identifiers.length === 0) return [];
  type Row = Model.RequestRow & Pick<DeploymentStatus, 'deadLetter' | 'adopted' | 'unfinishedFile'>;
  const selected = sql`
    SELECT ${requestColumns},
           (SELECT l.id FROM dead_letters l
             WHERE q.status = 'FAILURE' AND l.identifier = q.identifier AND l.revision = q.revision
             LIMIT 1) AS "deadLetter",
           (SELECT x.adopted FROM identifiers x WHERE x.identifier = q.identifier) AS adopted,
           ${selectUnfinishedFile} AS "unfinishedFile"
      FROM request_records q
     WHERE q.id = ANY(ARRAY(
             SELECT x.request_id FROM identifiers x
              WHERE x.identifier = ANY(${identifiers}) AND x.released_at IS NULL))
       AND ${inScope('q', scope)}
     ORDER BY array_position(${identifiers}::text[], q.identifier)`;
  const requests = dropOverflow<Row>(await hotPath.$queryRaw<Row[]>(limitBytes(selected)));
  const names = requests.map(({ identifier }) => identifier);
  const ids = requests.map(({ id }) => id);
  type ObservedRow = DeploymentRow & Pick<Model.Deployment, 'exitCode' | 'unhealthySince'>;
  const deployments = await hotPath.$queryRaw<ObservedRow[]>`
    SELECT ${deploymentColumns}, d.exit_code AS "exitCode", d.unhealthy_since AS "unhealthySince"
      FROM ${deploymentTables}
     WHERE d.identifier = ANY(${names}) AND d.request_id = ANY(${ids}) AND NOT d.tombstone`;
  const history = sql`
    SELECT ${listedRevisionColumns} FROM revisions r
     WHERE r.identifier = selected.identifier AND r.request_id = selected.request_id
     ORDER BY r.revision DESC
     LIMIT ${revisionsMax}`;
  const bytesEach = Math.floor(revisionsBytesMax / Math.max(requests.length, 1));
  // The row that overflows stays, so that a diagnosis always has two revisions to compare.
  const revisions = await hotPath.$queryRaw<ListedRevisionRow[]>`
    SELECT newest.*
      FROM unnest(${names}::text[], ${ids}::uuid[]) AS selected (identifier, request_id),
           LATERAL (${limitBytes(history, { bytesMax: bytesEach })}) newest
     ORDER BY newest.revision DESC`;
  return requests.map(({ deadLetter, adopted, unfinishedFile = null, ...request }) => {
    const isOwn = ({ identifier }: { identifier: string }) => identifier === request.identifier;
    const observed = deployments.filter(isOwn).map(({ exitCode, unhealthySince, ...row }) => ({
      exitCode,
      unhealthySince,
      deployment: toDeploymentRecord(row),
    }));
    return {
      request: toRequestRecord(request),
      revisions: revisions.filter(isOwn).map(toListedRevision),
      deadLetter,
      adopted,
      unfinishedFile,
      ...(observed[0] ?? { exitCode: null, deployment: null }),
    };
  });
}

type RecentRevision = ListedRevision & { readonly isRollingOut: boolean };

/** The revisions that were accepted in the last `ageMs`, newest first. At most a page. */
export async function listRecentRevisions(
  { hotPath }: Postgres,
  scope: FilteredScope,
  ageMs: number,
  limit: number,
): Promise<RecentRevision[]> {
  const since = sql`(SELECT now() - ${toInterval(ageMs)})`;
  // In the order of time, a small team would have to read the changes of all the others.
  const recent =
    scope.userId === null && scope.namespaces === undefined
      ? sql`revisions r WHERE r.created_at > ${since}
              AND (SELECT ${inFilter('q', scope)} FROM deployment_requests q WHERE q.id = r.request_id)`
      : sql`deployment_requests q,
            LATERAL (SELECT * FROM revisions WHERE identifier = q.identifier AND request_id = q.id
                      ORDER BY revision DESC LIMIT (SELECT ${limit}::int)) r
            WHERE ${inFilter('q', scope)} AND q.updated_at > ${since} AND r.created_at > ${since}`;
  type Row = ListedRevisionRow & { readonly rolling_out: boolean };
  const newest = sql`
    SELECT ${listedRevisionColumns},
           EXISTS (SELECT FROM deployments d
                    WHERE d.identifier = r.identifier AND d.revision = r.revision
                      AND d.health = 'Progressing' AND d.rollout_since IS NOT NULL
                      AND NOT d.tombstone) AS rolling_out
      FROM (SELECT r.* FROM ${recent} ORDER BY r.created_at DESC LIMIT (SELECT ${limit}::int)) r
     ORDER BY r.created_at DESC, r.revision DESC`;
  const rows = dropOverflow<Row>(await hotPath.$queryRaw<Row[]>(limitBytes(newest)));
  return rows.map((row) => ({ ...toListedRevision(row), isRollingOut: row.rolling_out }));
}
