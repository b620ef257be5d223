/**
 * Migrates a database to the schema of this release. It is safe to run concurrently: one process
 * migrates, and the rest wait and then find nothing to do. Read next: plan.ts, schema-engine.ts.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { formatAge, required } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Log } from '@windlass/telemetry';
import { Client, Pool } from 'pg';
import { type PostgresTls, readConnectionOptions } from '../connection-options.ts';
import { convertError, toUnavailable } from '../errors.ts';
import { findProblem, type Problem, problems } from '../problems.ts';
import { beginReadCommitted } from '../session.ts';
import { grantToApps } from './apps-role.ts';
import { type MigrationFile, readMigrations } from './migration-files.ts';
import { type AppliedMigration, planMigrations } from './plan.ts';
import { applyMigrations } from './schema-engine.ts';

export type MigrateOptions = {
  readonly databaseUrl: string;
  /** Only its user and password are used. See `grantToApps`. */
  readonly appsDatabaseUrl?: string | null;
  /** How long the audit trail keeps an entry. Without it, the period stays as it is. */
  readonly auditRetentionDays?: number;
  readonly tls?: PostgresTls | null;
  readonly log: Log;
  /** Also applies migrations that are marked as destructive. False by default. */
  readonly allowDestructive?: boolean;
  /** The folder with the migrations. Default: in this package, or next to the bundle. */
  readonly directory?: string;
  /** Maximum wait for another migration of the same database, and for the tables of each script. */
  readonly lockDeadlineMs?: number;
};

export type MigrateResult = {
  /** Applied by this call, in order. */
  readonly applied: readonly string[];
  /** All migrations of this release. They are all applied now. */
  readonly known: readonly string[];
};

/** Longer than any migration that can run in one transaction during live traffic. */
const lockDeadlineMsDefault = 300_000;
/** Poll interval. Waiting inside PostgreSQL would hold a snapshot that blocks migrations. */
const lockPollMs = 200;
/** Arbitrary, but Windlass must not use the same advisory lock for anything else. */
const migrationLockKey = 7_300_217_401;

const ownDirectory = fileURLToPath(new URL('../../prisma/migrations', import.meta.url));

/**
 * @throws WindlassError `conflict` with all reasons if the plan is rejected or a migration fails;
 *   `unavailable` or `deadline` if the server is unreachable or a lock isn't free;
 *   `validation-failed` if the settings don't fit the server
 */
export async function migrate(options: MigrateOptions): Promise<MigrateResult> {
  const connection = await readConnectionOptions(
    options.databaseUrl,
    options.tls ?? null,
    'windlass-migrate',
  );
  const files = await readMigrations(options.directory ?? ownDirectory);
  // The holder only holds the lock, in an open transaction. The pool does the work.
  const holder = new Client(connection);
  const pool = new Pool({ ...connection, max: 1 });
  // If a connection fails, its next query reports the error.
  holder.on('error', () => undefined);
  pool.on('error', () => undefined);
  try {
    await holder.connect();
    await lock(holder, options);
    const result = await migrateLocked(pool, files, options);
    if (options.auditRetentionDays !== undefined)
      await setAuditRetention(pool, options.auditRetentionDays);
    if (options.appsDatabaseUrl)
      await grantToApps(pool, await findWritableSchema(pool), new URL(options.appsDatabaseUrl));
    return result;
  } catch (error) {
    const problem = findProblem(error);
    if (problem === null || transientProblems.includes(problem)) throw convertError(error);
    throw new WindlassError('validation-failed', problem, { cause: error });
  } finally {
    await pool.end();
    // Ends the transaction, and so releases the lock.
    await holder.end();
  }
}

/** All other problems need a change of the settings, so a retry wouldn't help. */
const transientProblems: readonly Problem[] = [
  problems.readOnly,
  problems.tooManyConnections,
  problems.diskFull,
];

