/** The command line of this checkout, connected to the API in the cluster by a forwarded port. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { type CommandOutcome, eventually, run } from '@windlass/testkit';
import { commandDeadlineMs, forward, kubectl } from './cluster.ts';
import { root } from './settings.ts';

export type Windlass = {
  /** Such as `http://localhost:40123`. */
  readonly url: string;
  /** Returns any exit code. */
  readonly run: (...args: readonly string[]) => Promise<CommandOutcome>;
  /** Returns the standard output. @throws with the output, if the exit code isn't 0 */
  readonly succeed: (...args: readonly string[]) => Promise<string>;
  /** Like `succeed`, with this text on the standard input. */
  readonly pipe: (input: string, ...args: readonly string[]) => Promise<string>;
  /** `windlass apply -f` with this document. Returns any exit code. */
  readonly apply: (document: object, ...args: readonly string[]) => Promise<CommandOutcome>;
  /** Like `apply`, but returns the running process, so that a test can kill it. */
  readonly startApply: (document: object, ...args: readonly string[]) => ChildProcess;
};

/** @param service `windlass` for the single pod, or `windlass-api` */
export function connectWindlass(service = 'windlass', user = 'admin'): Promise<Windlass> {
  return connect(service, { WINDLASS_USER: user, WINDLASS_TOKEN: undefined });
}

/** Logs in to the platform chart's API with one of the `accounts` in its values. */
export async function connectAccount(account: string): Promise<Windlass> {
  const token = await createAccountToken(account);
  return connect('windlass-api', { WINDLASS_USER: undefined, WINDLASS_TOKEN: token });
}

export async function createAccountToken(account: string): Promise<string> {
  const audience = '--audience=windlass/windlass/windlass';
  const token = await kubectl('-n', 'windlass', 'create', 'token', account, audience);
  return token.trim();
}

async function connect(service: string, login: NodeJS.ProcessEnv): Promise<Windlass> {
  const url = `http://localhost:${await forward('windlass', service, 80)}`;
  const env = { ...process.env, WINDLASS_URL: url, ...login };
  const program = join(root, 'tools/bin/windlass');
  const start = (args: readonly string[], input = '') =>
    run(program, args, { env, input, deadlineMs: commandDeadlineMs });
  const pipe = async (input: string, ...args: readonly string[]) => {
    const { exitCode, stdout, stderr } = await start(args, input);
    if (exitCode === 0) return stdout;
    throw new Error(`windlass ${args.join(' ')} exited with ${exitCode}\n${stderr}${stdout}`);
  };
  await eventually(() => pipe('', 'whoami'));
  return {
    url,
    run: (...args) => start(args),
    succeed: (...args) => pipe('', ...args),
    pipe,
    apply: (document, ...args) => start(['apply', '-f', '-', ...args], JSON.stringify(document)),
    startApply: (document, ...args) => {
      const child = spawn(program, ['apply', '-f', '-', ...args], {
        env,
        stdio: ['pipe', 'ignore', 'inherit'],
        timeout: commandDeadlineMs,
      });
      child.stdin.end(JSON.stringify(document));
      return child;
    },
  };
}
