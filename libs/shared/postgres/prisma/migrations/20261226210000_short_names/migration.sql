-- An identifier can have the form name.namespace. `web` and `web.shop` have the same objects if both
-- are in the namespace `shop`, so only one of them can exist. Older names have no dot, and are unique.
-- The first index isn't partial: while the table is small, the planner could prefer such an index to
-- the primary key, and scan all of it.
CREATE UNIQUE INDEX identifiers_short_name_key ON identifiers (
  (CASE WHEN released_at IS NULL THEN split_part(identifier, '.', 1) || '.' || namespace END));
CREATE UNIQUE INDEX databases_short_name_key
  ON databases (split_part(name, '.', 1), namespace) WHERE status <> 'gone';

-- For the filter `shortName` of the lists.
CREATE INDEX deployment_requests_short_name_idx
  ON deployment_requests (split_part(identifier, '.', 1), id);
CREATE INDEX deployments_short_name_idx
  ON deployments (split_part(identifier, '.', 1), identifier) WHERE NOT tombstone;
