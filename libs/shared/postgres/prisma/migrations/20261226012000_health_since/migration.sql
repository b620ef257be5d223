-- Since when a health has lasted, and whether backups are made: see docs/schema.md.
-- Triggers set the times, so they are also right while older apps write these rows.

ALTER TABLE databases
  ADD COLUMN health_since          timestamptz(3) NOT NULL DEFAULT now(),
  ADD COLUMN last_backup_at        timestamptz(3),
  ADD COLUMN backups_read_at       timestamptz(3),
  ADD COLUMN backup_schedule_since timestamptz(3);
ALTER TABLE deployments ADD COLUMN health_since timestamptz(3) NOT NULL DEFAULT now();

-- Old rows have had their health and schedule at least since their last change.
UPDATE databases
   SET health_since = updated_at,
       backup_schedule_since = CASE WHEN spec ->> 'backupSchedule' IS NOT NULL THEN updated_at END;
UPDATE deployments SET health_since = synced_at WHERE NOT tombstone;

CREATE FUNCTION set_health_since() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.health_since := now();
  RETURN NEW;
END $$;
CREATE TRIGGER databases_health_since BEFORE UPDATE ON databases
  FOR EACH ROW WHEN (OLD.health <> NEW.health) EXECUTE FUNCTION set_health_since();
-- A tombstone keeps its last health, which says nothing about the next deployment with this name.
CREATE TRIGGER deployments_health_since BEFORE UPDATE ON deployments
  FOR EACH ROW WHEN (OLD.health <> NEW.health OR OLD.tombstone <> NEW.tombstone)
  EXECUTE FUNCTION set_health_since();

CREATE FUNCTION set_backup_schedule_since() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.backup_schedule_since := CASE WHEN NEW.spec ->> 'backupSchedule' IS NOT NULL THEN now() END;
  RETURN NEW;
END $$;
CREATE TRIGGER databases_first_backup_schedule BEFORE INSERT ON databases
  FOR EACH ROW EXECUTE FUNCTION set_backup_schedule_since();
-- No backup is due before a database is provisioned, or while it is halted. So the schedule takes
-- effect again afterwards.
CREATE TRIGGER databases_backup_schedule BEFORE UPDATE ON databases
  FOR EACH ROW WHEN (
    OLD.spec ->> 'backupSchedule' IS DISTINCT FROM NEW.spec ->> 'backupSchedule'
    OR (OLD.health IN ('provisioning', 'halted') AND OLD.health <> NEW.health))
  EXECUTE FUNCTION set_backup_schedule_since();

-- The filters of the audit trail.
CREATE INDEX audit_log_target_id_idx ON audit_log (target, id);
CREATE INDEX audit_log_at_id_idx ON audit_log (at, id);
