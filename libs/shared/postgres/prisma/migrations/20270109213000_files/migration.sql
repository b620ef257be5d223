CREATE TABLE files (
  id              uuid           PRIMARY KEY,
  user_id         text           NOT NULL,
  idempotency_key text           NOT NULL,
  payload_hash    text           NOT NULL,
  documents       jsonb          NOT NULL,
  leftovers       jsonb          NOT NULL,
  checked         boolean        NOT NULL,
  created_at      timestamptz(3) NOT NULL DEFAULT now(),
  deadline        timestamptz(3) NOT NULL,
  succeeded_at    timestamptz(3),
  check_at        timestamptz(3)
);
CREATE UNIQUE INDEX files_user_id_idempotency_key_key ON files (user_id, idempotency_key);
CREATE INDEX files_created_at_idx ON files (created_at);
CREATE INDEX files_check_idx ON files (check_at) WHERE check_at IS NOT NULL;

CREATE TABLE file_members (
  identifier     text           PRIMARY KEY,
  namespace      text           NOT NULL,
  request_id     uuid           NOT NULL,
  file_id        uuid           NOT NULL REFERENCES files (id),
  source         text,
  revision       bigint         NOT NULL,
  first_revision bigint,
  cancelled_at   timestamptz(3)
);
CREATE INDEX file_members_namespace_idx ON file_members (namespace);
CREATE INDEX file_members_file_id_idx ON file_members (file_id);
CREATE INDEX file_members_cancelled_idx ON file_members (identifier) WHERE cancelled_at IS NOT NULL;
