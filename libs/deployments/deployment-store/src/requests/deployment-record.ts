/** Converts rows of deployments to records. */

import {
  addLastNode,
  type CronJobEntry,
  type CronJobStatus,
  Health,
  type HealthFacts,
  type IngressSpec,
  ingressUrl,
  removalByChangeMs,
  toInitialStatus,
} from '@windlass/deployment-model';
import {
  deploymentsUnreadSince,
  fromJson,
  type Model,
  oneOf,
  raw,
  type Sql,
  sql,
} from '@windlass/postgres/sql';
import { readStoredFacts } from '../stored-facts.ts';
import type { DeploymentRecord } from './requests.ts';

/** SQL: `hiddenFrom` for deployments as d. One that is in the cluster is never hidden. */
export const deploymentHiddenFrom = sql`CASE WHEN d.health = 'Missing' THEN (
  SELECT hidden_from FROM deployment_requests
   WHERE id = (SELECT request_id FROM identifiers WHERE identifier = d.identifier)) END`;

type Version = 'resourceVersion' | 'healthVersion';
export type DeploymentRow = Omit<
  Model.Deployment,
  | 'firstRevision'
  | 'tombstone'
  | 'running'
  | 'runningBeforeEdits'
  | 'podHash'
  | 'exitCode'
  | 'unhealthySince'
  | 'recheckAt'
  | 'rechecks'
  | Version
> &
  Pick<DeploymentRecord, Version | 'changedBy' | 'changedAt' | 'failedRevision' | 'unreadSince'> & {
    readonly ingress: IngressSpec | null;
    readonly jobs: readonly CronJobEntry[] | null;
  };

/** Deployments as d, with their newest revision. Usually, the columns need no other one. */
export const deploymentTables = sql`
  deployments d
  LEFT JOIN LATERAL (SELECT * FROM revisions r WHERE r.identifier = d.identifier
                      ORDER BY r.revision DESC LIMIT 1) newest ON true`;

const selectLive = (column: Sql) => sql`
  CASE WHEN newest.revision = d.revision THEN newest.${column}
       ELSE (SELECT r.${column} FROM revisions r
              WHERE r.identifier = d.identifier AND r.revision = d.revision) END`;

/** A field of the spec that was applied last. */
const selectApplied = (field: 'ingress' | 'jobs') => sql`
  CASE WHEN newest.request_id::text = d.request_id AND newest.status = 'SUCCESS' THEN newest.spec
       ELSE (SELECT r.spec FROM revisions r
              WHERE r.identifier = d.identifier AND r.request_id::text = d.request_id AND r.status = 'SUCCESS'
              ORDER BY r.revision DESC
              LIMIT 1) END -> ${field}::text`;

/** The columns of DeploymentRow, for SQL on `deploymentTables`. Add large ones to `deploymentBytes`. */
export const deploymentColumns = sql`
  d.identifier, d.namespace, d.uid, d.resource_version::text AS "resourceVersion", d.generation,
  d.observed_generation AS "observedGeneration", d.revision, d.user_id AS "userId",
  d.request_id AS "requestId", d.image, d.replicas, d.ready_replicas AS "readyReplicas",
  d.updated_replicas AS "updatedReplicas", d.available_replicas AS "availableReplicas", d.paused,
  d.health, d.health_reason AS "healthReason", d.health_message AS "healthMessage",
  d.health_facts AS "healthFacts",
  d.health_version::text AS "healthVersion", d.conditions, d.labels, d.drift, d.scaled_at AS "scaledAt",
  d.outside_changes AS "outsideChanges", d.created_at AS "createdAt", d.synced_at AS "syncedAt",
  d.down_since AS "downSince", d.rollout_since AS "rolloutSince", d.last_node AS "lastNode", d.warnings,
  d.health_since AS "healthSince", ${deploymentsUnreadSince} AS "unreadSince",
  ${selectLive(sql`created_by`)} AS "changedBy", ${selectLive(sql`created_at`)} AS "changedAt",
  CASE WHEN newest.status = 'FAILURE' THEN newest.revision::int END AS "failedRevision",
  ${selectApplied('ingress')} AS ingress, ${selectApplied('jobs')} AS jobs, d.cron_job_results AS "cronJobResults"`;

const jsonColumns: readonly (keyof DeploymentRow)[] = [
  'conditions',
  'cronJobResults',
  'drift',
  'healthFacts',
  'ingress',
  'jobs',
  'labels',
  'outsideChanges',
  'warnings',
];

/**
 * SQL: the size of the columns of a DeploymentRow that can be large, for `limitBytes`. Converting
 * the whole row to text would take half as long as reading it. `#> '{}'` decompresses a value.
 */
export const deploymentBytes = raw(
  [
    'octet_length(listed.image)',
    'octet_length(listed."healthMessage")',
    ...jsonColumns.map((name) => `coalesce(pg_column_size(listed."${name}" #> '{}'), 0)`),
  ].join(' + '),
);

/** SQL on a row of deployments: it is Progressing, and the model's `isDownWithoutChange`. */
export const isDownWithoutChange = (row: 'd' | 'w'): Sql =>
  raw(
    `(${row}.health = 'Progressing' AND ${row}.down_since IS NOT NULL
      AND (${row}.down_since <= ${row}.rollout_since + interval '${removalByChangeMs} ms') IS NOT TRUE)`,
  );

/** SQL on deployments as d: the health that users see, as in `getShownHealth`. */
export const shownHealth = sql`
  CASE WHEN ${deploymentsUnreadSince} IS NOT NULL THEN 'Unknown'
       WHEN ${isDownWithoutChange('d')} THEN 'Degraded'
       WHEN d.health = 'Healthy' AND d.drift <> '[]' THEN 'Degraded'
       WHEN d.health = 'Healthy' AND d.replicas = 0 THEN 'Stopped'
       ELSE d.health END`;

export function toDeploymentRecord(selected: DeploymentRow): DeploymentRecord {
  const { ingress, jobs, cronJobResults, lastNode, ...row } = selected;
  const results: readonly CronJobStatus[] = fromJson(cronJobResults ?? []);
  const { healthReason: reason, healthMessage: message } = row;
  const facts = readStoredFacts<HealthFacts>(message, row.healthFacts);
  return {
    ...row,
    generation: Number(row.generation),
    observedGeneration: Number(row.observedGeneration),
    revision: Number(row.revision),
    url: ingressUrl(ingress),
    jobs: (jobs ?? []).map(
      (job) => results.find(({ name }) => name === job.name) ?? toInitialStatus(job),
    ),
    health: oneOf(Health, row.health),
    healthMessage: addLastNode({ reason, message, facts }, lastNode),
    healthFacts: facts,
    conditions: fromJson(row.conditions),
    drift: fromJson(row.drift),
    warnings: fromJson(row.warnings),
    labels: fromJson(row.labels),
    outsideChanges: fromJson(row.outsideChanges),
  };
}
