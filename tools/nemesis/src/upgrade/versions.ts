/** The migrations of a version. */
import { globSync, realpathSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { plainEnv, run } from '@windlass/testkit';
import { getNodePath } from '../fleet/fleet.ts';
import type { Version } from './check-versions.ts';

const postgresPackage = 'libs/shared/postgres';
const deadlineMs = 600_000;

export function readVersion(folder: string): Version {
  const files = globSync(`${postgresPackage}/prisma/migrations/*/migration.sql`, { cwd: folder });
  const migrations = files.map((file) => basename(dirname(file))).toSorted();
  return { folder: realpathSync(folder), migrations };
}

/** Runs the migrations of the version. @throws Error with their log */
export async function migrate(version: Version, databaseUrl: string): Promise<void> {
  const cwd = version.folder;
  const env = { ...plainEnv(), DATABASE_URL: databaseUrl };
  const program = `${postgresPackage}/src/migrate/main.ts`;
  const { exitCode, stdout } = await run(getNodePath(cwd), [program], { cwd, env, deadlineMs });
  if (exitCode !== 0) throw new Error(`the migrations have failed:\n${stdout}`);
}
