-- The existing resources that a rejection was about: [{"name": "orders", "namespace": "shop"}].
ALTER TABLE audit_log ADD COLUMN resources jsonb;
CREATE INDEX audit_log_resources_idx ON audit_log USING gin (resources jsonb_path_ops)
  WHERE resources IS NOT NULL;
-- `web` and `web.shop` have one trail.
CREATE INDEX audit_log_short_name_idx ON audit_log (split_part(target, '.', 1), id);
-- Unlike the other indexes on names, it also has the databases whose data is deleted.
CREATE INDEX databases_name_id_idx ON databases (name, id);
