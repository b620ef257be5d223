-- The ID that the client sent when it opened the preview. Null once another client has renewed it.
ALTER TABLE previews ADD COLUMN sole_opener text;
