-- The state of a database's archive, and its last restore: see docs/schema.md.
ALTER TABLE databases
  ADD COLUMN backup_store          text,
  ADD COLUMN backup_store_missing  boolean NOT NULL DEFAULT false,
  ADD COLUMN archiving_fails_since timestamptz(3),
  ADD COLUMN last_restored_at      timestamptz(3);

-- The name of an adopted resource is only unique in its namespace.
DROP INDEX databases_resource_name_key;
CREATE UNIQUE INDEX databases_resource_name_key ON databases (resource_name, namespace);
