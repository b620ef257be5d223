/** Defines `windlass secret`. No argument or option takes a value: others could see it in `ps`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ChangeOptions, SetOptions } from '../commands/secrets.ts';
import { append, define, defineChange, type Run } from './define.ts';

const load = () => import('../commands/secrets.ts');
const restartHelp = "don't restart the deployments that use the secret";

/** `-o name` prints `secret/NAME`. */
const toName = (text: string) => text.replace(/^secrets?\/(?=[a-z\d])/, '');

/** Any other error would repeat the value, and a name would take it into the API's access log. */
function rejectValues(_secret: Command, command: Command): void {
  const { fromLiteral, body } = command.opts();
  const hasExcess = command.name() === 'set' && command.args.length > 2;
  if (!fromLiteral && !body && !hasExcess && !command.args.some((each) => each.includes('=')))
    return;
  command.error(
    'error: values are not accepted as arguments, because others could see them. Give only the key, and enter its value at the prompt or on stdin.',
  );
}

function takeOnce(text: string, before: string | undefined): string {
  if (before === undefined) return text;
  throw new InvalidArgumentError('Give only one. To add a registry, repeat the command.');
}

export function addSecrets(program: Command, run: Run): void {
  const secret = program.command('secret').alias('secrets').description("Manage a team's secrets");
  secret.hook('preAction', rejectValues);
  defineChange(
    secret,
    'set <name> [key]',
    'Set keys of a secret, and restart the deployments that use it\nThe value of [key] is read from a prompt or from stdin. Other keys are kept.',
    'secret set shop API_KEY -n shop-staging',
    'secret set shop --from-env-file .env --from-file tls.key=./key.pem',
    'secret set pull --registry ci-bot@registry.example.com',
  )
    .option('--from-env-file <file>', 'file with lines of KEY=value; - for stdin', append)
    .option('--from-file <[key=]file>', 'file with one value; the default key is its name', append)
    .option(
      '--registry <user@host>',
      'make it a pull secret; the password is read like a value',
      takeOnce,
    )
    .option('--no-restart', restartHelp)
    // What users of kubectl and gh try. `rejectValues` handles it.
    .addOption(new Option('--from-literal <value>').hideHelp())
    .addOption(new Option('-b, --body <value>').hideHelp())
    .allowExcessArguments()
    .action((name: string, key: string | undefined, options: SetOptions) =>
      run(load, (cmd, session) => cmd.set(session, toName(name), key, options)),
    );
  defineChange(
    secret,
    'unset <name> <key...>',
    'Remove keys of a secret',
    'secret unset shop API_KEY',
  )
    .option('--no-restart', restartHelp)
    .action((name: string, keys: string[], options: ChangeOptions) =>
      run(load, (cmd, session) => cmd.unset(session, toName(name), keys, options)),
    );
  define(secret, 'list', 'List secrets and their keys', 'secret list -n shop-staging').action(() =>
    run(load, (cmd, session) => cmd.list(session)),
  );
  define(secret, 'delete <name>', 'Delete a secret that no deployment uses', 'secret delete shop')
    .option('-y, --yes', 'skip the confirmation prompt; required in scripts')
    .action((name: string, { yes }: { yes?: true }) =>
      run(load, (cmd, session) => cmd.remove(session, toName(name), yes)),
    );
}
