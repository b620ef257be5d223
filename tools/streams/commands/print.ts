/** Output and exit codes of the scripts. */
import { getErrorMessage, keepOnlyColours } from '@windlass/base';

/** Strips control characters, because the names in the lease table are untrusted. */
export function print(line = ''): void {
  process.stdout.write(`${keepOnlyColours(line)}\n`);
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

/** Runs the script, and sets its exit code. If it fails, prints the message and sets 1. */
export async function runScript(script: () => Promise<number>): Promise<void> {
  try {
    process.exitCode = await script();
  } catch (error) {
    process.stderr.write(`${getErrorMessage(error)}\n`);
    process.exitCode = 1;
  }
}
