/** Decides which migrations to apply, before anything is changed. Pure. */
import { fail, ok, type Result } from '@windlass/base';
import { findDestructive } from './destructive.ts';
import type { MigrationFile } from './migration-files.ts';

/** A row of `_prisma_migrations`. */
export type AppliedMigration = {
  readonly name: string;
  readonly checksum: string;
  /** False: it started but never finished, and so has changed nothing. */
  readonly finished: boolean;
};

export type MigrationPlan = {
  /** Not applied yet, in order. */
  readonly pending: readonly MigrationFile[];
  /** Applied by a newer release. They are ignored. */
  readonly unknown: readonly string[];
};

const otherBaseline =
  "The tables come from a development version with another baseline migration, and can't be upgraded. Nothing was changed. Use an empty database. To delete the data of `make deploy`, run `make clean DATA=delete`.";

/** @returns the plan, or a message for each problem */
export function planMigrations(
  files: readonly MigrationFile[],
  history: readonly AppliedMigration[],
  allowDestructive: boolean,
): Result<MigrationPlan, readonly string[]> {
  const applied = new Map(history.map((migration) => [migration.name, migration]));
  const known = new Set(files.map(({ name }) => name));
  const pending = files.filter(({ name }) => !applied.has(name));
  const [first] = history;
  if (first !== undefined && !files.some(({ checksum }) => checksum === first.checksum))
    return fail([otherBaseline]);
  const newestApplied = history.filter(({ name }) => known.has(name)).at(-1)?.name ?? '';
  const problems = [
    ...files
      .filter(({ name, checksum }) => (applied.get(name)?.checksum ?? checksum) !== checksum)
      .map(({ name }) => `${name} was changed after it had been applied`),
    ...pending
      .filter(({ name }) => name < newestApplied)
      .map(({ name }) => `${name} is older than ${newestApplied}, which is already applied`),
    ...pending.flatMap((migration) => checkDestructive(migration, allowDestructive)),
  ];
  if (problems.length > 0) return fail(problems);
  return ok({
    pending,
    unknown: history.map(({ name }) => name).filter((name) => !known.has(name)),
  });
}

function checkDestructive(
  { name, sql, destructiveReason }: MigrationFile,
  allowDestructive: boolean,
): readonly string[] {
  const found = findDestructive(sql);
  if (destructiveReason === null) {
    if (found === null) return [];
    return [`${name} contains "${found}", so its first line must be "-- destructive: <reason>"`];
  }
  if (allowDestructive) return [];
  return [`${name} is destructive (${destructiveReason}): run it with --allow-destructive`];
}
