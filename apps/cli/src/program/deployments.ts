/** The commands for deployments, files and dead letters. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type {
  AdoptOptions,
  DeleteOptions,
  DeployOptions,
} from '../commands/deployments/deployments.ts';
import type { PromoteOptions, Source } from '../commands/deployments/promote.ts';
import type { RollbackOptions } from '../commands/deployments/rollback.ts';
import type { TakeoverOptions } from '../commands/deployments/takeover.ts';
import type { ApplyOptions } from '../commands/files/apply.ts';
import type { FileOptions } from '../commands/files/files.ts';
import type { RunOptions } from '../commands/pods/run.ts';
import type { WaitOptions } from '../commands/wait.ts';
import type { Session } from '../session.ts';
import type { Document } from '../text/documents.ts';
import {
  define,
  defineChange,
  defineRollout,
  parseCount,
  parseTimeout,
  type Run,
  riskOption,
} from './define.ts';

const load = () => import('../commands/deployments/deployments.ts');
const files = () => import('../commands/files/files.ts');
const applying = () => import('../commands/files/apply.ts');
const promote = () => import('../commands/deployments/promote.ts');
const rollback = () => import('../commands/deployments/rollback.ts');
const exporting = () => import('../commands/inspect/export.ts');
const deleting = () => import('../commands/files/delete.ts');
const running = () => import('../commands/pods/run.ts');
const takeover = () => import('../commands/deployments/takeover.ts');

const DRY_RUN = 'show what would change, without applying it';

const FILES_ROOT =
  'the folder that `from` and links may read, even if Git ignores a file (default: the Git work tree, without ignored files)';
const FILES = 'files or directories; use - for stdin';

function setOption(): Option {
  const help = `replace \${KEY} in the files; repeatable`;
  return new Option('--set <KEY=value>', help).argParser((text, before: FileOptions['set']) => {
    const [, key, value = ''] = /^([\w.-]+)=(.*)$/s.exec(text) ?? [];
    if (key === undefined) throw new InvalidArgumentError('Use KEY=value.');
    if ((before?.get(key) ?? value) !== value)
      throw new InvalidArgumentError(`${key} already has another value. Set it only once.`);
    return new Map(before).set(key, value);
  });
}

export function withFileOptions(command: Command): Command {
  return command
    .requiredOption('-f, --file <file...>', FILES)
    .addOption(setOption())
    .option('--files-root <folder>', FILES_ROOT);
}

export function addDeployCommands(program: Command, run: Run): void {
  defineRollout(
    program,
    'deploy <name>',
    'Set the image of a deployment, or create it\nInit containers and sidecars that use the same image are updated too. All other fields are left unchanged. Exits with 1 if the rollout fails, and with 3 if the change is rejected. By default, the new pods must stay ready for 15 seconds.',
    'deploy checkout --image shop/co:1.9.3',
    'deploy hello --image nginx:1.27 --create',
    'deploy checkout --image shop/co:1.9.3 --context us,eu,asia --soak 10m',
  )
    .requiredOption('--image <image>', 'the image to run')
    .option('--create', "create the deployment if it doesn't exist, without prompting")
    .action((name: string, options: DeployOptions) =>
      run(
        load,
        (cmd, session) => cmd.deploy(session, name, options),
        (cmd, session) => cmd.checkDeploy(session, name),
      ),
    );
  addApply(program, run);
  addPromote(program, run);
  define(
    program,
    'export <name...>',
    'Print deployments and databases as YAML for `apply`\n\nA deployment is printed as it is in the cluster, including changes made with kubectl. Warnings list these changes, and what the file cannot express.',
    'export orders checkout > shop.yaml',
    'export checkout | windlass apply -f - --context eu',
  ).action((names: string[]) => run(exporting, (cmd, session) => cmd.exportAll(session, names)));
}

function addApply(program: Command, run: Run): void {
  const command = defineRollout(
    program,
    'apply',
    [
      'Create or update deployments and databases from YAML files',
      'The first field of each document is its kind and name:',
      '',
      '  database: orders',
      '  engine: postgres',
      '  ---',
      '  deployment: checkout',
      '  image: shop/co:1.9.3',
      '',
      'A document can also have a list of `items`, which merge in YAML anchors from `shared`.',
      'Values need no quotes: `version: 17.10` is read as a string. Files can be UTF-8 or UTF-16.',
      '',
      'All documents are checked and accepted together, or none is. The server then finishes them, even if this command stops. Databases and release commands come first, and then all deployments roll out at once. To make one wait until others are healthy, list them in its `dependsOn`. The command succeeds once all deployments are healthy, including the unchanged ones, and is safe to rerun. The timeout of a release is added to the default of --timeout. It never deletes a deployment or database, but names the deployments that the files no longer have. It does remove the fields that you omit from a deployment.',
    ].join('\n'),
    'apply -f shop.yaml --dry-run',
    'apply -f shop.yaml -n shop-staging --set TAG=2.4 --rollback-on-failure',
    'apply -f deploy/*.yaml',
  );
  withFileOptions(command)
    .addOption(
      new Option(
        '--rollback-on-failure',
        'if the file fails, roll back all deployments that it changed, also in an earlier run, unless the cause is a database, a secret or a node',
      ).conflicts('wait'),
    )
    .option('--dry-run', DRY_RUN)
    .action((options: ApplyOptions) => {
      // All contexts get the same documents, even if a file changes in the meantime.
      let documents: Promise<readonly Document[]> | undefined;
      const read = (session: Session) => {
        documents ??= files().then(({ readFiles }) => readFiles(session, options, 'apply'));
        return documents;
      };
      return run(
        applying,
        async (cmd, session) => cmd.apply(session, await read(session), options),
        async (cmd, session) => cmd.checkApply(session, await read(session)),
      );
    });
}

function addPromote(program: Command, run: Run): void {
  defineRollout(
    program,
    'promote <name>',
    'Deploy the image that runs in one namespace or context to another\nThe source must be healthy, and the target must exist. Only the image changes, as with `deploy`.',
    'promote web --from shop-staging --to shop-prod',
    'promote web -n shop --from-context staging --context us,eu',
  )
    .option('--from <namespace>', 'namespace of the source (default: as for -n)')
    .option('--to <namespace>', 'namespace of the target (default: as for -n)')
    .option('--from-context <name>', 'context of the source (default: the first of --context)')
    .action((name: string, options: PromoteOptions) => {
      // All contexts get the same image, even if the source changes in the meantime.
      let source: Source | undefined;
      return run(
        promote,
        async (cmd, session) => {
          source ??= await cmd.findSource(session, name, options);
          await cmd.promote(session, name, source, options);
        },
        (cmd, session) => cmd.checkPromote(session, name, options),
      );
    });
}

export function addOperations(program: Command, run: Run): void {
  const addSimple = (operation: 'restart' | 'pause' | 'resume' | 'unadopt', help: string) =>
    defineChange(program, `${operation} <name>`, help, `${operation} checkout`).action(
      (name: string, options: WaitOptions) =>
        run(load, (cmd, session) => cmd.operate(session, operation, name, options)),
    );
  defineChange(
    program,
    'rollback <name>',
    'Roll back to the last healthy version, or to a specific revision\nA rollback restores pods, but not data. It first names the releases that it goes back past, and the databases that they may have changed. If there are any, it asks for confirmation, except in scripts. If the pods were healthy, and only a secret, the Service or the Ingress has changed since, a rollback without a revision changes nothing, and names the command that helps. Exits with 3 if there is nothing to roll back.',
    'rollback checkout',
    'rollback checkout 40',
  )
    .argument('[revision]', '', parseCount)
    .addOption(riskOption())
    .option('-y, --yes', 'skip the confirmation prompt')
    .option('--dry-run', DRY_RUN)
    .action((name: string, revision: number | undefined, options: RollbackOptions) =>
      run(rollback, (cmd, session) => cmd.rollback(session, name, revision, options)),
    );
  addSimple('restart', 'Replace all pods').addOption(riskOption());
  defineChange(program, 'scale <name>', 'Set the number of pods', 'scale checkout 3')
    .argument('<replicas>', '', parseCount)
    .addOption(riskOption())
    .action((name: string, replicas: number, options: WaitOptions) =>
      run(load, (cmd, session) => cmd.scale(session, name, replicas, options)),
    );
  addSimple('pause', 'Pause the rollout');
  addSimple('resume', 'Resume a paused rollout').addOption(riskOption());
  addRun(program, run);
  addDelete(program, run);
  defineChange(
    program,
    'adopt <name>',
    'Take over a running Deployment, without restarting it\nThe name can also be NAMESPACE/NAME.',
    'adopt shop/cart --dry-run',
    'adopt cart -n shop-staging --from helm',
  )
    .option('--as <name>', 'name to use in Windlass, if different')
    .option('-c, --container <name>', 'main container, if there are several')
    .addOption(
      new Option('--from <tool>', 'previous managing tool').choices(['helm', 'argocd', 'flux']),
    )
    .option('--dry-run', DRY_RUN)
    .action((name: string, options: AdoptOptions) =>
      run(load, (cmd, session) => cmd.adopt(session, name, options)),
    );
  addSimple('unadopt', 'Stop managing a deployment, and leave it running');
  define(
    program,
    'takeover <installation>',
    "Adopt the deployments of a lost installation\nRequires the admin role. Pods are not restarted, and the deployments keep their owners. Use `status` to find the installation ID. Don't take over an installation that is still running: it would lose control of its deployments.",
    'takeover 7c9e6679-7425-40de-944b-e07fc1f90ae7 --dry-run',
  )
    .option('-y, --yes', 'skip the confirmation prompt; required in scripts')
    .option('--dry-run', DRY_RUN)
    .action((installation: string, options: TakeoverOptions) =>
      run(takeover, (cmd, session) => cmd.takeover(session, installation, options)),
    );
}

function addRun(program: Command, run: Run): void {
  define(
    program,
    'run <name> [command...]',
    "Run a one-off command in a new pod of a deployment\nThe words after -- are passed to the image's entrypoint, if it has one. Prints the command's log, and exits with its exit code. The command has no stdin. Ctrl+C and SIGTERM stop it. Exits with 125 if the command can't start or times out, and after any other error of Windlass.",
    'run checkout -- bin/console clear-cache --all',
    'run checkout --entrypoint sh -- -c env',
    'run worker --job nightly',
  )
    .addOption(
      new Option(
        '--entrypoint <program>',
        "replace the image's entrypoint; '' removes it",
      ).conflicts(['job', 'stop']),
    )
    .option('--job <name>', 'run one of the scheduled jobs now')
    .option(
      '--timeout <duration>',
      "when to stop the command (default: 1h, or the job's)",
      parseTimeout,
    )
    .option('--stop <run>', 'stop this run instead of starting one')
    .action((name: string, words: string[], options: RunOptions, command: Command) => {
      const firstWord = options.entrypoint || words[0];
      if ([firstWord, options.job, options.stop].filter((each) => each !== undefined).length !== 1)
        command.error('error: specify either -- COMMAND, --job or --stop');
      // Otherwise, the command's own -n and -o would be parsed as ours.
      if (words.length > 0 && !program.args.slice(0, -words.length).includes('--'))
        command.error('error: put -- before the command');
      return run(running, (cmd, session) => cmd.run(session, name, words, options));
    });
}

function addDelete(program: Command, run: Run): void {
  defineChange(
    program,
    'delete [name]',
    "Delete a deployment, or everything in YAML files\nWith --file, what doesn't exist is skipped. Databases keep their data, unless you add --delete-data: one whose operator can't do that is not deleted. Secrets are kept.",
    'delete checkout',
    'delete -f shop.yaml -n shop-staging --delete-data --yes',
  )
    .option('-f, --file <file...>', FILES)
    .addOption(setOption())
    .option('--files-root <folder>', FILES_ROOT)
    .option('--delete-data', 'also delete volume claims and database data permanently')
    .addOption(riskOption())
    .option('-y, --yes', 'skip the confirmation prompt; required in scripts')
    .action(
      (
        name: string | undefined,
        options: DeleteOptions & Partial<FileOptions>,
        command: Command,
      ) => {
        const { file, set } = options;
        if (name === undefined && file !== undefined)
          return run(deleting, (cmd, session) => cmd.deleteAll(session, { ...options, file }));
        if (name === undefined || file !== undefined)
          return command.error('error: specify either a name or --file');
        if (set) command.error('error: --set requires --file');
        return run(load, (cmd, session) => cmd.remove(session, name, options));
      },
    );
}

export function addDeadLetters(program: Command, run: Run): void {
  defineChange(
    program,
    'replay <id...>',
    'Retry the failed changes in dead letters',
    'replay $(windlass get dead-letters --replayable -o name)',
  ).action((ids: string[], options: WaitOptions) =>
    run(load, (cmd, session) => cmd.replay(session, ids, options)),
  );
  define(
    program,
    'drop <id...>',
    'Discard dead letters',
    'drop 01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e',
  ).action((ids: string[]) => run(load, (cmd, session) => cmd.drop(session, ids)));
}
