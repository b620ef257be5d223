-- Read next: src/handovers.ts.
ALTER TABLE deployment_requests ADD COLUMN hidden_from text;
ALTER TABLE databases ADD COLUMN hidden_from text;
ALTER TABLE team_namespaces ADD COLUMN holder jsonb, ADD COLUMN team_since timestamptz(3);

UPDATE team_namespaces SET holder = jsonb_build_object('team', team, 'members', members)
 WHERE team IS NOT NULL;

CREATE OR REPLACE VIEW request_records AS
SELECT q.id, q.idempotency_key, q.user_id, q.identifier, q.namespace, q.type, r.operation, q.status,
       q.revision, r.spec, r.error_code, r.error_message, q.dead_lettered, r.attempts, q.version,
       q.created_at, q.updated_at, r.ended_at AS completed_at, r.error_facts, q.hidden_from
  FROM deployment_requests q
  JOIN revisions r ON r.identifier = q.identifier AND r.revision = q.revision;

-- A resource that runs again belongs to the team of its namespace, with its history.
CREATE FUNCTION reveal_request() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE deployment_requests SET hidden_from = NULL
   WHERE id = (SELECT request_id FROM identifiers WHERE identifier = NEW.identifier)
     AND id::text = NEW.request_id AND hidden_from IS NOT NULL AND type <> 'DELETE';
  RETURN NULL;
END $$;
CREATE TRIGGER deployments_first_object AFTER INSERT ON deployments
  FOR EACH ROW WHEN (NEW.uid <> '') EXECUTE FUNCTION reveal_request();
CREATE TRIGGER deployments_new_object AFTER UPDATE ON deployments
  FOR EACH ROW WHEN (NEW.uid NOT IN ('', OLD.uid)) EXECUTE FUNCTION reveal_request();

CREATE FUNCTION reveal_database() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.hidden_from := NULL;
  RETURN NEW;
END $$;
CREATE TRIGGER databases_new_object BEFORE UPDATE ON databases
  FOR EACH ROW WHEN (OLD.hidden_from IS NOT NULL AND NEW.status = 'present'
                     AND NEW.resource_version NOT IN (0, OLD.resource_version))
  EXECUTE FUNCTION reveal_database();
