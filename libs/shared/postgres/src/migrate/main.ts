/**
 * The migration command, also used as a job: `node main.ts [--allow-destructive]`.
 *
 * Exit codes: 0 done; 1 wrong settings, or a bug; 3 rejected, or a migration failed; 4 the server
 * is unreachable, or another migration or a table stays locked: retry later.
 */
import {
  defineSettings,
  loadSettings,
  postgresSettings,
  setting,
  telemetrySettings,
} from '@windlass/config';
import { ExitCode, toExitCode } from '@windlass/errors';
import { createLog } from '@windlass/telemetry';
import { migrate, toPostgresTls } from './index.ts';

const allowDestructiveFlag = '--allow-destructive';

const settingsDefinition = defineSettings(
  'windlass-migrate',
  `Migrates the database to this release's schema. ${allowDestructiveFlag} also allows migrations that delete data.`,
  {
    databaseUrl: postgresSettings.databaseUrl,
    appsDatabaseUrl: setting.url({
      env: 'APPS_DATABASE_URL',
      protocols: ['postgres:', 'postgresql:'],
      secret: true,
      optional: true,
      description:
        "The apps' DATABASE_URL, if they have a user of their own. It gets access to all rows.",
    }),
    auditRetentionDays: setting.integer({
      env: 'AUDIT_RETENTION_DAYS',
      default: 365,
      min: 30,
      max: 36_500,
      description: 'How long the audit trail keeps an entry. The API deletes older ones.',
    }),
    databaseTlsCaFile: postgresSettings.databaseTlsCaFile,
    databaseTlsCertFile: postgresSettings.databaseTlsCertFile,
    databaseTlsKeyFile: postgresSettings.databaseTlsKeyFile,
    migrationsDir: setting.string({
      env: 'MIGRATIONS_DIR',
      optional: true,
      description: 'Folder of the migrations. Default: the one in the source tree.',
    }),
    logLevel: telemetrySettings.logLevel,
    logFormat: telemetrySettings.logFormat,
  },
);

const argv = process.argv.slice(2);
const settings = loadSettings(settingsDefinition, {
  argv: argv.filter((argument) => argument !== allowDestructiveFlag),
  env: process.env,
});
const log = createLog({
  app: 'migrate',
  level: settings.logLevel,
  format: settings.logFormat,
});

try {
  const { applied, known } = await migrate({
    databaseUrl: settings.databaseUrl,
    appsDatabaseUrl: settings.appsDatabaseUrl,
    auditRetentionDays: settings.auditRetentionDays,
    tls: toPostgresTls(settings),
    log,
    allowDestructive: argv.includes(allowDestructiveFlag),
    ...(settings.migrationsDir === null ? {} : { directory: settings.migrationsDir }),
  });
  log.info('database_migrated', { applied: applied.length, known: known.length });
} catch (error) {
  log.error('migration_failed', { error });
  // Wrong settings have one code, whether we or the server noticed them. The Job doesn't retry it.
  const exitCode = toExitCode(error);
  process.exitCode = exitCode === ExitCode.Usage ? ExitCode.Failure : exitCode;
}
log.flush();
// The engine leaves a timer of its own lock behind, which would keep the process running for 10 s.
process.exit();
