-- Workers from before `operation_codes` could still end operations after that migration.
-- A failure without a code may have been that of a backup, so it must not count as `failed`.
UPDATE database_operations
   SET code = CASE WHEN status = 'failed' THEN 'unknown' ELSE status END
 WHERE ended_at IS NOT NULL AND code IS NULL;

UPDATE database_operations
   SET last_step = last_step || '{"code": "unknown"}'
 WHERE last_step @> '{"kind": "end", "status": "failed"}' AND NOT last_step ? 'code';
