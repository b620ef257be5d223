/** Builds the console if its sources have changed. The API serves the new files without a restart. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { warn } from '../print.ts';
import { repositoryDir } from '../state/folder.ts';
import { errorMessage } from '../system-errors.ts';

/** It takes seconds, but far longer while Kubernetes is compiled. */
const deadlineMs = 300_000;

/** Only warns if it fails, because everything else works without the console. */
export async function buildConsole(): Promise<void> {
  const options = { cwd: repositoryDir, timeout: deadlineMs };
  try {
    await promisify(execFile)(process.execPath, ['apps/console/scripts/build.ts'], options);
  } catch (error) {
    warn(`The console could not be built: ${errorMessage(error)}`);
  }
}
