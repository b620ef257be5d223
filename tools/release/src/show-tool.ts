/** Runs a program that may take minutes, with its output in the terminal. */
import { spawn } from 'node:child_process';
import { ToolError } from './run-tool.ts';

/** The first image installs all npm packages. On a busy machine, that takes 10 minutes. */
const longToolDeadlineMs = 3_600_000;

/** @throws ToolError if it fails */
export function showTool(cwd: string, command: string, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd, stdio: 'inherit', timeout: longToolDeadlineMs });
    child.once('error', (cause) => reject(new ToolError(cause.message, { cause })));
    child.once('exit', (code, signal) => {
      if (code === 0) resolve();
      else reject(new ToolError(`${command} ${args.join(' ')} exited with ${code ?? signal}`));
    });
  });
}