async function migrateLocked(
  pool: Pool,
  files: readonly MigrationFile[],
  options: MigrateOptions,
): Promise<MigrateResult> {
  const { log, directory = ownDirectory, allowDestructive = false } = options;
  const { lockDeadlineMs = lockDeadlineMsDefault } = options;
  if ((await readHistory(pool)).some(({ finished }) => !finished)) {
    // If the server still runs the script of a killed process, this waits for its outcome.
    await pool.query(`SET LOCAL lock_timeout = ${lockDeadlineMsDefault};
      DELETE FROM _prisma_migrations WHERE finished_at IS NULL`);
  }
  const plan = planMigrations(files, await readHistory(pool), allowDestructive);
  if (!plan.ok) throw new WindlassError('conflict', plan.error.join('; '));
  if (plan.value.unknown.length > 0) {
    log.warn('database_is_newer', { migrations: plan.value.unknown.join(', ') });
  }
  const known = files.map(({ name }) => name);
  if (plan.value.pending.length === 0) return { applied: [], known };
  const schema = await findWritableSchema(pool);
  const applied = await applyMigrations(pool, schema, directory, files, { log, lockDeadlineMs });
  await verify(pool, known);
  for (const name of applied) log.info('migration_applied', { name });
  return { applied, known };
}

/** Only the owner can replace the function, so the apps can't shorten the period. */
async function setAuditRetention(pool: Pool, days: number): Promise<void> {
  const period = `interval '${days * 24} hours'`;
  const { rows } = await pool.query<{ readonly differs: boolean }>(
    `SELECT audit_retention() <> ${period} AS differs`,
  );
  if (rows[0]?.differs !== true) return;
  await pool.query(`CREATE OR REPLACE FUNCTION audit_retention() RETURNS interval
    LANGUAGE sql STABLE RETURN ${period}`);
}

/** The first schema of the search path. The engine's own errors wouldn't say what is wrong. */
async function findWritableSchema(pool: Pool): Promise<string> {
  type Row = { readonly isReadOnly: boolean; readonly schema: string | null };
  const { rows } = await pool.query<Row>(`
    SELECT current_setting('transaction_read_only')::bool AS "isReadOnly",
           CASE WHEN has_schema_privilege(current_schema(), 'CREATE') THEN current_schema() END AS schema`);
  const { isReadOnly, schema } = required(rows[0], 'the state of the session');
  if (isReadOnly) throw toUnavailable(problems.readOnly);
  if (schema !== null) return schema;
  throw new WindlassError(
    'validation-failed',
    "The user in DATABASE_URL can't create tables. Make it the owner of the database, or of the schema in its search_path. That schema must exist.",
  );
}

/**
 * The lock belongs to a transaction. One that belongs to the session would stay behind in a pooler,
 * which keeps sessions open.
 */
async function lock(holder: Client, options: MigrateOptions): Promise<void> {
  const deadlineMs = options.lockDeadlineMs ?? lockDeadlineMsDefault;
  const startedMs = performance.now();
  for (let attempts = 0; ; attempts += 1) {
    await holder.query(`${beginReadCommitted}; SET LOCAL idle_in_transaction_session_timeout = 0`);
    const { rows } = await holder.query<{ readonly held: boolean }>(
      `SELECT pg_try_advisory_xact_lock(${migrationLockKey}) AS held`,
    );
    if (rows[0]?.held === true) return;
    await holder.query('ROLLBACK');
    if (attempts === 0) options.log.info('migration_lock_awaited', { deadline_ms: deadlineMs });
    if (performance.now() - startedMs >= deadlineMs) {
      throw new WindlassError(
        'deadline',
        `timed out after ${formatAge(deadlineMs)} while waiting for another migration of this database`,
      );
    }
    await delay(lockPollMs);
  }
}

/** Doesn't trust the engine's result: each migration must be recorded as finished. */
async function verify(pool: Pool, known: readonly string[]): Promise<void> {
  const history = await readHistory(pool);
  const finished = new Set(history.filter((entry) => entry.finished).map(({ name }) => name));
  const missing = known.filter((name) => !finished.has(name));
  if (missing.length > 0) {
    throw new WindlassError('internal', `these migrations were not applied: ${missing.join(', ')}`);
  }
}

/** The applied migrations, sorted by name. Empty before the first one. */
async function readHistory(pool: Pool): Promise<readonly AppliedMigration[]> {
  const { rows: tables } = await pool.query<{ readonly present: boolean }>(
    `SELECT to_regclass('_prisma_migrations') IS NOT NULL AS present`,
  );
  if (tables[0]?.present !== true) return [];
  const { rows } = await pool.query<AppliedMigration>(
    `SELECT migration_name AS name, checksum, finished_at IS NOT NULL AS finished
       FROM _prisma_migrations
      WHERE rolled_back_at IS NULL
      ORDER BY migration_name`,
  );
  return rows;
}
