-- The typed facts beside a message: {"message": …, "facts": {…}}. They only count while the row has
-- that message, because an older worker replaces the message alone.
ALTER TABLE deployments ADD COLUMN health_facts jsonb;
ALTER TABLE revisions ADD COLUMN error_facts jsonb;

CREATE OR REPLACE VIEW request_records AS
SELECT q.id, q.idempotency_key, q.user_id, q.identifier, q.namespace, q.type, r.operation, q.status,
       q.revision, r.spec, r.error_code, r.error_message, q.dead_lettered, r.attempts, q.version,
       q.created_at, q.updated_at, r.ended_at AS completed_at, r.error_facts
  FROM deployment_requests q
  JOIN revisions r ON r.identifier = q.identifier AND r.revision = q.revision;

-- The rest reads the sentences of earlier versions, for the last time. It only changes current
-- state, and not the history, because the tables stay locked until it has finished.

WITH parsed AS (
  SELECT identifier, jsonb_strip_nulls(jsonb_build_object(
           'quota', substring(health_message FROM '(exceeded|failed) quota'),
           -- The message of a crash can quote the program.
           'missingSecret', CASE
             WHEN health_reason NOT IN ('CreateContainerConfigError', 'FailedMount') THEN NULL
             WHEN absent IS NOT NULL THEN jsonb_build_object('name', absent[1])
             WHEN lacking IS NOT NULL THEN jsonb_build_object('name', lacking[2], 'key', lacking[1]) END,
           'isProbeRedirected',
             nullif(health_message LIKE '%the application redirects the probe to HTTPS%', false),
           'isVolumeNodeKnown',
             nullif(health_reason = 'VolumeUnreachable' AND health_message LIKE '% on node %', false)
         )) AS facts
    FROM deployments,
         regexp_match(health_message, 'secret "([\w.-]+)" not found') AS absent,
         regexp_match(health_message, 'find key ([\w.-]+) in Secret [\w-]+/([\w.-]+)') AS lacking
   WHERE NOT tombstone AND health <> 'Healthy'
)
UPDATE deployments d
   SET health_facts = jsonb_build_object('message', d.health_message, 'facts', p.facts)
  FROM parsed p
 WHERE p.identifier = d.identifier AND p.facts <> '{}';

UPDATE revisions r
   SET error_facts = jsonb_build_object('message', r.error_message, 'facts', jsonb_build_object(
         'parameters', jsonb_build_object('quota', substring(r.error_message FROM '(exceeded|failed) quota'))))
  FROM deployment_requests q
 WHERE q.status = 'FAILURE' AND r.identifier = q.identifier AND r.revision = q.revision
   AND r.error_code = 'refused-by-kubernetes' AND r.error_message ~ '(exceeded|failed) quota';

-- Only the change that causes this warning can find it. The next check finds all others again.
UPDATE deployments
   SET warnings = (
         SELECT jsonb_agg(CASE WHEN port IS NULL THEN warning ELSE warning || jsonb_build_object(
                  'code', 'target-port-unknown', 'parameters', jsonb_build_object('port', port)) END
                ORDER BY position)
           FROM jsonb_array_elements(warnings) WITH ORDINALITY AS stored (warning, position),
                substring(warning ->> 'message' FROM '^The Service sends requests to port ([^,]+),') AS port)
 WHERE warnings::text LIKE '%The Service sends requests to port %';
