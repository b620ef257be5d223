/**
 * The SQL that remembers which specs have worked, for rollbacks and the history.
 *
 * A container can be healthy for a while before its first crash. So a row has a state:
 *
 * | state | its pods | has worked |
 * |---|---|---|
 * | `new` | were ready, but not for long yet | yes |
 * | `crashed` | have crashed before they were proven | no |
 * | `proven` | were ready for long. Final: later crashes have other causes | yes |
 *
 * Rows with the same pods share their state.
 */
import { type Alias, raw, type Sql, sql } from '@windlass/postgres/sql';

/** Maximum working specs kept per request. A rollback can restore any of them. */
const workingSpecsMax = 50;

/** After a run of this length, the kubelet also forgets a container's crashes. */
const provenAfter = sql`interval '10 minutes'`;

/** Specs that differ only in these fields have the same pods, so they are the same version. */
const nonVersionFields = sql`'{replicas,restartedAt,paused}'::text[]`;

/** A healthy deployment isn't rechecked, so `state` only reflects this after its next change. */
const hasRunLong = sql`coalesce(s.ready_since <= now() - ${provenAfter}, false)`;

/** SQL: whether the row `s` of `working_specs` doesn't count as having worked. */
export const hasCrashed = sql`(s.state = 'crashed' AND NOT ${hasRunLong})`;

/**
 * SQL: the image of the revision `r`, unless another writer has changed it. A webhook that pins a
 * digest or picks a mirror does so within our own write.
 */
const selectImage = (row: Sql) => sql`CASE
  WHEN ${row}.running_before_edits ->> 'image' NOT IN (${row}.image, split_part(${row}.image, '@', 1))
    OR jsonb_path_exists(${row}.outside_changes, '$[*].fields[*] ? (@ like_regex "[]][.]image$")')
  THEN ${row}.image ELSE r.spec ->> 'image' END`;

/**
 * SQL: the spec of the revision `r`, with the image, labels and annotations of the deployment's row. Other changes with
 * kubectl stay out of specs, or the next PUT would remove them. The replica set has them.
 */
export const selectVersionSpec = (
  row: Alias,
): Sql => sql`jsonb_strip_nulls(r.spec || jsonb_build_object(
  'image', ${selectImage(raw(row))}, 'labels', ${raw(row)}.running -> 'labels',
  'annotations', ${raw(row)}.running -> 'annotations'))`;

const selectMarkers = (pod: Sql) => sql`(${pod} -> 'annotations',
  jsonb_path_query_array(${pod}, '$.**.env[*] ? (@.name starts with "STAKATER_")'))`;

/** Others have only restarted the pods. If these differ in more, a webhook has done that. */
const isRestart = sql`(
  ${selectMarkers(sql`w.running`)} IS DISTINCT FROM ${selectMarkers(sql`w.running_before_edits`)}
  AND NOT jsonb_path_exists(w.outside_changes,
    '$[*].fields[*] ? (@ starts with "spec.template.spec" && !(@ like_regex "=STAKATER_"))'))`;

/** The hash doesn't cover the metadata of the pods. */
const hasSamePods = sql`(
  (s.pod_hash, s.spec -> 'labels', s.spec -> 'annotations')
  IS NOT DISTINCT FROM (w.pod_hash, w.spec -> 'labels', w.spec -> 'annotations'))`;

/** The row's version now works with another number of replicas, which a rollback may restore. */
const wasScaled = sql`(w.works AND s.spec -> 'replicas' <> w.spec -> 'replicas' AND ${hasSamePods}
  AND s.spec - ${nonVersionFields} = w.spec - ${nonVersionFields})`;

/**
 * Parts of a WITH clause. They read `input`, and the new rows of `deployments` in `written`.
 *
 * 1. `seen` has the spec that each deployment runs, and whether it works now. Its column
 *    `confirmed` has the revision if this observation is the first in which the revision works.
 * 2. `judged` adds the state of these pods, from the rows of `working_specs` with the same pods.
 * 3. `confirmed` marks that revision as healthy.
 * 4. `followed` updates the rows that aren't proven yet. Those with the same pods get the state of
 *    step 2. The others no longer run, so their `ready_since` is cleared. They become proven if
 *    they have run long enough. The version that works also gets its present number of replicas.
 * 5. `kept` adds a row if the spec works, and is another version than the newest row.
 * 6. `forgotten` then deletes the rows beyond `workingSpecsMax`.
 * 7. `withdrawn` marks the revisions of a deleted row as not healthy, if that row had crashed.
 *
 * Steps 3 to 5 read `judged`, and run in any order. They share one snapshot, so `followed` doesn't
 * see the row that `kept` adds. Two statements for one deployment take turns, because `written`
 * locks its row. But the second one keeps the snapshot from before it waited, and may choose the
 * same number as the first. Its row then replaces that of the first (ON CONFLICT).
 */
