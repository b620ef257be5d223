-- What the workers know about restores of this database: one row. See src/recovery.ts.
CREATE TABLE recovery (
  singleton       boolean        NOT NULL DEFAULT true,
  epoch           text           NOT NULL DEFAULT '',
  epoch_since     timestamptz(3) NOT NULL DEFAULT now(),
  unknown_objects jsonb          NOT NULL DEFAULT '[]',
  listed_at       timestamptz(3) NOT NULL DEFAULT now(),
  CONSTRAINT recovery_pkey PRIMARY KEY (singleton),
  CONSTRAINT recovery_singleton_check CHECK (singleton)
);
INSERT INTO recovery DEFAULT VALUES;
