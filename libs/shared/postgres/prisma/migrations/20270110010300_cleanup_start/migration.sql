-- While a preview is closing, released_at is the start of its cleanup. Its creation is the best guess.
UPDATE previews
   SET released_at = created_at
 WHERE state = 'closing' AND (released_at IS NULL OR released_at < created_at);
