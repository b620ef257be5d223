/** `windlass db`. The options have the names of the API's fields. */
import type { Schemas } from '@windlass/api-client';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { AdoptOptions, RetryOptions } from '../commands/databases/databases.ts';
import type { RestoreFields } from '../commands/databases/restore.ts';
import type { LoginOptions, ShellOptions } from '../commands/databases/shell.ts';
import type { DeleteOptions } from '../commands/deployments/deployments.ts';
import type { WaitOptions } from '../commands/wait.ts';
import type { CommonOptions } from '../io.ts';
import { parsePort } from './access.ts';
import { define, defineChange, parseCount, parseDuration, type Run } from './define.ts';

const load = () => import('../commands/databases/databases.ts');
const restores = () => import('../commands/databases/restore.ts');
const restoreTests = () => import('../commands/databases/verify.ts');
const shell = () => import('../commands/databases/shell.ts');

const fields = {
  version: () => new Option('--version <version>', 'engine version; see `get engines`'),
  replicas: () => new Option('--replicas <count>', 'number of replicas').argParser(parseCount),
  synchronous: () =>
    new Option(
      '--synchronous [boolean]',
      'commits wait for a standby; the default from 3 replicas',
    ).argParser(parseBoolean),
  cpu: () => new Option('--cpu <amount>', 'CPU per replica, such as 500m'),
  memory: () => new Option('--memory <amount>', 'memory per replica, such as 2Gi'),
  storage: () => new Option('--storage <amount>', 'size of each volume, such as 20Gi'),
  config: () =>
    new Option('--config <name=value>', 'engine parameter; repeatable, or "none"').argParser(
      parseParameter,
    ),
  extensions: () =>
    new Option(
      '--extensions <names>',
      'PostgreSQL extensions, separated by commas, or "none"',
    ).argParser((text) => (text === 'none' ? [] : text.split(','))),
  readOnlyLogin: () =>
    new Option('--read-only-login [boolean]', 'a second login that can only read').argParser(
      parseBoolean,
    ),
  backupSchedule: () => new Option('--backup-schedule <cron>', 'cron schedule in UTC, or "none"'),
};

/** The two rotations share one command. */
type Type = Exclude<Schemas['StartOperation']['type'], `rotate-${string}`>;
type Operation = readonly [help: string, example?: string, ...takes: (keyof typeof fields)[]];

/** A Record, so that a new API operation is a compile error until it is added here. */
const operations: Readonly<Record<Type, Operation>> = {
  scale: [
    'Add or remove replicas, or make them synchronous',
    '--replicas 3',
    'replicas',
    'synchronous',
  ],
  resize: ['Change CPU or memory', '--cpu 2 --memory 4Gi', 'cpu', 'memory'],
  grow: ['Expand the volumes (irreversible)', '--storage 20Gi', 'storage'],
  update: ['Upgrade the engine (irreversible)', '--version 17.2', 'version'],
  restart: ['Restart the pods'],
  reconfigure: ['Replace all engine parameters', '--config max_connections=200', 'config'],
  'set-extensions': [
    'Install PostgreSQL extensions\nRemoving a name drops nothing.',
    '--extensions vector,postgis',
    'extensions',
  ],
  'set-access': ['Turn the read-only login on or off', '--read-only-login true', 'readOnlyLogin'],
  backup: ['Create a backup now'],
  'schedule-backups': [
    'Schedule backups\nWith CloudNativePG, turning them on or off restarts the database. Before you turn them off, run `db backup`.',
    "--backup-schedule '0 3 * * *'",
    'backupSchedule',
  ],
  halt: ['Stop the pods and keep the data'],
  resume: ['Start a halted database'],
  recreate: ['Recreate a deleted Kubernetes resource from the remaining data'],
};

const isType = (type: string): type is Type => Object.hasOwn(operations, type);

function parseBoolean(text: string): boolean {
  if (text !== 'true' && text !== 'false') throw new InvalidArgumentError('Use true or false.');
  return text === 'true';
}

function parseDays(text: string): number | 'none' {
  return text === 'none' ? text : parseCount(text);
}

function parseParameter(text: string, before: object | undefined): object {
  if (text === 'none' && before !== undefined) throw new InvalidArgumentError('Use "none" alone.');
  if (text === 'none') return {};
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('Use name=value.');
  if (Object.hasOwn(before ?? {}, name)) throw new InvalidArgumentError(`Set ${name} only once.`);
  return { ...before, [name]: value };
}

