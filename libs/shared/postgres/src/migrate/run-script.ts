/** Runs one migration beside the apps. If their queries are in its way, the migration yields. */
import { backoffDelayMs, formatAge, pause, systemRandom } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Log } from '@windlass/telemetry';
import type { Pool } from 'pg';
import { getSqlState } from '../errors.ts';

export type ScriptOptions = {
  readonly log: Log;
  /** How long the script is retried. */
  readonly lockDeadlineMs: number;
};

/**
 * All other queries of a table queue up behind a waiting migration. PostgreSQL looks for a deadlock
 * after a second, so with a shorter wait, the migration gives up before a user's query is aborted.
 */
const lockTimeoutMs = 250;

/** Lets the queued queries finish before the next attempt. */
const retryBackoff = { initialMs: 500, maxMs: 2_000 };

/** lock_not_available and deadlock_detected. Both roll the whole script back. */
const lockStates: ReadonlySet<string | null> = new Set(['55P03', '40P01']);

/**
 * Commits together with the migration, so one that isn't finished has changed nothing. The engine
 * only records the end afterwards. Its first script creates the table.
 */
const markFinished = `DO $$ BEGIN
  UPDATE _prisma_migrations SET finished_at = now() WHERE finished_at IS NULL;
  EXCEPTION WHEN undefined_table THEN END $$`;

/** @throws WindlassError `deadline` if it never gets its locks, or an error of `pg` */
export async function runScript(
  pool: Pool,
  script: string,
  { log, lockDeadlineMs }: ScriptOptions,
): Promise<void> {
  const startedMs = performance.now();
  for (let attempts = 1; ; attempts += 1) {
    try {
      await pool.query(`SET LOCAL lock_timeout = ${lockTimeoutMs}; ${markFinished}; ${script}`);
      return;
    } catch (error) {
      if (!lockStates.has(getSqlState(error))) throw error;
      if (performance.now() - startedMs >= lockDeadlineMs) {
        const detail = `timed out after ${formatAge(lockDeadlineMs)} while waiting for a table. Look for a long transaction, such as pg_dump, in pg_stat_activity`;
        throw new WindlassError('deadline', detail, { cause: error });
      }
      if (attempts === 1) log.info('table_lock_awaited', { deadline_ms: lockDeadlineMs });
      await pause(backoffDelayMs(attempts, retryBackoff, systemRandom));
    }
  }
}
