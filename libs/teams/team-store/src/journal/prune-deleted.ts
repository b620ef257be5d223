/**
 * Deletes the history of deleted deployments and databases. Each identifier stays, so that its
 * revision numbers keep growing. Read next: "Retention" in docs/schema.md.
 */
import type { Postgres } from '@windlass/postgres';
import { type Sql, sql, toInterval } from '@windlass/postgres/sql';
import { batchRows, deleteInBatches } from './prune.ts';

/** Resources per statement. A deployment has about 100 revisions at most. */
const batchResources = 20;

/** Prunes what was deleted more than `ageMs` ago. Returns the number of the main rows. */
export async function pruneDeleted(postgres: Postgres, ageMs: number): Promise<number> {
  const cutoff = sql`now() - ${toInterval(ageMs)}`;
  let total = await deleteInBatches(postgres, deleteResources(cutoff), batchResources);
  for (const statement of [trimRevisions, trimOperations, deleteTombstones]) {
    total += await deleteInBatches(postgres, statement(cutoff));
  }
  return total;
}

/** SQL: the steps that delete all that belongs to the steps `old_requests` and `old_databases`. */
export const deleteDependents = sql`
old_letters AS (
  DELETE FROM dead_letters WHERE (request_id, identifier) IN (TABLE old_requests)
), old_revisions AS (
  DELETE FROM revisions WHERE (request_id, identifier) IN (TABLE old_requests)
), old_specs AS (
  DELETE FROM working_specs WHERE request_id IN (SELECT id FROM old_requests)
), old_addresses AS (
  DELETE FROM ingress_addresses WHERE request_id IN (SELECT id FROM old_requests)
), old_operations AS (
  DELETE FROM database_operations WHERE database_id IN (TABLE old_databases) RETURNING id
), old_keys AS (
  DELETE FROM idempotency_keys WHERE request_id = ANY(ARRAY(
    SELECT id FROM old_requests UNION TABLE old_databases UNION TABLE old_operations))
)`;

const isRequestExpired = (cutoff: Sql) =>
  sql`q.type = 'DELETE' AND q.status = 'SUCCESS' AND q.updated_at < ${cutoff}`;

const isDatabaseExpired = (cutoff: Sql) => sql`d.status = 'gone' AND d.updated_at < ${cutoff}
  AND NOT EXISTS (SELECT FROM database_operations WHERE database_id = d.id AND NOT settled)`;

/** The deletion of `q` has left volume claims, and no other deployment has taken them with its name. */
const keepsData = sql`(
  q.id = (SELECT request_id FROM identifiers WHERE identifier = q.identifier)
  AND (SELECT bool_or(spec @? '$.volumeClaims[*]')
              AND NOT bool_or(status = 'SUCCESS' AND (operation = 'UNADOPT' OR patch ? 'deletesVolumeClaims') IS TRUE)
         FROM revisions WHERE identifier = q.identifier AND request_id = q.id))`;

const isAboutBackups = sql`(o.type = 'backup' OR o.change ->> 'backupSchedule' IS NOT NULL)`;

/** Backups outlive the database `d`. Any sign of one counts, because nothing checks them any more. */
const hadBackups = sql`(d.test_of IS NULL AND (
  num_nonnulls(d.last_backup_at, d.backup_store, d.archive_mark, d.spec ->> 'backupSchedule') > 0
  OR EXISTS (SELECT FROM database_operations o WHERE o.database_id = d.id AND ${isAboutBackups})))`;

const deleteResources = (cutoff: Sql) => sql`
WITH old_requests AS (
  DELETE FROM deployment_requests WHERE id = ANY(ARRAY(
    SELECT id FROM deployment_requests q WHERE ${isRequestExpired(cutoff)} AND ${keepsData} IS NOT TRUE
     LIMIT ${batchResources} FOR UPDATE SKIP LOCKED))
  RETURNING id, identifier
), old_databases AS (
  DELETE FROM databases WHERE id = ANY(ARRAY(
    SELECT id FROM databases d WHERE ${isDatabaseExpired(cutoff)} AND NOT ${hadBackups}
     LIMIT ${batchResources} FOR UPDATE SKIP LOCKED))
  RETURNING id
), ${deleteDependents}
SELECT count(*)::int AS deleted FROM (SELECT id FROM old_requests UNION TABLE old_databases) old`;

/** A deployment that has kept data keeps its deletion, its last spec, and the last one with claims. */
const trimRevisions = (cutoff: Sql) => sql`
WITH kept AS MATERIALIZED (
  SELECT id, identifier, (
           SELECT array_remove(ARRAY[q.revision,
                    max(revision) FILTER (WHERE status <> 'FAILURE' AND operation <> 'DELETE'),
                    max(revision) FILTER (WHERE spec @? '$.volumeClaims[*]')], NULL)
             FROM revisions WHERE identifier = q.identifier AND request_id = q.id) AS needed
    FROM deployment_requests q WHERE ${isRequestExpired(cutoff)} AND ${keepsData}
), old_revisions AS (
  DELETE FROM revisions WHERE (identifier, revision) IN (
    SELECT r.identifier, r.revision FROM kept k JOIN revisions r USING (identifier)
     WHERE r.request_id = k.id AND r.revision <> ALL(k.needed) LIMIT ${batchRows})
  RETURNING identifier, revision
), old_letters AS (
  DELETE FROM dead_letters WHERE (identifier, revision) IN (TABLE old_revisions)
), old_specs AS (
  DELETE FROM working_specs WHERE request_id IN (SELECT id FROM kept)
)
SELECT count(*)::int AS deleted FROM old_revisions`;

/** A database that had backups keeps the signs of them, and the updates that give each its version. */
const trimOperations = (cutoff: Sql) => sql`
WITH old_operations AS (
  DELETE FROM database_operations WHERE id = ANY(ARRAY(
    SELECT o.id FROM databases d JOIN database_operations o ON o.database_id = d.id
     WHERE ${isDatabaseExpired(cutoff)} AND o.type <> 'update' AND NOT ${isAboutBackups}
     LIMIT ${batchRows}))
  RETURNING id
), old_keys AS (
  DELETE FROM idempotency_keys WHERE request_id = ANY(ARRAY(TABLE old_operations))
)
SELECT count(*)::int AS deleted FROM old_operations`;

/** A tombstone still has the variables that the pods had last. */
const deleteTombstones = (cutoff: Sql) => sql`
WITH old AS (
  DELETE FROM deployments WHERE identifier = ANY(ARRAY(
    SELECT identifier FROM deployments WHERE tombstone AND synced_at < ${cutoff}
     LIMIT ${batchRows} FOR UPDATE SKIP LOCKED))
  RETURNING identifier
)
SELECT count(*)::int AS deleted FROM old`;
