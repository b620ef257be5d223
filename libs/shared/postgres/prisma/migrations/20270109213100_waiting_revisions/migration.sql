-- The other documents of its file that an open revision waits for. Null once it may start.
ALTER TABLE revisions ADD COLUMN waits_for jsonb;
