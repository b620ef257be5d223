/** The migrated database. Each test gets a clone, which is much faster than migrating. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { fewerCollectionsFlag } from '../servers/cpu-savings.ts';
import { plainEnv } from '../servers/keeper.ts';
import { queryOnce, withDatabaseName } from './query.ts';

/**
 * Runs in a separate process, because Prisma's engine leaves a timer that would delay the end of
 * the run by 10 s.
 */
const migrateCommand = fileURLToPath(
  new URL('../../../postgres/src/migrate/main.ts', import.meta.url),
);

/** Takes a second, or half a minute on an overloaded machine. */
const migrateDeadlineMs = 120_000;

const templateName = 'windlass_template';

export async function makeTemplate(
  url: string,
): Promise<{ readonly url: string; readonly template: string }> {
  await queryOnce(url, `CREATE DATABASE ${templateName}`);
  const env = { ...plainEnv(), DATABASE_URL: withDatabaseName(url, templateName) };
  await promisify(execFile)(process.execPath, [fewerCollectionsFlag, migrateCommand], {
    env,
    timeout: migrateDeadlineMs,
  });
  // PostgreSQL can't clone a database with open sessions, so connections are forbidden.
  await queryOnce(url, `ALTER DATABASE ${templateName} ALLOW_CONNECTIONS false`);
  return { url, template: templateName };
}
