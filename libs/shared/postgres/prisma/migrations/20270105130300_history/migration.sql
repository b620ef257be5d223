-- The last revision after which the history was pruned.
ALTER TABLE identifiers ADD COLUMN pruned_revision bigint NOT NULL DEFAULT 0;
-- When a process last began to delete old rows.
ALTER TABLE activity_horizon ADD COLUMN pruned_at timestamptz NOT NULL DEFAULT '-infinity';

CREATE INDEX idempotency_keys_request_id_idx ON idempotency_keys (request_id);
CREATE INDEX deployment_requests_deleted_idx ON deployment_requests (updated_at) WHERE type = 'DELETE';