/** An age becomes a time. The API checks the form of a time. */
function parseTime(text: string): string {
  if (/^\d{4}-/.test(text)) return text;
  if (/^[\d.smhd]+[smhd]$/.test(text))
    return new Date(Date.now() - parseDuration(text)).toISOString();
  throw new InvalidArgumentError('Use an age such as 10m, or a time such as 2026-12-27T09:30:00Z.');
}

type Options<Body> = Body & WaitOptions & CommonOptions;

/** The options that are fields of the body. */
function toRequestBody<Body extends { backupSchedule?: string | null }>(options: Options<Body>) {
  const {
    wait: _wait,
    timeout: _timeout,
    isTimeoutSet: _isTimeoutSet,
    output: _output,
    context: _context,
    namespace: _namespace,
    ...body
  } = options;
  return options.backupSchedule === 'none' ? { ...body, backupSchedule: null } : body;
}

export function addDatabases(program: Command, run: Run): void {
  const db = program
    .command('db')
    .aliases(['database', 'databases'])
    .summary('Create, change, back up and delete databases')
    .description('Create, change, back up and delete databases\nTo list them, use `get`.');
  addCreateCommands(db, run);
  addVerifyCommands(db, run);
  addAdoptCommands(db, run);
  addLoginCommands(db, run);
  for (const type of Object.keys(operations).filter(isType)) {
    const [help, example = '', ...takes] = operations[type];
    const command = defineChange(db, `${type} <name>`, help, `db ${type} orders ${example}`.trim());
    for (const field of takes) {
      command.addOption(fields[field]().makeOptionMandatory(takes.length === 1));
    }
    command.action((name: string, options: Options<Omit<Schemas['StartOperation'], 'type'>>) =>
      run(load, (cmd, session) =>
        cmd.operate(session, name, { ...toRequestBody(options), type }, options),
      ),
    );
  }
  define(db, 'protect <name>', 'Enable deletion protection', 'db protect orders').action(
    (name: string) => run(load, (cmd, session) => cmd.protect(session, name, true)),
  );
  define(db, 'unprotect <name>', 'Disable deletion protection', 'db unprotect orders').action(
    (name: string) => run(load, (cmd, session) => cmd.protect(session, name, false)),
  );
  defineChange(
    db,
    'delete <name>',
    'Delete a database\nIts data is kept, unless you add --delete-data. Its backups are always kept.',
    'db delete orders',
  )
    .option('--delete-data', 'also delete the data permanently')
    .option('-y, --yes', 'skip the confirmation prompt; required in scripts')
    .action((name: string, options: DeleteOptions) =>
      run(load, (cmd, session) => cmd.remove(session, name, options)),
    );
  const defineForOperation = (verb: string, help: string) =>
    defineChange(
      db,
      `${verb} <id>`,
      `${help}\nUse \`get operations NAME\` to find the ID.`,
      `db ${verb} 01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e`,
    );
  defineForOperation('retry', 'Retry a failed operation')
    .option('-y, --yes', 'skip the confirmation prompt if the operation deletes data')
    .action((id: string, options: RetryOptions) =>
      run(load, (cmd, session) => cmd.retry(session, id, options)),
    );
  defineForOperation('cancel', 'Cancel an operation that is waiting or stuck').action(
    (id: string, options: WaitOptions) =>
      run(load, (cmd, session) => cmd.cancel(session, id, options)),
  );
}

function addLoginCommands(db: Command, run: Run): void {
  const readOnlyHelp = "use the read-only login instead of the owner's";
  define(
    db,
    'shell <name> [args...]',
    'Open psql, mysql or redis-cli with the credentials of a database\nThe client must be installed, and gets the arguments after `--`. Access is audited.',
    'db shell orders',
    'db shell orders --client pg_dump -- -Fc -f orders.dump',
  )
    .option('--read-only', readOnlyHelp)
    .option('--client <program>', 'run another client, such as pg_dump or pg_restore')
    .action((name: string, args: string[], options: ShellOptions) =>
      run(shell, (cmd, session) => cmd.shell(session, name, args, options)),
    );
  define(db, 'port-forward <name>', 'Forward a local port to a database', 'db port-forward orders')
    .argument('[local]', "local port (default: the engine's plus 10000; 0: any)", parsePort)
    .option('--read-only', readOnlyHelp)
    .action((name: string, local: number | undefined, options: LoginOptions) =>
      run(shell, (cmd, session) => cmd.forwardDatabase(session, name, local, options)),
    );
  const help = 'Set a new password, and restart the deployments that use it';
  defineChange(db, 'rotate-credentials <name>', help, 'db rotate-credentials orders')
    .option('--read-only', "change the read-only login's password instead of the owner's")
    .action((name: string, options: LoginOptions & WaitOptions) => {
      const type = options.readOnly ? 'rotate-read-only-credentials' : 'rotate-credentials';
      return run(load, (cmd, session) => cmd.operate(session, name, { type }, options));
    });
}

