/**
 * Lists the deployments that aren't in the cluster, because their first revision is still open or
 * has failed. They have no row in `deployments`, so their records are made from their requests.
 */
import type { Health, ReleaseCommandRecord } from '@windlass/deployment-model';
import type { Page, PageInput } from '@windlass/postgres';
import { join, type RawQueryable, sql, toPage } from '@windlass/postgres/sql';
import type { Scope } from '@windlass/team-model';
import { contains, inScope, selectShortName } from '@windlass/team-store/sql';
import type { DeploymentFilter, DeploymentRecord } from './requests.ts';

type Query = { readonly scope: Scope; readonly filter: DeploymentFilter; readonly page: PageInput };

type Row = Pick<
  DeploymentRecord,
  'identifier' | 'namespace' | 'userId' | 'requestId' | 'image' | 'replicas' | 'createdAt'
> &
  Pick<DeploymentRecord, 'changedBy' | 'changedAt' | 'healthSince'> & {
    readonly health: Extract<Health, 'Progressing' | 'Degraded'>;
    /** The oldest open revision, or else the one that has failed last. */
    readonly revision: number;
    readonly releaseStatus: ReleaseCommandRecord['status'] | null;
    readonly error: string | null;
    /** How many observed deployments of the page precede it. Only PostgreSQL knows its collation. */
    readonly position: number;
  };

const pendingHealth = sql`CASE q.status WHEN 'FAILURE' THEN 'Degraded' ELSE 'Progressing' END`;

/** Merges them into a page of observed deployments. What no longer fits is on the next page. */
export async function addPending(
  target: RawQueryable,
  query: Query,
  observed: Page<DeploymentRecord>,
): Promise<Page<DeploymentRecord>> {
  const rows = await target.$queryRaw<Row[]>(selectPending(query, observed));
  const records = [...observed.items];
  for (const { position, ...row } of rows.toReversed()) records.splice(position, 0, toRecord(row));
  const merged = toPage(
    records,
    query.page,
    (record) => record,
    ({ identifier }) => identifier,
  );
  return { items: merged.items, next: merged.next ?? observed.next };
}

/** Both sources of `unfinished` have a partial index, so the other requests aren't read. */
function selectPending({ scope, filter, page }: Query, observed: Page<DeploymentRecord>) {
  const { user, health, search, namespaces, shortName } = filter;
  const listed = observed.items.map(({ identifier }) => identifier);
  const conditions = [
    inScope('q', scope),
    user !== undefined && sql`q.user_id = ${user}`,
    health !== undefined && sql`${pendingHealth} = ANY(${health})`,
    search !== undefined && contains(sql`q.identifier`, search),
    namespaces !== undefined && sql`q.namespace = ANY(${namespaces})`,
    shortName !== undefined && sql`${selectShortName(sql`q.identifier`)} = ${shortName}`,
    page.after !== null && sql`q.identifier > ${page.after.id}`,
    observed.next !== null && sql`q.identifier < ${observed.next.id}`,
  ].filter((condition) => condition !== false);
  return sql`
    WITH unfinished AS (
      SELECT request_id, min(revision) AS revision FROM revisions WHERE status = 'OPEN' GROUP BY 1
      UNION ALL
      SELECT id, revision FROM deployment_requests WHERE status = 'FAILURE'
    )
    SELECT q.identifier, q.namespace, q.user_id AS "userId", q.id AS "requestId",
           q.created_at AS "createdAt", q.updated_at AS "healthSince", ${pendingHealth} AS health,
           r.revision::int, r.spec ->> 'image' AS image, (r.spec ->> 'replicas')::int AS replicas,
           r.created_by AS "changedBy", r.created_at AS "changedAt",
           r.release ->> 'status' AS "releaseStatus", r.error_message AS error,
           (SELECT count(*)::int FROM unnest(${listed}::text[]) other WHERE other < q.identifier) AS position
      FROM unfinished u
      JOIN deployment_requests q ON q.id = u.request_id
      JOIN identifiers x ON x.identifier = q.identifier AND x.request_id = q.id
      JOIN revisions r ON r.identifier = q.identifier AND r.revision = u.revision
     WHERE q.type <> 'DELETE' AND x.released_at IS NULL AND q.identifier <> ALL(${listed}::text[])
       AND NOT EXISTS (SELECT FROM deployments d WHERE d.identifier = q.identifier AND NOT d.tombstone)
       AND ${join(conditions, ' AND ')}
     ORDER BY q.identifier
     LIMIT ${page.limit + 1}`;
}

const notInCluster = {
  uid: '',
  resourceVersion: '0',
  healthVersion: '0',
  generation: 0,
  observedGeneration: 0,
  revision: 0,
  url: null,
  jobs: [],
  readyReplicas: 0,
  updatedReplicas: 0,
  availableReplicas: 0,
  paused: false,
  downSince: null,
  drift: [],
  warnings: [],
  conditions: [],
  labels: {},
  outsideChanges: [],
  unreadSince: null,
} as const;

function toRecord(row: Omit<Row, 'position'>): DeploymentRecord {
  const { revision, releaseStatus: _status, error: _error, ...known } = row;
  return {
    ...notInCluster,
    ...known,
    ...explainHealth(row),
    failedRevision: row.health === 'Degraded' ? revision : null,
    rolloutSince: row.createdAt,
    scaledAt: row.createdAt,
    syncedAt: row.healthSince,
  };
}

function explainHealth({ health, revision, releaseStatus, error }: Omit<Row, 'position'>) {
  if (health === 'Degraded') {
    const healthReason = releaseStatus === 'failed' ? 'ReleaseFailed' : 'ChangeFailed';
    return { healthReason, healthMessage: error ?? `Revision ${revision} failed` };
  }
  if (releaseStatus === 'running')
    return { healthReason: 'Releasing', healthMessage: 'The first release is running' };
  const state = error === null ? 'is not applied yet' : `is being retried: ${error}`;
  return { healthReason: 'Pending', healthMessage: `Revision ${revision} ${state}` };
}
