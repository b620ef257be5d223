-- The tables of Windlass. docs/schema.md says what they are for, and which query each index serves.
-- Until the first release, change this file instead of adding a migration.

-- Counts what a user or a team's namespace has, so that checking a quota costs the same however much that is.
CREATE TABLE users (
  id          text           PRIMARY KEY,
  created_at  timestamptz(3) NOT NULL DEFAULT now(),
  deployments integer        NOT NULL DEFAULT 0,
  replicas    bigint         NOT NULL DEFAULT 0
) WITH (fillfactor = 50);

CREATE TABLE identifiers (
  identifier     text           PRIMARY KEY,
  namespace      text           NOT NULL,
  user_id        text           NOT NULL,
  request_id     uuid           NOT NULL,
  first_revision bigint         NOT NULL,
  last_revision  bigint         NOT NULL,
  replicas       integer        NOT NULL CHECK (replicas >= 0),
  released_at    timestamptz(3),
  counted        boolean        NOT NULL DEFAULT true,
  quota_holder   text           NOT NULL,
  adopted        jsonb,
  CONSTRAINT identifiers_revisions_check
    CHECK (first_revision >= 1 AND last_revision >= first_revision)
) WITH (fillfactor = 80);
CREATE UNIQUE INDEX identifiers_adopted_key ON identifiers (namespace, (adopted ->> 'name'))
  WHERE adopted IS NOT NULL;
-- `web` and `web.shop` have the same objects in the namespace `shop`, so only one can exist. It isn't
-- partial: in a small table, the planner could prefer such an index to the key, and scan all of it.
CREATE UNIQUE INDEX identifiers_short_name_key ON identifiers (
  (CASE WHEN released_at IS NULL THEN split_part(identifier, '.', 1) || '.' || namespace END));

CREATE TABLE deployment_requests (
  id              uuid           PRIMARY KEY,
  idempotency_key text           NOT NULL,
  user_id         text           NOT NULL,
  identifier      text           NOT NULL,
  namespace       text           NOT NULL,
  type            text           NOT NULL CHECK (type IN ('CREATE', 'UPDATE', 'DELETE')),
  status          text           NOT NULL CHECK (status IN ('CREATED', 'SUCCESS', 'FAILURE')),
  revision        bigint         NOT NULL,
  dead_lettered   boolean        NOT NULL DEFAULT false,
  version         integer        NOT NULL DEFAULT 1 CHECK (version >= 1),
  created_at      timestamptz(3) NOT NULL DEFAULT now(),
  updated_at      timestamptz(3) NOT NULL DEFAULT now(),
  CONSTRAINT deployment_requests_dead_lettered_check
    CHECK (NOT dead_lettered OR status = 'FAILURE')
) WITH (fillfactor = 80);
CREATE UNIQUE INDEX deployment_requests_user_id_idempotency_key_key
  ON deployment_requests (user_id, idempotency_key);
CREATE INDEX deployment_requests_user_id_id_idx ON deployment_requests (user_id, id);
CREATE INDEX deployment_requests_failed_idx ON deployment_requests (id) WHERE status = 'FAILURE';
CREATE INDEX deployment_requests_namespace_id_idx ON deployment_requests (namespace, id);
CREATE INDEX deployment_requests_short_name_idx
  ON deployment_requests (split_part(identifier, '.', 1), id);

