-- Cron jobs run while this is the ID of the open preview. So the next preview never inherits that.
ALTER TABLE previews ADD COLUMN jobs_run_for uuid;
