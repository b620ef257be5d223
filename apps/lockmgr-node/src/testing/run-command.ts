/** Runs an operator command in its own process. */
import { execFile } from 'node:child_process';
import { getAppProgram, plainEnv } from '@windlass/testkit';

const deadlineMs = 120_000;

export type CommandResult = {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
};

export async function runCommand(
  argv: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<CommandResult> {
  const program = await getAppProgram('lockmgr-node');
  return new Promise((resolve) => {
    const options = { env: { ...plainEnv(), ...env }, timeout: deadlineMs };
    const child = execFile(process.execPath, [program, ...argv], options, (_, stdout, stderr) =>
      resolve({ exitCode: child.exitCode, stdout, stderr }),
    );
  });
}
