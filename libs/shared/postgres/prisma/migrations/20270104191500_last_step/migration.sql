-- The step that ends an operation, saved before its writes. A worker repeats it after a crash.
ALTER TABLE database_operations ADD COLUMN last_step jsonb;