CREATE TABLE revisions (
  identifier    text           NOT NULL,
  revision      bigint         NOT NULL CHECK (revision >= 1),
  request_id    uuid           NOT NULL,
  operation     text           NOT NULL CHECK (operation IN
    ('CREATE', 'UPDATE', 'SCALE', 'RESTART', 'PAUSE', 'RESUME', 'ROLLBACK', 'REPLAY', 'DELETE',
     'ADOPT', 'UNADOPT')),
  status        text           NOT NULL DEFAULT 'OPEN'
    CHECK (status IN ('OPEN', 'SUCCESS', 'FAILURE')),
  spec          jsonb          NOT NULL,
  attempts      integer        NOT NULL DEFAULT 0,
  leases        integer        NOT NULL DEFAULT 0,
  leased_by     text,
  leased_until  timestamptz,
  not_before    timestamptz,
  error_code    text,
  error_message text,
  traceparent   text,
  created_by    text           NOT NULL,
  created_at    timestamptz(3) NOT NULL DEFAULT now(),
  ended_at      timestamptz(3),
  patch         jsonb,
  healthy       boolean        NOT NULL DEFAULT false,
  degraded      jsonb,
  release       jsonb,
  accepted_risk text,
  warnings      jsonb          NOT NULL DEFAULT '[]',
  PRIMARY KEY (identifier, revision),
  CONSTRAINT revisions_ended_check CHECK ((status = 'OPEN') = (ended_at IS NULL)),
  CONSTRAINT revisions_attempts_check CHECK (attempts >= 0 AND leases >= attempts),
  CONSTRAINT revisions_lease_check CHECK ((leased_by IS NULL) = (leased_until IS NULL)),
  CONSTRAINT revisions_error_check CHECK ((error_code IS NULL) = (error_message IS NULL))
) WITH (fillfactor = 80);
CREATE INDEX revisions_open_idx ON revisions (identifier, revision) WHERE status = 'OPEN';
CREATE INDEX revisions_created_at_idx ON revisions (created_at);
CREATE INDEX revisions_timer_idx ON revisions (greatest(leased_until, not_before))
  WHERE greatest(leased_until, not_before) IS NOT NULL;
