-- When the first change since the deployment was last healthy was observed. NULL if there was none.
-- It has no meaning while the deployment is healthy.
ALTER TABLE deployments ADD COLUMN rollout_since timestamptz(3) DEFAULT now();