export const recordWorkingSpecs = sql`
seen AS MATERIALIZED (
  SELECT w.identifier, r.request_id, ${selectVersionSpec('w')} AS spec, w.pod_hash,
         w.ready_replicas, i.crashed, h.works, w.edited AND NOT ${isRestart} AS edited,
         r.spec -> 'annotations' AS annotations,
         CASE WHEN h.works AND r.spec ->> 'image' = ${selectImage(sql`w`)}
               AND NOT w.edited AND NOT r.healthy
              THEN ARRAY[w.revision] ELSE '{}' END AS confirmed
    FROM written w
    JOIN input i ON i.identifier = w.identifier AND i.namespace = w.namespace
    JOIN revisions r ON r.identifier = w.identifier AND r.revision = w.revision,
         LATERAL (SELECT w.health = 'Healthy' AND w.ready_replicas > 0 AS works) h
), judged AS MATERIALIZED (
  SELECT w.*,
         (SELECT CASE WHEN bool_or(s.state = 'proven' OR ${hasRunLong}) THEN 'proven'
                      WHEN w.crashed OR bool_or(s.state = 'crashed') THEN 'crashed'
                      ELSE 'new' END
            FROM working_specs s
           WHERE s.request_id = w.request_id AND ${hasSamePods}) AS state
    FROM seen w
), confirmed AS (
  UPDATE revisions r SET healthy = true
    FROM judged w
   WHERE r.identifier = w.identifier AND r.revision = w.confirmed[1]
), followed AS (
  UPDATE working_specs s
     SET state = CASE WHEN ${hasSamePods} THEN w.state
                      WHEN ${hasRunLong} THEN 'proven'
                      ELSE s.state END,
         spec = CASE WHEN ${wasScaled} THEN jsonb_set(s.spec, '{replicas}', w.spec -> 'replicas')
                     ELSE s.spec END,
         ready_since = CASE WHEN NOT ${hasSamePods} OR w.crashed OR w.ready_replicas = 0 THEN NULL
                            WHEN w.works THEN coalesce(s.ready_since, now())
                            ELSE s.ready_since END,
         revisions = CASE WHEN ${hasSamePods} THEN s.revisions || w.confirmed ELSE s.revisions END
    FROM judged w
   WHERE s.request_id = w.request_id AND (s.state <> 'proven' OR ${wasScaled})
     AND (${hasSamePods} OR s.ready_since IS NOT NULL)
), kept AS (
  INSERT INTO working_specs AS s
         (request_id, number, spec, pod_hash, state, ready_since, revisions, annotations, edited)
  SELECT w.request_id, coalesce(l.number, 0) + 1, w.spec, w.pod_hash, w.state, now(), w.confirmed,
         w.annotations, w.edited
    FROM judged w
    LEFT JOIN LATERAL (
      SELECT s.number, s.spec, s.pod_hash FROM working_specs s
       WHERE s.request_id = w.request_id
       ORDER BY s.number DESC
       LIMIT 1
    ) l ON true
   WHERE w.works
     AND (w.spec - ${nonVersionFields}, w.pod_hash)
         IS DISTINCT FROM (l.spec - ${nonVersionFields}, l.pod_hash)
      ON CONFLICT (request_id, number)
      DO UPDATE SET spec = excluded.spec, pod_hash = excluded.pod_hash, state = excluded.state,
                    ready_since = excluded.ready_since, revisions = excluded.revisions,
                    annotations = excluded.annotations, edited = excluded.edited
  RETURNING s.request_id, s.number
), forgotten AS (
  DELETE FROM working_specs s USING kept k
   WHERE s.request_id = k.request_id AND s.number <= k.number - ${workingSpecsMax}
  RETURNING s.request_id, s.state, s.revisions
), withdrawn AS (
  -- Without its row, the history would show a crashed revision as healthy again.
  UPDATE revisions r SET healthy = false
    FROM forgotten f JOIN judged w ON w.request_id = f.request_id
   WHERE f.state = 'crashed' AND r.identifier = w.identifier AND r.revision = ANY (f.revisions)
)`;
