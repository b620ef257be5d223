-- For actions that no revision or operation explains, such as the force-release of a lock.
ALTER TABLE audit_log ADD COLUMN detail text;
