/** The commands that change nothing. */
import type { Command } from 'commander';
import type { GetOptions } from '../commands/get.ts';
import type { LogsOptions } from '../commands/logs.ts';
import { define, parseCount, parseDuration, parseLimit, type Run, scopeOption } from './define.ts';
import { findUsageError, type KindName, kinds, parseKind } from './kinds.ts';

const status = () => import('../commands/status.ts');
const get = () => import('../commands/get.ts');
const logs = () => import('../commands/logs.ts');

const WATCH = 'keep it up to date, until Ctrl+C';

export function addReadCommands(program: Command, run: Run): void {
  define(
    program,
    'status',
    'Show all problems, worst first, and what has changed\nThe exit code is 1 if there is a problem.',
    'status',
    'status --watch --context eu',
  )
    .option('-w, --watch', WATCH)
    .action((options: { watch?: true }) =>
      run(status, (commands, session) => commands.status(session, options)),
    );
  define(
    program,
    'why <name>',
    'Explain the state of one thing, and what to do next\nIt takes a deployment, a database, a stream application, the key of a lock, or a name from `status`.',
    'why checkout',
    'why database/orders',
  ).action((name: string) => run(status, (commands, session) => commands.why(session, name)));
  addGet(program, run);
  define(
    program,
    'logs <name>',
    'Print the log of a deployment or database\nBy default, it is that of the pod in trouble, or else of the newest one.',
    'logs checkout --previous',
    'logs database/orders --follow --all-pods',
  )
    .option('-f, --follow', 'also print new lines, for an hour or until your token expires')
    .option('-p, --previous', 'the log before the last crash')
    .option('--all-pods', 'of up to 10 pods')
    .option('--pod <name>', 'of this pod')
    .option('-c, --container <name>', 'of this container')
    .option('--tail <lines>', 'this many lines from the end', parseLimit)
    .option('--since <duration>', 'only newer lines, such as 10m', parseDuration)
    .option('--timestamps', 'add the time to each line')
    .action((name: string, options: LogsOptions) =>
      run(logs, (commands, session) => commands.logs(session, name, options)),
    );
  define(program, 'whoami', 'Show the API, your user and your teams', 'whoami').action(() =>
    run(status, (commands, session) => commands.whoami(session)),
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
      'Kinds, in singular or plural:',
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
    .option('-n, --namespace <name>', 'only in this namespace')
    .option('--team <name>', 'only of this team')
    .option('--user <id>', 'only of this user')
    .option('--health <list>', 'only with this health, such as degraded')
    .option('--search <text>', 'only with this in the name; for dead letters, in the reason')
    .option('--replayable', 'only dead letters that can be replayed')
    .addOption(scopeOption())
    .option('--prefix <text>', 'only locks whose key begins with this')
    .option('--waited', 'only locks that somebody waits for')
    .option('--since <duration>', 'only newer audit entries, such as 2h', parseDuration)
    .option('--limit <count>', 'at most this many; for histories, 50 by default', parseLimit)
    .action(
      (kind: KindName, name: string | undefined, revision: number | undefined, all: GetOptions) => {
        const filters = Object.keys(all).filter(
          (option) => !['watch', 'output', 'context'].includes(option),
        );
        const misuse =
          name === ''
            ? 'the name is empty'
            : findUsageError(kind, command.args.length - 1, filters);
        if (misuse !== null) command.error(`error: ${misuse}`);
        return run(get, (commands, session) =>
          commands.get(session, kind, { ...all, name: name ?? '', revision }),
        );
      },
    );
}
