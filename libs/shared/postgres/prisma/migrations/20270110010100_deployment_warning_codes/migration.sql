-- Only the change that causes `target-port-unknown` can find it. The next check finds all others again.
UPDATE deployments
   SET warnings = (
         SELECT jsonb_agg(CASE
                  WHEN warning ? 'code' THEN warning
                  WHEN port IS NULL THEN warning || '{"code": "unknown"}'
                  ELSE warning || jsonb_build_object(
                    'code', 'target-port-unknown', 'parameters', jsonb_build_object('port', port)) END
                ORDER BY position)
           FROM jsonb_array_elements(warnings) WITH ORDINALITY AS stored (warning, position),
                substring(warning ->> 'message' FROM '^The Service sends requests to port ([^,]+),') AS port)
 WHERE warnings @? '$[*] ? (!exists(@.code))';
