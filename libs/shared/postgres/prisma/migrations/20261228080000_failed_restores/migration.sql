-- A failed restore, on the database whose backups it has read: see docs/schema.md.
ALTER TABLE databases
  ADD COLUMN restore_failed_at timestamptz(3),
  ADD COLUMN restore_failure   text NOT NULL DEFAULT '';
