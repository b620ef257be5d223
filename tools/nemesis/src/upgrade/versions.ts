/** Finds the old version, and runs the programs of a version. */
import { execFile } from 'node:child_process';
import { globSync, realpathSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { required } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { plainEnv, run } from '@windlass/testkit';
import { getNodePath } from '../fleet/fleet.ts';
import type { Version } from './check-versions.ts';

const execute = promisify(execFile);

/** The package has moved between folders of `libs`. */
const postgresPackage = 'libs/*/postgres';
/** As `job.retriesMax` in the chart of the migrations. */
const retriesMax = 6;
/** The first delay of a Kubernetes Job. */
const retryMs = 10_000;
const deadlineMs = 600_000;

/** The newest release before HEAD. Without one, HEAD itself. */
export async function findDefaultBaseline(repository: string): Promise<string> {
  // Without this, 1.0.0-rc.1 would be newer than 1.0.0.
  const order = ['-c', 'versionsort.suffix=-'];
  const list = ['tag', '--list', 'v[0-9]*', '--sort=-version:refname'];
  const before = ['--merged', 'HEAD', '--no-contains', 'HEAD'];
  const { stdout } = await execute('git', [...order, ...list, ...before], { cwd: repository });
  return stdout.split('\n').find((tag) => tag !== '') ?? 'HEAD';
}

export function readVersion(folder: string): Version {
  const files = globSync(`${postgresPackage}/prisma/migrations/*/migration.sql`, { cwd: folder });
  const migrations = files.map((file) => basename(dirname(file))).toSorted();
  return { folder: realpathSync(folder), migrations };
}

/**
 * Runs the migrations of the version. Like the chart's Job, it retries after a transient error,
 * such as a deadlock with the running apps.
 *
 * @throws Error with their log
 */
export async function migrate(version: Version, databaseUrl: string): Promise<void> {
  const cwd = version.folder;
  const [file] = globSync(`${postgresPackage}/src/migrate/main.ts`, { cwd });
  const env = { ...plainEnv(), DATABASE_URL: databaseUrl };
  const program = required(file, `the migration command in ${cwd}`);
  for (let retries = 0; ; retries += 1) {
    const { exitCode, stdout } = await run(getNodePath(cwd), [program], { cwd, env, deadlineMs });
    if (exitCode === 0) return;
    if (exitCode !== ExitCode.TryAgain || retries === retriesMax)
      throw new Error(`the migrations have failed:\n${stdout}`);
    console.log(`retrying the migrations, which have failed:\n${stdout}`);
    await sleep(retryMs);
  }
}
