/**
 * The columns of the `deployments` table, and the SQL that records an observed or absent object.
 */
import { raw, type Sql, sql } from '@windlass/postgres/sql';
import { isDownWithoutChange } from '../requests/deployment-record.ts';

/** The columns that users see. If none of them changes, there is no activity to report. */
const shownColumns = [
  'namespace',
  'request_id',
  'uid',
  'generation',
  'observed_generation',
  'revision',
  'image',
  'replicas',
  'ready_replicas',
  'updated_replicas',
  'available_replicas',
  'paused',
  'health',
  'health_reason',
  'health_message',
  'conditions',
  'labels',
  'outside_changes',
] as const;

/** The columns that an observation sets, in the order of the two INSERTs that write them. */
const readingColumns = [
  'identifier',
  ...shownColumns,
  'running',
  'pod_hash',
  'exit_code',
  'health_facts',
  'resource_version',
  'health_version',
  'created_at',
] as const;

const listColumns = (columns: readonly string[], prefix: string) =>
  raw(columns.map((column) => prefix + column).join(', '));

/** SQL: the columns that an observation sets. */
export const listReadingColumns = (prefix: '' | 'i.' | 'excluded.' = ''): Sql =>
  listColumns(readingColumns, prefix);

/**
 * The remaining columns: the owner and its first revision, whether the row is a tombstone, the last
 * visible change, when to read the deployment again, and the node of a pod.
 */
export const holderColumns = sql`user_id, first_revision, tombstone, shown_txid, recheck_at, last_node`;

/** Kubernetes raises the generation for every change: by a revision, kubectl or an autoscaler. */
const hasChanged = sql`(d.uid, d.generation) <> (excluded.uid, excluded.generation)`;

/**
 * The conflict clause of INSERT INTO deployments AS d (readingColumns, holderColumns).
 *
 * An older observation, or one of a previous owner's deployment, changes nothing. `shown_txid` is
 * set to this transaction if a user-visible column changed. `running_before_edits` keeps the
 * revision's first observation once a later one differs. An unsettled health can change over time,
 * so it is updated even without a newer resource version. `down_since` starts when the last ready pod
 * is lost, when it is scaled up from 0, or if an adopted deployment has none after a complete rollout.
 * `rollout_since` starts with the first change after the deployment was healthy.
 */
export const writeNewer = sql`
  ON CONFLICT (identifier) DO UPDATE
     SET (${listReadingColumns()}) = (${listReadingColumns('excluded.')}),
         user_id = excluded.user_id, first_revision = excluded.first_revision,
         tombstone = excluded.tombstone, synced_at = now(),
         running_before_edits = CASE
           WHEN d.revision <> excluded.revision THEN NULL
           WHEN d.running <> excluded.running THEN coalesce(d.running_before_edits, d.running)
           ELSE d.running_before_edits END,
         rechecks = CASE WHEN d.resource_version = excluded.resource_version THEN d.rechecks ELSE 0 END,
         recheck_at = excluded.recheck_at,
         cron_job_results = CASE WHEN d.request_id = excluded.request_id THEN d.cron_job_results END,
         warnings = CASE WHEN d.request_id = excluded.request_id THEN d.warnings ELSE '[]' END,
         drift = CASE WHEN d.request_id = excluded.request_id THEN d.drift ELSE '[]' END,
         scaled_at = CASE WHEN d.replicas = excluded.replicas THEN d.scaled_at ELSE now() END,
         last_node = coalesce(excluded.last_node, CASE WHEN d.request_id = excluded.request_id THEN d.last_node END),
         down_since = CASE
           WHEN excluded.ready_replicas > 0 OR excluded.replicas = 0 OR d.request_id <> excluded.request_id THEN NULL
           WHEN d.ready_replicas > 0 OR d.replicas = 0 OR d.conditions @> '[{"reason": "NewReplicaSetAvailable"}]'
           THEN coalesce(d.down_since, now()) ELSE d.down_since END,
         rollout_since = CASE
           WHEN d.health = 'Healthy' THEN CASE WHEN ${hasChanged} THEN now() END
           WHEN ${hasChanged} THEN coalesce(d.rollout_since, now()) ELSE d.rollout_since END,
         shown_txid = CASE
           WHEN d.tombstone AND excluded.tombstone THEN d.shown_txid
           WHEN d.tombstone <> excluded.tombstone
             OR (${listColumns(shownColumns, 'd.')})
                IS DISTINCT FROM
                (${listColumns(shownColumns, 'excluded.')})
           THEN pg_current_xact_id() ELSE d.shown_txid END
   WHERE ((d.resource_version, d.health_version)
            < (excluded.resource_version, excluded.health_version)
          OR ((d.resource_version, d.health_version)
                = (excluded.resource_version, excluded.health_version)
              AND d.recheck_at IS NOT NULL
              AND (excluded.recheck_at IS NULL
                   OR (d.health, d.health_reason) <> (excluded.health, excluded.health_reason))))
     AND d.first_revision <= excluded.first_revision`;

const hasOnlyDrifted = sql`w.health = 'Healthy' AND w.drift <> '[]'`;

/** SQL: the data of the event `deployment.changed`, for the row `w`. */
export const changedData = sql`jsonb_build_object(
  'health', CASE WHEN ${hasOnlyDrifted} OR ${isDownWithoutChange('w')} THEN 'Degraded' ELSE w.health END,
  'reason', CASE WHEN ${hasOnlyDrifted} THEN w.drift -> 0 ->> 'reason' ELSE w.health_reason END,
  'revision', w.revision, 'replicas', w.replicas, 'readyReplicas', w.ready_replicas)`;
