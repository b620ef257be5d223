-- The exit code of the container that the health refers to. Older workers don't write it.
ALTER TABLE deployments ADD COLUMN exit_code integer;