function addAdoptCommands(db: Command, run: Run): void {
  defineChange(
    db,
    'adopt <resource>',
    'Take over a running database, without restarting it\nThe resource can also be NAMESPACE/NAME.',
    'db adopt shop/orders --dry-run',
    'db adopt shop/orders-x7k2p --as orders',
  )
    .option('--as <name>', 'name to use in Windlass, if different')
    .option('--engine <engine>', 'engine, if several resources have this name')
    .option('--owner <user>', 'user who gets the database; only for admins')
    .option('--dry-run', 'show the spec, and change nothing')
    .action((resource: string, options: AdoptOptions) =>
      run(load, (cmd, session) => cmd.adopt(session, resource, options)),
    );
  const help = 'Stop managing a database, and leave it running';
  defineChange(db, 'unadopt <name>', help, 'db unadopt orders').action(
    (name: string, options: WaitOptions) =>
      run(load, (cmd, session) => cmd.unadopt(session, name, options)),
  );
}

function addCreateCommands(db: Command, run: Run): void {
  type Fields = Omit<Schemas['CreateDatabase'], 'name'>;
  const create = defineChange(
    db,
    'create <name>',
    'Create a database',
    'db create orders --engine postgres --storage 20Gi',
  )
    .requiredOption('--engine <engine>', 'postgres, mysql or redis')
    .action((name: string, options: Options<Fields>) =>
      run(load, (cmd, session) =>
        cmd.create(session, { ...toRequestBody(options), name }, options),
      ),
    );
  const restore = defineChange(
    db,
    'restore <name> [backup] [new-name]',
    'Create a new database from a backup, or as it was at a time\nThe original database is not changed. Without a backup or --time, all archived data is restored. `get backups NAME` lists the backups, and the times that you can choose.',
    'db restore orders orders-copy --time 10m',
    'db restore orders orders-x7k2p-0123456789ab orders-copy',
    'db restore orders --store lost-region --archive orders-x7k2p --version 17',
  )
    .usage('[options] [name [backup]] <new-name>')
    .option('--time <time>', 'such as 2026-12-27T09:30:00Z, or an age such as 10m', parseTime)
    .option('--store <name>', 'backup store to read, if there is no original')
    .option('--archive <name>', 'archive in that store')
    .action((_name, _backup, _newName, options: Options<RestoreFields>, { args }: Command) =>
      run(restores, (cmd, session) => cmd.restore(session, args, toRequestBody(options), options)),
    );
  for (const command of [create, restore]) {
    for (const option of Object.values(fields)) command.addOption(option());
    command.option('--storage-class <name>', 'storage class of the volumes');
    command.option('--verify-every-days <days>', 'days between restore tests', parseCount);
  }
}

function addVerifyCommands(db: Command, run: Run): void {
  defineChange(
    db,
    'verify <name>',
    'Test that a database can be restored\nWindlass restores its latest data into a temporary copy, checks that it is complete, and deletes the copy, even if you stop waiting.',
    'db verify orders',
  ).action((name: string, options: WaitOptions) =>
    run(restoreTests, (cmd, session) => cmd.verify(session, name, options)),
  );
  define(
    db,
    'schedule-verify <name>',
    'Schedule restore tests\nThe first one is due at once.',
    'db schedule-verify orders --verify-every-days 7',
  )
    .requiredOption('--verify-every-days <days>', 'days between tests, or "none"', parseDays)
    .action((name: string, { verifyEveryDays: days }: { verifyEveryDays: number | 'none' }) =>
      run(restoreTests, (cmd, session) =>
        cmd.schedule(session, name, days === 'none' ? null : days),
      ),
    );
}
