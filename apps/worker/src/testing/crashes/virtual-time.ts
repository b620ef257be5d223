/**
 * A database on real PostgreSQL whose time stands still until the test advances it. `clock`,
 * `Date.now()`, and PostgreSQL's `now()` and `clock_timestamp()` always agree. Timers stay real.
 */
import type { Clock } from '@windlass/base';
import type { Postgres } from '@windlass/postgres';
import { connectForTest } from '@windlass/postgres/testing';
import { testPostgres } from '@windlass/testkit';
import { vi } from 'vitest';

export type VirtualTime = {
  readonly postgres: Postgres;
  readonly clock: Clock;
  readonly advance: (ms: number) => Promise<void>;
  /** Call this first in each run, so that it behaves the same whichever runs came before. */
  readonly advanceToMidnight: () => Promise<void>;
  readonly close: () => Promise<void>;
};

const dayMs = 86_400_000;
const startMs = Date.parse('2001-01-01T00:00:00Z');

/**
 * With pg_catalog last in the search path, these functions hide PostgreSQL's own. The defaults of
 * columns are already bound to the original, so they are set again.
 */
const replaceClock = `
  CREATE TABLE virtual_time AS SELECT to_timestamp(${startMs / 1_000}) AS at;
  CREATE FUNCTION public.now() RETURNS timestamptz LANGUAGE plpgsql STABLE
    AS 'BEGIN RETURN (SELECT at FROM virtual_time); END';
  CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE plpgsql STABLE
    AS 'BEGIN RETURN (SELECT at FROM virtual_time); END';
  DO $$ DECLARE found record; BEGIN
    EXECUTE format('ALTER DATABASE %I SET search_path = public, pg_catalog', current_database());
    FOR found IN SELECT table_name, column_name FROM information_schema.columns
                  WHERE table_schema = 'public' AND column_default = 'now()' LOOP
      EXECUTE format('ALTER TABLE %I ALTER %I SET DEFAULT public.now()',
                     found.table_name, found.column_name);
    END LOOP;
  END $$`;

export async function openVirtualTime(): Promise<VirtualTime> {
  const database = await testPostgres();
  // Only later sessions get the new search path.
  const installer = await connectForTest(database.url);
  await installer.pool.query(replaceClock);
  await installer.close();
  const postgres = await connectForTest(database.url);
  vi.useFakeTimers({ toFake: ['Date'], now: startMs });
  const advance = async (ms: number) => {
    vi.setSystemTime(Date.now() + ms);
    await postgres.pool.query('UPDATE virtual_time SET at = $1', [new Date()]);
  };
  return {
    postgres,
    clock: { nowMs: () => Date.now(), monotonicMs: () => Date.now() - startMs },
    advance,
    advanceToMidnight: () => advance(dayMs - (Date.now() % dayMs)),
    close: async () => {
      vi.useRealTimers();
      await postgres.close();
      await database.drop();
    },
  };
}
