-- How the operator's latest backup ended: {"status": "done" or "failed", "message": …}.
ALTER TABLE databases ADD COLUMN backup_result jsonb;
