-- Why an operation has ended. Null while it is open, and if an earlier version has ended it.
ALTER TABLE database_operations
  ADD COLUMN code text,
  ADD COLUMN parameters jsonb NOT NULL DEFAULT '{}';

-- Reads the old sentences, once, where a decision depended on them. Each final status is also a code.
UPDATE database_operations
   SET code = CASE
         WHEN reason LIKE 'It was not started, because it depends on the %' THEN 'dependency-failed'
         WHEN reason LIKE 'Kubernetes rejected the attempt to stop it%' THEN 'stop-rejected'
         WHEN reason ~ '^Backups (need the ObjectStore|require|are not configured)'
           OR reason = 'The cluster doesn''t serve ScheduledBackups.' THEN 'backups-unavailable'
         ELSE status
       END,
       parameters = jsonb_strip_nulls(jsonb_build_object('dependency',
         substring(reason FROM '^It was not started, because it depends on the (\S+) operation')))
 WHERE ended_at IS NOT NULL;
