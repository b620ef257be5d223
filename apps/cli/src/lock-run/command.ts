/** `windlass lock run KEY -- COMMAND`. It must load fast for `--help`. Read next: run.ts. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { formats, type Io } from '../io.ts';
import { parseDuration, scopeOption } from '../program/define.ts';
import type { LockRunOptions } from './config.ts';
import { terminatingSignals } from './signals.ts';

const ttlDefault = '30s';

const details = `
The command gets the fencing token in WINDLASS_LOCK_TOKEN, and a process group
of its own, to which signals are passed on. The lock is released when the whole
group has ended.

If the session can't be renewed, the group gets SIGTERM 5 s and SIGKILL 1 s
before the session ends. If the lock is lost, it gets SIGKILL at once.
If windlass itself is killed with SIGKILL, the command goes on, and only the
token protects the resource.

At a terminal, the command can read stdin, and gets Ctrl+C. It can't open
/dev/tty, so ssh, sudo and git can't ask for a password. Ctrl+Z is ignored.

On Linux, the command inherits all open descriptors. nohup is detected in bash
and zsh; elsewhere, add --ignore-signals HUP.

If the command isn't started, -o json or yaml prints the error on stdout, such
as lock-held. Once it has started, stdout belongs to the command.

Environment:
  LOCKS_ADDRESS  host:port of the lock manager, or several, with commas
                 (default in a checkout: the local stack)
  LOCKS_CA_FILE  the authority of its certificates; enables TLS
  HTTPS_PROXY    an http:// proxy for the addresses that aren't in NO_PROXY

Exit code: that of the command, or 128 + the number of the signal that ended it.
Otherwise 2 for invalid input, 3 if the lock is held or was force-released, and
4 if the lock manager is unavailable.

Example:
  windlass lock run nightly-report --wait 5m -- ./report.sh --all`;

/** As for flock, a number alone is in seconds, and 0 doesn't wait. */
function parseWait(text: string): number {
  return /^\d{1,5}(?:\.\d+)?$/.test(text) ? Math.ceil(Number(text) * 1_000) : parseDuration(text);
}

function parseSignals(text: string): string[] {
  const names = text.split(',').map((name) => name.toUpperCase().replace(/^(?:SIG)?/, 'SIG'));
  if (names.every((name) => terminatingSignals.some((signal) => signal === name))) return names;
  throw new InvalidArgumentError(
    `Use some of ${terminatingSignals.join(',').replaceAll('SIG', '')}.`,
  );
}

export function addLockRun(lock: Command, stdout: Io['stdout']): void {
  const ttl = new Option('--ttl <duration>', 'time to live of the session, at least 10s');
  const output = new Option('-o, --output <format>', 'print errors for programs; see below');
  lock
    .command('run')
    .description('Run a command while holding a lock')
    .usage('[options] <key> -- <command...>')
    .argument('<key>', 'the name of the lock')
    .argument('<command...>', 'the program and its arguments')
    .option(
      '-w, --wait <duration>',
      'give up after this time, such as 90s (default: no limit)',
      parseWait,
    )
    .option('-n, --no-wait', 'give up at once if the lock is held')
    .addOption(ttl.argParser(parseDuration).default(parseDuration(ttlDefault), ttlDefault))
    .option('--ignore-signals <names>', 'ignore these signals, such as HUP,INT', parseSignals)
    .addOption(scopeOption())
    .addOption(output.choices(formats))
    .addHelpText('after', details)
    .action(async (key: string, command: string[], own: LockRunOptions, self: Command) => {
      // Otherwise, we would take -n, -o and -w away from the command.
      if (!lock.args.slice(0, -command.length).includes('--')) {
        self.error('error: put -- before the command');
      }
      const options = { ...self.optsWithGlobals<LockRunOptions>(), ...own };
      const { lockRun } = await import('./run.ts');
      process.exitCode = await lockRun(key, command, options, stdout);
    });
}
