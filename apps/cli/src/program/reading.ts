/** The read-only commands. */
import { type Command, Option } from 'commander';
import type { GetOptions } from '../commands/inspect/get.ts';
import type { LogsOptions } from '../commands/pods/logs.ts';
import { define, parseCount, parseDuration, parseLimit, type Run, scopeOption } from './define.ts';
import { findUsageError, type KindName, kinds, parseKind } from './kinds.ts';

const status = () => import('../commands/inspect/status.ts');
const get = () => import('../commands/inspect/get.ts');
const logs = () => import('../commands/pods/logs.ts');

const WATCH = 'watch for changes';

export function addReadCommands(program: Command, run: Run): void {
  define(
    program,
    'status',
    'Show current problems and recent changes\nThe most severe problems come first. Exits with 1 if there are any.',
    'status',
    'status --watch --context eu',
    'status --all-contexts',
  )
    .addOption(
      new Option('--all-contexts', 'show every context of the config file').conflicts('watch'),
    )
    .option('-w, --watch', WATCH)
    .action((options: { watch?: true }) =>
      run(status, (cmd, session) => cmd.status(session, options)),
    );
  define(
    program,
    'why <name>',
    'Explain the state of a resource, and suggest next steps\nThe name can be a deployment, a database, a stream application, a lock key, or any name from `status`.',
    'why checkout',
    'why database/orders',
  ).action((name: string) => run(status, (cmd, session) => cmd.why(session, name)));
  addGet(program, run);
  define(
    program,
    'logs <name>',
    'Print the logs of a deployment or database\nBy default, an unhealthy pod is selected, or the newest pod if all are healthy.',
    'logs checkout --previous',
    'logs database/orders --follow --all-pods',
  )
    .option('-f, --follow', 'stream new lines, for up to an hour or until your token expires')
    .option('-p, --previous', 'print the logs of the last crash, even after a rollback')
    .option('--revision <number>', 'print the saved last lines of a degraded revision', parseLimit)
    .option('--all-pods', 'print the logs of all pods (at most 10)')
    .option('--pod <name>', 'print the logs of this pod')
    .option('--run <name>', 'print the logs of this release, one-off command or job run')
    .option('-c, --container <name>', 'print the logs of this container')
    .option('--tail <lines>', 'number of recent lines to print', parseLimit)
    .option('--since <duration>', 'only print lines newer than this, such as 10m', parseDuration)
    .option('--timestamps', 'include timestamps')
    .action((name: string, options: LogsOptions) =>
      run(logs, (cmd, session) => cmd.logs(session, name, options)),
    );
  define(program, 'whoami', 'Show the API, your user, your teams and your roles', 'whoami').action(
    () => run(status, (cmd, session) => cmd.whoami(session)),
  );
}

function addGet(program: Command, run: Run): void {
  const rows = Object.entries(kinds).map(
    ([kind, { takes, help }]) => `  ${`${kind} ${takes}`.padEnd(27)}${help}`,
  );
  const command = define(
    program,
    'get',
    [
      'List deployments, databases, locks, streams and more',
      '',
      'Kinds (singular or plural):',
      ...rows,
    ].join('\n'),
    'get deployments --health degraded,progressing',
    'get revision checkout 41',
    'get pods database/orders',
    'get locks --waited --watch',
    'get audit checkout --since 2h -o json',
  );
  command
    .argument('<kind>', '', parseKind)
    .argument('[name]')
    .argument('[revision]', '', parseCount)
    .option('-w, --watch', WATCH)
    .option('-A, --all-namespaces', 'ignore the default namespace')
    .option('--team <name>', 'filter by team')
    .option('--user <id>', 'filter by user')
    .option('--health <list>', 'filter by health, such as degraded')
    .option('--search <text>', 'filter by name, or dead letters by reason')
    .option('--replayable', 'only dead letters that can be replayed')
    .addOption(scopeOption())
    .option('--prefix <text>', 'filter locks by key prefix')
    .option('--waited', 'only locks that have waiters')
    .option('--read-only', 'the credentials of the read-only login')
    .option('--since <duration>', 'only audit entries newer than this, such as 2h', parseDuration)
    .option('--limit <count>', 'maximum number of results (default for histories: 50)', parseLimit)
    .action(
      (kind: KindName, name: string | undefined, revision: number | undefined, all: GetOptions) => {
        const filters = Object.keys(all)
          .filter(
            (option) => !['watch', 'output', 'context', 'namespace', 'preview'].includes(option),
          )
          .map((option) => option.replace(/[A-Z]/, '-$&').toLowerCase());
        const misuse =
          name === ''
            ? 'the name is empty'
            : findUsageError(kind, command.args.length - 1, filters);
        if (misuse !== null) command.error(`error: ${misuse}`);
        return run(get, (cmd, session) =>
          cmd.get(session, kind, { ...all, name: name ?? '', revision }),
        );
      },
    );
}
