/**
 * Reads the migration files. Each migration is a folder named `<UTC time>_<what>`, and they are
 * applied in the order of their names. Never change a migration that was applied anywhere.
 */
import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '@windlass/base';

export type MigrationFile = {
  /** The folder's name, which is also the migration's name in `_prisma_migrations`. */
  readonly name: string;
  readonly sql: string;
  /** SHA-256 of the file, in hex, as in the schema engine. */
  readonly checksum: string;
  /** The reason in its first line, after `-- destructive:`. Null if there is none. */
  readonly destructiveReason: string | null;
};

const nameForm = /^\d{14}_[a-z0-9_]+$/;
const markForm = /^-- destructive: (\S.*)$/;

/** All migrations of a folder, in the order in which they are applied. */
export async function readMigrations(directory: string): Promise<readonly MigrationFile[]> {
  const entries = await readdir(directory, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
  assert(names.length > 0, 'the folder of migrations is empty');
  return Promise.all(names.sort().map((name) => readMigration(directory, name)));
}

async function readMigration(directory: string, name: string): Promise<MigrationFile> {
  assert(nameForm.test(name), `a migration's name is <14 digits>_<what>: ${name}`);
  const sql = await readFile(join(directory, name, 'migration.sql'), 'utf8');
  return { name, ...describeMigration(sql) };
}

/** Reads the checksum and the `-- destructive:` reason of a migration from its text. */
export function describeMigration(sql: string): Omit<MigrationFile, 'name'> {
  const firstLine = sql.slice(0, sql.indexOf('\n'));
  return {
    sql,
    checksum: createHash('sha256').update(sql).digest('hex'),
    destructiveReason: markForm.exec(firstLine)?.[1] ?? null,
  };
}