CREATE INDEX revisions_hosts_idx ON revisions
  USING gin ((coalesce(spec #> '{ingress,aliases}', '[]') || (spec #> '{ingress,host}')))
  WITH (fastupdate = off) WHERE spec ? 'ingress';

CREATE TABLE idempotency_keys (
  user_id      text           NOT NULL,
  key          text           NOT NULL,
  request_id   uuid           NOT NULL,
  revision     bigint         NOT NULL,
  operation    text           NOT NULL,
  payload_hash text           NOT NULL,
  created_at   timestamptz(3) NOT NULL DEFAULT now(),
  kind         text           NOT NULL DEFAULT 'deployment'
    CHECK (kind IN ('deployment', 'database')),
  PRIMARY KEY (user_id, key, kind)
);

CREATE TABLE deployments (
  identifier           text           PRIMARY KEY REFERENCES identifiers (identifier),
  namespace            text           NOT NULL,
  user_id              text           NOT NULL,
  request_id           text           NOT NULL,
  uid                  text           NOT NULL,
  resource_version     numeric(20, 0) NOT NULL CHECK (resource_version >= 0),
  generation           bigint         NOT NULL,
  observed_generation  bigint         NOT NULL,
  revision             bigint         NOT NULL,
  image                text           NOT NULL,
  replicas             integer        NOT NULL,
  ready_replicas       integer        NOT NULL,
  updated_replicas     integer        NOT NULL,
  available_replicas   integer        NOT NULL,
  paused               boolean        NOT NULL,
  health               text           NOT NULL CHECK (health IN
    ('Healthy', 'Progressing', 'Degraded', 'Suspended', 'Missing', 'Deleting')),
  health_reason        text           NOT NULL,
  health_message       text           NOT NULL,
  health_version       numeric(20, 0) NOT NULL DEFAULT 0,
  conditions           jsonb          NOT NULL,
  labels               jsonb          NOT NULL,
  created_at           timestamptz(3) NOT NULL,
  synced_at            timestamptz(3) NOT NULL DEFAULT now(),
  first_revision       bigint         NOT NULL,
  tombstone            boolean        NOT NULL,
  shown_txid           xid8           NOT NULL DEFAULT pg_current_xact_id(),
  outside_changes      jsonb          NOT NULL DEFAULT '[]',
  recheck_at           timestamptz,
  rechecks             integer        NOT NULL DEFAULT 0,
  running              jsonb,
  pod_hash             text,
  running_before_edits jsonb,
  health_since         timestamptz(3) NOT NULL DEFAULT now(),
  exit_code            integer,
  cron_job_results     jsonb,
  warnings             jsonb          NOT NULL DEFAULT '[]',
  drift                jsonb          NOT NULL DEFAULT '[]',
  -- Since when it has no ready pod, although it should. NULL during its first rollout.
  down_since           timestamptz(3),
  -- When it last stopped being healthy. Unlike health_since, it stays when Progressing becomes Degraded.
  unhealthy_since      timestamptz(3) NOT NULL DEFAULT now(),
  -- The node that one of its pods last ran on. It outlives the pod, and tells where a local volume is.
  last_node            text,
  scaled_at            timestamptz(3) NOT NULL DEFAULT now()
) WITH (fillfactor = 80);
CREATE INDEX deployments_shown_idx ON deployments (user_id, identifier) WHERE NOT tombstone;
-- The overview reads only these rows.
CREATE INDEX deployments_unusual_idx ON deployments (namespace)
  WHERE NOT tombstone AND (health <> 'Healthy' OR replicas = 0 OR drift <> '[]' OR warnings <> '[]'
    OR cron_job_results @> '[{"lastRun": {"state": "failed"}}]' OR cron_job_results @> '[{"state": "overdue"}]');
CREATE INDEX deployments_recheck_idx ON deployments (recheck_at)
  WHERE recheck_at IS NOT NULL;
CREATE INDEX deployments_namespace_shown_idx ON deployments (namespace, identifier)
  WHERE NOT tombstone;
CREATE INDEX deployments_short_name_idx
  ON deployments (split_part(identifier, '.', 1), identifier) WHERE NOT tombstone;

CREATE TABLE dead_letters (
  id                uuid           PRIMARY KEY,
  user_id           text           NOT NULL,
  identifier        text           NOT NULL,
  request_id        uuid           NOT NULL,
  revision          bigint         NOT NULL,
  reason            text           NOT NULL,
  attempts          integer        NOT NULL CHECK (attempts >= 0),
  created_at        timestamptz(3) NOT NULL DEFAULT now(),
  replayed_revision bigint,
  dropped_at        timestamptz(3),
  FOREIGN KEY (identifier, revision) REFERENCES revisions (identifier, revision),
  CONSTRAINT dead_letters_end_check CHECK (replayed_revision IS NULL OR dropped_at IS NULL)
);
-- For the status of a failed request.
CREATE INDEX dead_letters_identifier_revision_idx ON dead_letters (identifier, revision);
CREATE INDEX dead_letters_waiting_idx ON dead_letters (id)
  WHERE replayed_revision IS NULL AND dropped_at IS NULL;
CREATE INDEX dead_letters_user_waiting_idx ON dead_letters (user_id, id)
  WHERE replayed_revision IS NULL AND dropped_at IS NULL;

CREATE TABLE audit_log (
  id             bigint         PRIMARY KEY GENERATED BY DEFAULT AS IDENTITY,
  at             timestamptz(3) NOT NULL DEFAULT now(),
  user_id        text           NOT NULL,
  role           text           NOT NULL CHECK (role IN ('user', 'admin')),
  action         text           NOT NULL,
  target         text           NOT NULL,
  revision       bigint,
  outcome        text           NOT NULL,
  remote_address text,
  namespace      text,
  detail         text,
  data           jsonb
);
CREATE INDEX audit_log_user_id_id_idx ON audit_log (user_id, id);
CREATE INDEX audit_log_namespace_id_idx ON audit_log (namespace, id) WHERE namespace IS NOT NULL;
CREATE INDEX audit_log_target_id_idx ON audit_log (target, id);
CREATE INDEX audit_log_at_id_idx ON audit_log (at, id);

CREATE TABLE activity (
  txid       xid8           NOT NULL DEFAULT pg_current_xact_id(),
  id         bigint         GENERATED BY DEFAULT AS IDENTITY,
  user_id    text           NOT NULL,
  identifier text           NOT NULL,
  request_id uuid,
  type       text           NOT NULL CHECK (type IN
    ('request.created', 'request.changed', 'request.succeeded', 'request.failed',
     'deployment.changed', 'deployment.deleted', 'operation.changed', 'database.changed')),
  data       jsonb          NOT NULL,
  at         timestamptz(3) NOT NULL DEFAULT now(),
  kind       text           NOT NULL DEFAULT 'deployment' CHECK (kind IN ('deployment', 'database')),
  namespace  text,
  PRIMARY KEY (txid, id)
);

-- How far the feed has been pruned: one row.
CREATE TABLE activity_horizon (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  txid      xid8    NOT NULL DEFAULT '0',
  id        bigint  NOT NULL DEFAULT 0
);
INSERT INTO activity_horizon DEFAULT VALUES;

CREATE TABLE databases (
  id                    uuid           PRIMARY KEY,
  name                  text           NOT NULL,
  namespace             text           NOT NULL,
  resource_name         text           NOT NULL,
  user_id               text           NOT NULL,
  engine                text           NOT NULL CHECK (engine IN ('postgres', 'mysql', 'redis')),
  operator              text           CHECK (operator IN ('kubedb', 'cloudnative-pg')),
  spec                  jsonb          NOT NULL,
  status                text           NOT NULL CHECK (status IN ('present', 'deleted', 'gone')),
  storage_bytes         bigint         NOT NULL CHECK (storage_bytes >= 0),
  deletion_protection   boolean        NOT NULL DEFAULT false,
  drift_policy          jsonb          NOT NULL DEFAULT '{}',
  health                text           NOT NULL CHECK (health IN
    ('healthy', 'degraded', 'unhealthy', 'provisioning', 'halted', 'unknown', 'missing')),
  health_reason         text           NOT NULL DEFAULT '',
  health_message        text           NOT NULL DEFAULT '',
  resource_version      numeric(20, 0) NOT NULL DEFAULT 0,
  leases                bigint         NOT NULL DEFAULT 0,
  leased_until          timestamptz,
  check_at              timestamptz,
  version               integer        NOT NULL DEFAULT 1,
  created_at            timestamptz(3) NOT NULL DEFAULT now(),
  updated_at            timestamptz(3) NOT NULL DEFAULT now(),
  read_at               timestamptz(3),
  health_since          timestamptz(3) NOT NULL DEFAULT now(),
  -- Its current or last outage. down_until is NULL while that lasts.
  down_since            timestamptz(3),
  down_until            timestamptz(3),
  last_backup_at        timestamptz(3),
  backups_read_at       timestamptz(3),
  backup_schedule_since timestamptz(3),
  backup_store          text,
  backup_store_missing  boolean        NOT NULL DEFAULT false,
  archiving_fails_since timestamptz(3),
  last_restored_at      timestamptz(3),
  archive_mark          jsonb,
  usage                 jsonb,
  adopted               jsonb,
  restore_failed_at     timestamptz(3),
  restore_failure       text           NOT NULL DEFAULT '',
  verify_every_days     integer        CHECK (verify_every_days > 0),
  verify_since          timestamptz(3),
  verify_at             timestamptz(3),
  restore_test          jsonb,
  test_of               uuid,
  -- Workers delete such a row's data unasked. So it must be a copy, which writes to no archive.
  CONSTRAINT databases_test_of_check CHECK (test_of IS NULL OR (
    NOT deletion_protection AND adopted IS NULL AND verify_every_days IS NULL
    AND spec @> '{"backupSchedule": null, "backupsDeclined": true}'
    AND spec #>> '{restoredFrom,databaseId}' IS NOT DISTINCT FROM test_of::text))
) WITH (fillfactor = 80);
-- A name is free again once the data is gone.
CREATE UNIQUE INDEX databases_name_idx ON databases (name) WHERE status <> 'gone';
CREATE INDEX databases_user_id_id_idx ON databases (user_id, id) WHERE status <> 'gone';
CREATE INDEX databases_namespace_id_idx ON databases (namespace, id) WHERE status <> 'gone';
-- The overview counts these rows without reading them.
CREATE INDEX databases_present_idx ON databases (namespace) WHERE status = 'present' AND test_of IS NULL;
-- A database has one restore test at a time.
CREATE UNIQUE INDEX databases_test_of_idx ON databases (test_of) WHERE test_of IS NOT NULL AND status <> 'gone';
CREATE INDEX databases_verify_idx ON databases (verify_at) WHERE verify_every_days IS NOT NULL;
CREATE INDEX databases_unscheduled_idx ON databases (id)
  WHERE status = 'present' AND health = 'healthy' AND spec @> '{"backupSchedule": null, "backupsDeclined": false}';
CREATE INDEX databases_check_idx ON databases (check_at) WHERE check_at IS NOT NULL;
CREATE UNIQUE INDEX databases_short_name_key
  ON databases (split_part(name, '.', 1), namespace) WHERE status <> 'gone';
CREATE UNIQUE INDEX databases_resource_name_key ON databases (resource_name, namespace);

CREATE TABLE database_operations (
  id           uuid           PRIMARY KEY,
  database_id  uuid           NOT NULL REFERENCES databases (id),
  type         text           NOT NULL CHECK (type IN
    ('create', 'delete', 'scale', 'resize', 'grow', 'update', 'restart', 'reconfigure',
     'rotate-credentials', 'halt', 'resume', 'recreate', 'backup', 'schedule-backups',
     'set-extensions', 'set-access', 'rotate-read-only-credentials', 'adopt', 'unadopt')),
  change       jsonb          NOT NULL,
  removes_data boolean        NOT NULL DEFAULT false,
  origin       text           NOT NULL DEFAULT 'user' CHECK (origin IN ('user', 'drift')),
  status       text           NOT NULL DEFAULT 'queued' CHECK (status IN
    ('queued', 'running', 'done', 'failed', 'cancelled', 'superseded', 'deadline')),
  step         text           NOT NULL DEFAULT 'queued' CHECK (step IN
    ('queued', 'starting', 'pending', 'progressing', 'ended')),
  reason       text           NOT NULL DEFAULT '',
  settled      boolean        NOT NULL DEFAULT false,
  cancelled    boolean        NOT NULL DEFAULT false,
  failures     integer        NOT NULL DEFAULT 0,
  traceparent  text,
  created_by   text           NOT NULL,
  created_at   timestamptz(3) NOT NULL DEFAULT now(),
  started_at   timestamptz(3),
  deadline     timestamptz(3) NOT NULL,
  ended_at     timestamptz(3),
  recheck_at   timestamptz(3) NOT NULL,
  CONSTRAINT database_operations_ended_check
    CHECK ((status IN ('queued', 'running')) = (ended_at IS NULL)),
  CONSTRAINT database_operations_settled_check CHECK (NOT settled OR ended_at IS NOT NULL)
) WITH (fillfactor = 80);
CREATE INDEX database_operations_database_id_id_idx ON database_operations (database_id, id);
CREATE INDEX database_operations_open_idx ON database_operations (recheck_at) WHERE NOT settled;
-- At most one running operation, and one repair, per database.
CREATE UNIQUE INDEX database_operations_running_idx ON database_operations (database_id)
  WHERE status = 'running';
CREATE UNIQUE INDEX database_operations_drift_idx ON database_operations (database_id)
  WHERE origin = 'drift' AND NOT settled;
CREATE INDEX database_operations_created_at_idx ON database_operations (created_at);

-- One row. A new leader raises the term, and each of its writes checks it.
CREATE TABLE reconciler_leadership (
  singleton    boolean     PRIMARY KEY DEFAULT true CHECK (singleton),
  term         bigint      NOT NULL DEFAULT 0,
  instance_id  text,
  leased_until timestamptz
);
INSERT INTO reconciler_leadership DEFAULT VALUES;

-- One row. Every object that Windlass creates has this ID.
CREATE TABLE installation (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  id        uuid    NOT NULL DEFAULT gen_random_uuid()
);
INSERT INTO installation DEFAULT VALUES;

-- The last log lines of a revision that degraded.
CREATE TABLE crash_logs (
  identifier     text           NOT NULL,
  revision       bigint         NOT NULL,
  -- The lines are only shown while this Deployment exists, and its namespace has this team.
  deployment_uid text           NOT NULL,
  team           text,
  pod            text           NOT NULL,
  container      text           NOT NULL,
  lines          jsonb          NOT NULL,
  saved_at       timestamptz(3) NOT NULL DEFAULT now(),
  PRIMARY KEY (identifier, revision),
  FOREIGN KEY (identifier, revision) REFERENCES revisions (identifier, revision) ON DELETE CASCADE
);

-- What a rollback can restore.
CREATE TABLE working_specs (
  request_id  uuid           NOT NULL,
  number      bigint         NOT NULL,
  spec        jsonb          NOT NULL,
  pod_hash    text,
  state       text           NOT NULL CHECK (state IN ('new', 'crashed', 'proven')),
  ready_since timestamptz(3),
  annotations jsonb,
  edited      boolean        NOT NULL DEFAULT false,
  revisions   bigint[]       NOT NULL DEFAULT '{}',
  PRIMARY KEY (request_id, number)
);

-- When each kind of object was last read. Health is unknown while that is too long ago.
CREATE TABLE cluster_readings (
  engine   text           NOT NULL,
  operator text           NOT NULL,
  read_at  timestamptz(3) NOT NULL,
  valid_ms integer        NOT NULL,
  PRIMARY KEY (engine, operator)
);

CREATE TABLE periodic_checks (
  name   text           PRIMARY KEY,
  due_at timestamptz(3) NOT NULL
);

-- The namespaces with the label windlass.dev/team. Rows stay when the label is lost (team: null).
CREATE TABLE team_namespaces (
  namespace text   PRIMARY KEY,
  team      text,
  members   jsonb  NOT NULL,
  hosts     text[] NOT NULL,
  pool      jsonb
);

-- The namespaces of pools. src/previews.ts explains the states.
CREATE TABLE previews (
  namespace     text    PRIMARY KEY,
  pool          text    NOT NULL,
  state         text    NOT NULL CHECK (state IN ('free', 'opening', 'open', 'closing', 'occupied')),
  id            uuid    UNIQUE,
  name          text,
  created_by    text,
  created_at    timestamptz(3),
  expires_at    timestamptz(3),
  marked_expiry timestamptz(3),
  leftovers     text[]  NOT NULL DEFAULT '{}',
  requests      integer NOT NULL DEFAULT 0,
  released_at   timestamptz(3),
  check_at      timestamptz(3),
  -- The requests and databases from before the lending. The cleanup keeps their history.
  earlier_ids   uuid[]  NOT NULL DEFAULT '{}',
  UNIQUE (pool, name),
  CHECK (num_nulls(id, name, created_by, created_at, expires_at)
         = CASE WHEN state IN ('free', 'occupied') THEN 5 ELSE 0 END)
);

-- Counts the lists that workers have saved, so that an older list never replaces a newer one.
CREATE TABLE team_list (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  version   bigint  NOT NULL DEFAULT 0
);
INSERT INTO team_list DEFAULT VALUES;

-- The request that reserved the host and path of an ingress last. It may no longer use them.
CREATE TABLE ingress_addresses (
  address    text PRIMARY KEY,
  request_id uuid NOT NULL
);

-- What the workers know about restores of this database: one row. See src/recovery.ts.
CREATE TABLE recovery (
  singleton       boolean        PRIMARY KEY DEFAULT true CHECK (singleton),
  epoch           text           NOT NULL DEFAULT '',
  epoch_since     timestamptz(3) NOT NULL DEFAULT now(),
  unknown_objects jsonb          NOT NULL DEFAULT '[]',
  listed_at       timestamptz(3) NOT NULL DEFAULT now()
);
INSERT INTO recovery DEFAULT VALUES;

-- A request with its newest revision.
CREATE VIEW request_records AS
SELECT q.id, q.idempotency_key, q.user_id, q.identifier, q.namespace, q.type, r.operation, q.status,
       q.revision, r.spec, r.error_code, r.error_message, q.dead_lettered, r.attempts, q.version,
       q.created_at, q.updated_at, r.ended_at AS completed_at
  FROM deployment_requests q
  JOIN revisions r ON r.identifier = q.identifier AND r.revision = q.revision;

-- The audit trail only grows. A statement trigger costs an insert nothing.
CREATE FUNCTION reject_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE EXCEPTION '% of % is rejected: the table is append-only', TG_OP, TG_TABLE_NAME
    USING ERRCODE = 'insufficient_privilege';
END
$$;
CREATE TRIGGER audit_log_append_only
  BEFORE UPDATE OR DELETE OR TRUNCATE ON audit_log
  FOR EACH STATEMENT EXECUTE FUNCTION reject_change();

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

CREATE FUNCTION set_unhealthy_since() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.unhealthy_since := now();
  RETURN NEW;
END $$;
-- A paused deployment counts as healthy while all its pods are ready.
CREATE TRIGGER deployments_unhealthy_since BEFORE UPDATE ON deployments
  FOR EACH ROW WHEN (NEW.health <> 'Healthy' AND (
    OLD.health = 'Healthy' OR OLD.tombstone
    OR (OLD.health = 'Suspended' AND OLD.ready_replicas >= OLD.replicas)))
  EXECUTE FUNCTION set_unhealthy_since();

-- An outage can have several healths. `provisioning` and `unknown` neither start nor end one.
CREATE FUNCTION set_downtime() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  was_down boolean := OLD.down_since IS NOT NULL AND OLD.down_until IS NULL;
  is_down  boolean := NEW.status <> 'present' OR NEW.health IN ('unhealthy', 'halted', 'missing');
BEGIN
  IF is_down AND NOT was_down THEN
    NEW.down_since := now();
    NEW.down_until := NULL;
  ELSIF was_down AND NOT is_down AND NEW.health IN ('healthy', 'degraded') THEN
    NEW.down_until := now();
  END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER databases_downtime BEFORE UPDATE ON databases
  FOR EACH ROW WHEN (OLD.health <> NEW.health OR OLD.status <> NEW.status)
  EXECUTE FUNCTION set_downtime();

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
