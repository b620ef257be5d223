/** `windlass exec` and `windlass port-forward`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ExecOptions } from '../commands/pods/exec.ts';
import type { Ports } from '../commands/pods/tunnel.ts';
import { define, parseCount, type Run } from './define.ts';

const commands = () => import('../commands/pods/exec.ts');
const tunnels = () => import('../commands/pods/tunnel.ts');
const POD = 'pod to use (default: the newest ready one)';

export function parsePort(text: string): number {
  if (parseCount(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('Use a port up to 65535.');
}

function parsePorts(text: string): Ports {
  const [local = '', port = local] = text.split(/:(.*)/);
  return { local: parsePort(local), port: parsePort(port) };
}

export function addAccess(program: Command, run: Run): void {
  define(
    program,
    'exec <name> [command...]',
    "Open a shell, or run a command, in a running pod\nExits with the command's exit code, or with 125 after an error of Windlass.",
    'exec checkout',
    'exec checkout -- ls /app',
  )
    .option('--pod <name>', POD)
    .option('-i, --stdin', 'pass a file or pipe to the command')
    // Only for the habit of typing -it.
    .addOption(new Option('-t, --tty').hideHelp())
    .action((name: string, words: string[], options: ExecOptions, command: Command) => {
      if (words.length > 0 && !program.args.slice(0, -words.length).includes('--'))
        command.error('error: put -- before the command');
      return run(commands, (cmd, session) => cmd.exec(session, name, words, options));
    });
  define(
    program,
    'port-forward <name>',
    'Forward a local port to a pod',
    'port-forward web 8080:80',
  )
    .argument('<port>', 'PORT or LOCAL:PORT; a LOCAL of 0 picks a free port', parsePorts)
    .option('--pod <name>', POD)
    .action((name: string, ports: Ports, { pod }: ExecOptions) =>
      run(tunnels, (cmd, session) => cmd.forwardPort(session, name, ports, pod)),
    );
}
