-- The release that a revision has started. Null: none.
ALTER TABLE revisions ADD COLUMN release jsonb;

-- The last results of the deployment's scheduled jobs. Older workers don't write it.
ALTER TABLE deployments ADD COLUMN job_results jsonb;
