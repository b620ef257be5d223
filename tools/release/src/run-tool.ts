import { execFile, spawn } from 'node:child_process';
import { delimiter, join } from 'node:path';

/** Bundling takes the longest: some seconds, and a minute on a busy machine. */
const toolDeadlineMs = 300_000;
/** The longest output is that of `npm sbom`, with about 1 MB. */
const outputBytesMax = 32 * 1024 * 1024;

/** A program has failed. The message is for the user. */
export class ToolError extends Error {}

/**
 * Runs a program, and returns its output. The repository's own programs come first in the PATH.
 *
 * @throws ToolError with all its output, if it fails
 */
export function runTool(root: string, command: string, args: readonly string[]): Promise<string> {
  const PATH = [join(root, 'node_modules', '.bin'), process.env['PATH']].join(delimiter);
  // Without COPYFILE_DISABLE, the tar of macOS adds a hidden file for each file's attributes.
  const env = { ...process.env, PATH, COPYFILE_DISABLE: '1' };
  return new Promise((resolve, reject) => {
    const options = { cwd: root, env, timeout: toolDeadlineMs, maxBuffer: outputBytesMax };
    execFile(command, args, options, (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(new ToolError(`${error.message}\n${stdout}`.trimEnd(), { cause: error }));
    });
  });
}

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
