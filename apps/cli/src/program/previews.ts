/** Defines `windlass preview`. */
import { type Command, InvalidArgumentError } from 'commander';
import type { PoolOptions, UpOptions } from '../commands/previews/preview.ts';
import type { CommonOptions } from '../io.ts';
import type { Restores } from '../text/preview-documents.ts';
import { append, define, defineChange, type Run, riskOption } from './define.ts';
import { withFileOptions } from './deployments.ts';

const load = () => import('../commands/previews/preview.ts');
const POOL = 'pool of namespaces; only needed if you have several';

function parseRestore(text: string, before: Restores | undefined): Restores {
  const [, database, store = '', archive = ''] = /^([^=]+)=([^/]+)\/([^/]+)$/.exec(text) ?? [];
  if (database === undefined) throw new InvalidArgumentError('Use DATABASE=STORE/ARCHIVE.');
  if (before?.has(database)) throw new InvalidArgumentError('Name each database only once.');
  return new Map(before).set(database, { store, archive });
}

function rejectSelection(_preview: Command, command: Command): void {
  const { namespace, preview } = command.optsWithGlobals<CommonOptions>();
  if (namespace !== undefined)
    command.error('error: remove -n, because a preview gets its namespace from the pool');
  if (preview !== undefined)
    command.error("error: remove --preview, because the argument is the preview's name");
}

export function addPreviews(program: Command, run: Run): void {
  const preview = program.command('preview').description('Run a pull request at its own URL');
  preview.hook('preAction', rejectSelection);
  const up = defineChange(
    preview,
    'up <name>',
    `Create or update a preview, and renew its expiry\nTakes a namespace from the pool, sets the secrets, and applies the files. Removes the deployments of an earlier up that the files no longer have. \${HOST} is the name under the pool's wildcard. Databases start empty, and have no backups. Only the URL is printed on stdout. A failed preview stays open for inspection.`,
    'preview up pr-481 -f shop.yaml --set TAG=3f1c9a2 --secret shop=preview.env',
    'logs web --preview pr-481',
  );
  withFileOptions(up)
    .option('--secret <NAME=file>', 'set a secret from lines of KEY=value; repeatable', append)
    .option('--restore <DB=store/archive>', 'fill a new database; repeatable', parseRestore)
    .option('--run-jobs', 'run cron jobs on their schedule, instead of suspending them')
    .option('--pool <name>', POOL)
    .addOption(riskOption())
    .action((name: string, options: UpOptions) =>
      run(load, (cmd, session) => cmd.up(session, name, options)),
    );
  define(
    preview,
    'down <name>',
    "Close a preview, and delete its deployments, data and secrets\nDoesn't ask for confirmation, or wait for the cleanup. Succeeds if there is no such preview.",
    'preview down pr-481',
  )
    .option('--pool <name>', POOL)
    .action((name: string, options: PoolOptions) =>
      run(load, (cmd, session) => cmd.down(session, name, options)),
    );
}
