UPDATE revisions
   SET warnings = (
         SELECT jsonb_agg('{"code": "unknown"}' || warning ORDER BY position)
           FROM jsonb_array_elements(warnings) WITH ORDINALITY AS stored (warning, position))
 WHERE warnings @? '$[*] ? (!exists(@.code))';
