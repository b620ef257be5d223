-- For the overview, which shows recent changes and recent failures.
CREATE INDEX revisions_created_at_idx ON revisions (created_at);
CREATE INDEX database_operations_created_at_idx ON database_operations (created_at);
