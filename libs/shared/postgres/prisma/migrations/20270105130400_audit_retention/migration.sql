-- Only the owner can replace this function, whereas the apps could write to a table of settings.
-- It counts hours, because the length of a day depends on the session's time zone.
CREATE FUNCTION audit_retention() RETURNS interval LANGUAGE sql STABLE RETURN interval '8760 hours';

CREATE OR REPLACE TRIGGER audit_log_append_only
  BEFORE UPDATE OR TRUNCATE ON audit_log
  FOR EACH STATEMENT EXECUTE FUNCTION reject_change();
-- The condition is bound to the function now, so a search_path can't substitute another one.
CREATE TRIGGER audit_log_retention BEFORE DELETE ON audit_log
  FOR EACH ROW WHEN (OLD.at >= now() - audit_retention()) EXECUTE FUNCTION reject_change();
