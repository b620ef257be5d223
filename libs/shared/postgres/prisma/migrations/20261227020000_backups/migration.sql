-- The state of a database's archive, its last restore, and its adoption: see docs/schema.md.
ALTER TABLE databases
  ADD COLUMN backup_store          text,
  ADD COLUMN backup_store_missing  boolean NOT NULL DEFAULT false,
  ADD COLUMN archiving_fails_since timestamptz(3),
  ADD COLUMN last_restored_at      timestamptz(3),
  ADD COLUMN adopted               jsonb;

ALTER TABLE database_operations
  DROP CONSTRAINT database_operations_type_check,
  ADD CONSTRAINT database_operations_type_check CHECK (type IN
    ('create', 'delete', 'scale', 'resize', 'grow', 'update', 'restart', 'reconfigure',
     'rotate-credentials', 'halt', 'resume', 'recreate', 'backup', 'schedule-backups',
     'adopt', 'unadopt'));

-- The name of an adopted resource is only unique in its namespace.
DROP INDEX databases_resource_name_key;
CREATE UNIQUE INDEX databases_resource_name_key ON databases (resource_name, namespace);
