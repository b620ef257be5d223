/** Runs another program for a check. */
import { spawnSync } from 'node:child_process';
import { toolEnvironment } from './tool-path.ts';

/** Go may have to compile the program first. */
const deadlineMs = 600_000;
const outputBytesMax = 64 * 1_024 * 1_024;

export type ToolResult = {
  readonly stdout: string;
  /** Null after exit code 0. Otherwise, a message with all its output. */
  readonly failure: string | null;
};

export function runTool(
  root: string,
  cwd: string,
  command: string,
  args: readonly string[],
): ToolResult {
  const env = { ...process.env, ...toolEnvironment(root) };
  const limits = { timeout: deadlineMs, maxBuffer: outputBytesMax };
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd,
    env,
    encoding: 'utf8',
    ...limits,
  });
  if (status === 0) return { stdout, failure: null };
  const output = error?.message ?? `${stdout}${stderr}`.trim();
  return { stdout: '', failure: `${command} ${args[0]} exited with ${status}: ${output}` };
}
