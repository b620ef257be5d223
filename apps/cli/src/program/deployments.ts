/** The commands for deployments, files and dead letters. */
import { type Command, Option } from 'commander';
import type { ApplyOptions } from '../commands/apply.ts';
import type { AdoptOptions, DeleteOptions, DeployOptions } from '../commands/deployments.ts';
import type { TakeoverOptions } from '../commands/takeover.ts';
import type { WaitOptions } from '../commands/wait.ts';
import { define, defineChange, parseCount, type Run } from './define.ts';

const load = () => import('../commands/deployments.ts');
const files = () => import('../commands/apply.ts');
const takeover = () => import('../commands/takeover.ts');

const DRY_RUN = 'show what would change, without applying it';

export function addDeployCommands(program: Command, run: Run): void {
  defineChange(
    program,
    'deploy <name>',
    'Set the image of a deployment, or create it\nInit containers that use the same image are updated too. All other fields are left unchanged. Exits with 1 if the rollout fails. To detect crashes after the first 3 seconds, set a readinessProbe or minReadySeconds with `apply`.',
    'deploy checkout --image shop/co:1.9.3',
    'deploy hello --image nginx:1.27 --create',
  )
    .requiredOption('--image <image>', 'the image to run')
    .option('--create', "create the deployment if it doesn't exist, without prompting")
    .option('-n, --namespace <name>', 'namespace to create it in')
    .action((name: string, options: DeployOptions) =>
      run(load, (cmd, session) => cmd.deploy(session, name, options)),
    );
  defineChange(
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
      'Values need no quotes: `version: 17.10` is read as a string. Files can be UTF-8 or UTF-16.',
      '',
      'Databases are applied first, and must be ready before deployments start, even with --no-wait. The command stops at the first error, and is safe to rerun. It never deletes a deployment or database, but it does remove the fields that you omit from a deployment.',
    ].join('\n'),
    'apply -f shop.yaml --dry-run',
    'apply -f deploy/*.yaml',
  )
    .requiredOption('-f, --file <file...>', 'files or directories; use - for stdin')
    .option('--dry-run', DRY_RUN)
    .action((options: ApplyOptions) => run(files, (cmd, session) => cmd.apply(session, options)));
  define(
    program,
    'export <name...>',
    'Print deployments and databases as YAML for `apply`\n\nA deployment is printed as it is in the cluster, including changes made with kubectl. Warnings list these changes, and what the file cannot express.',
    'export orders checkout > shop.yaml',
    'export checkout | windlass apply -f - --context eu',
  ).action((names: string[]) => run(files, (cmd, session) => cmd.exportAll(session, names)));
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
    'Roll back to the last healthy version, or to a specific revision',
    'rollback checkout',
    'rollback checkout 40',
  )
    .argument('[revision]', '', parseCount)
    .action((name: string, revision: number | undefined, options: WaitOptions) =>
      run(load, (cmd, session) => cmd.rollback(session, name, revision, options)),
    );
  addSimple('restart', 'Replace all pods');
  defineChange(program, 'scale <name>', 'Set the number of pods', 'scale checkout 3')
    .argument('<replicas>', '', parseCount)
    .action((name: string, replicas: number, options: WaitOptions) =>
      run(load, (cmd, session) => cmd.scale(session, name, replicas, options)),
    );
  addSimple('pause', 'Pause the rollout');
  addSimple('resume', 'Resume a paused rollout');
  defineChange(program, 'delete <name>', 'Delete a deployment', 'delete checkout')
    .option('-y, --yes', 'skip the confirmation prompt; required in scripts')
    .action((name: string, options: DeleteOptions) =>
      run(load, (cmd, session) => cmd.remove(session, name, options)),
    );
  defineChange(
    program,
    'adopt <namespace/name>',
    'Take over a running Deployment, without restarting it',
    'adopt shop/cart --dry-run',
    'adopt staging/cart --as cart-staging --from helm',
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
