/**
 * Prisma's schema engine, as wasm. It applies migrations and writes `_prisma_migrations`. Prisma's
 * own command isn't used, because it needs a native engine: if PRISMA_SCHEMA_ENGINE_BINARY is set
 * to something else, `prisma migrate deploy` exits with 0 but applies nothing.
 */
import { PrismaPg } from '@prisma/adapter-pg';
import {
  bindMigrationAwareSqlAdapterFactory,
  type SqlDriverAdapter,
  type SqlMigrationAwareDriverAdapterFactory,
  type SqlQuery,
} from '@prisma/driver-adapter-utils';
import { SchemaEngine } from '@prisma/schema-engine-wasm';
import { getErrorMessage } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { Pool } from 'pg';
import { convertError } from '../errors.ts';
import { findProblem, problems } from '../problems.ts';
import type { MigrationFile } from './migration-files.ts';
import { runScript, type ScriptOptions } from './run-script.ts';

/** All tables in the database belong to Windlass. */
const filters = { externalTables: [], externalEnums: [] };

/**
 * Applies the missing migrations in order, each one completely or not at all.
 *
 * @returns names of the migrations that were applied now
 * @throws WindlassError if a migration fails; the ones before it stay applied
 */
export async function applyMigrations(
  pool: Pool,
  schema: string,
  directory: string,
  migrations: readonly MigrationFile[],
  options: ScriptOptions,
): Promise<readonly string[]> {
  let reason: unknown = null;
  const noteReason = (noted: unknown): void => {
    reason = noted;
  };
  reportPanicsTo(noteReason);
  const executeScript = (script: string): Promise<void> =>
    runScript(pool, script, options).catch((error: unknown) => {
      // The engine would only report that something outside of it failed.
      noteReason(error);
      throw error;
    });
  try {
    const engine = await SchemaEngine.new(
      { datamodels: undefined },
      () => undefined,
      bindMigrationAwareSqlAdapterFactory(createAdapterFactory(pool, schema, executeScript)),
    );
    const { appliedMigrationNames } = await engine.applyMigrations({
      migrationsList: {
        baseDir: directory,
        lockfile: { path: 'migration_lock.toml', content: 'provider = "postgresql"\n' },
        shadowDbInitScript: '',
        migrationDirectories: migrations.map(({ name, sql }) => ({
          path: name,
          migrationFile: { path: 'migration.sql', content: { tag: 'ok', value: sql } },
        })),
      },
      filters,
    });
    return appliedMigrationNames;
  } catch (error) {
    const cause = reason ?? error;
    if (cause instanceof WindlassError) throw cause;
    const converted = convertError(cause);
    // In a script, a missing table is a mistake of the script.
    if (converted !== cause && findProblem(cause) !== problems.notMigrated) throw converted;
    throw new WindlassError('conflict', `a migration failed: ${getEngineMessage(cause)}`, {
      cause,
    });
  }
}

/**
 * Prisma's adapter splits a script at every semicolon, even inside a function's body, and commits
 * each piece. Ours sends the whole script, which PostgreSQL runs as one transaction.
 */
function createAdapterFactory(
  pool: Pool,
  schema: string,
  executeScript: (script: string) => Promise<void>,
): SqlMigrationAwareDriverAdapterFactory {
  const factory = new PrismaPg(pool, { schema });
  const connect = async (): Promise<SqlDriverAdapter> => {
    const adapter = await factory.connect();
    return {
      provider: adapter.provider,
      adapterName: adapter.adapterName,
      queryRaw: (query) => adapter.queryRaw(query),
      startTransaction: (isolationLevel) => adapter.startTransaction(isolationLevel),
      getConnectionInfo: () => adapter.getConnectionInfo(),
      dispose: () => adapter.dispose(),
      // We hold a lock already. The engine never releases its own, so a pooler would keep it.
      executeRaw: async (query: SqlQuery): Promise<number> =>
        query.sql.startsWith('SELECT pg_advisory_lock(') ? 0 : adapter.executeRaw(query),
      executeScript,
    };
  };
  return {
    provider: factory.provider,
    adapterName: factory.adapterName,
    connect,
    connectToShadowDb: () =>
      Promise.reject(new Error('applying migrations needs no shadow database')),
  };
}

/** The engine's message ends with an internal stack trace. Users only need the first part. */
function getEngineMessage(error: unknown): string {
  const text = getErrorMessage(error);
  return text.split('\n   0: ')[0]?.trim() ?? text;
}

/** The engine calls this global when it panics. Without it, a panic has no message. */
function reportPanicsTo(report: (message: string) => void): void {
  Object.assign(globalThis, { PRISMA_WASM_PANIC_REGISTRY: { set_message: report } });
}
