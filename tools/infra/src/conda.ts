/**
 * Installs programs from conda-forge with the user's micromamba.
 *
 * An environment contains its own path, so it can't be renamed when it is complete. Instead, a
 * marker file is written last, and an environment without one is deleted and installed again.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { condaMarker, condaPrefix, findOnPath, infraModuleDir } from '@windlass/testkit';
import { micromambaArguments } from '../micromamba.mjs';
import { type BuildContext, BuildError } from './build.ts';

/** It takes about a minute. With a network that needs longer than this, compiling is no slower. */
const deadlineMs = 600_000;

/** The file with the error. While it exists, commands don't spend time on another attempt. */
function getFailureLog(file: string, env: NodeJS.ProcessEnv): string {
  return join(condaPrefix(file, env), 'failed.log');
}

function usesConda(env: NodeJS.ProcessEnv): boolean {
  return (env['WINDLASS_INFRA'] ?? 'auto') === 'auto';
}

export function shouldInstall(file: string, env: NodeJS.ProcessEnv): boolean {
  return (
    usesConda(env) &&
    !existsSync(join(condaPrefix(file, env), condaMarker)) &&
    !existsSync(getFailureLog(file, env)) &&
    findOnPath('micromamba', env) !== null
  );
}

/** One line for a user who has to wait for the compiler. Null if the user has chosen that. */
export function describeFasterStart(file: string, env: NodeJS.ProcessEnv): string | null {
  if (!usesConda(env)) return null;
  const log = getFailureLog(file, env);
  return existsSync(log)
    ? `This would be faster with micromamba, but it failed earlier. To retry, read and delete ${log}`
    : 'For a faster start, put micromamba on the PATH: Kubernetes and Helm are then downloaded, not compiled.';
}

/** Only call it while holding the lock. Returns the line for the user, also after a failure. */
export async function install(file: string, { env, signal }: BuildContext): Promise<string> {
  const prefix = condaPrefix(file, env);
  rmSync(prefix, { recursive: true, force: true });
  const args = micromambaArguments(join(infraModuleDir, file), prefix);
  const options = { env, signal, timeout: deadlineMs, killSignal: 'SIGKILL' } as const;
  try {
    await promisify(execFile)('micromamba', args, options);
  } catch (error) {
    signal?.throwIfAborted();
    const exitSignal = error instanceof Error && 'signal' in error ? error.signal : null;
    // Ctrl+C reaches micromamba too. That isn't a failure to remember.
    if (exitSignal === 'SIGINT') throw new BuildError('micromamba was interrupted');
    rmSync(prefix, { recursive: true, force: true });
    mkdirSync(prefix);
    const log = getFailureLog(file, env);
    const cause = exitSignal === 'SIGKILL' ? `Killed; the limit is ${deadlineMs / 1_000} s. ` : '';
    writeFileSync(log, `${cause}${String(error)}\n`);
    return `micromamba failed, so Windlass continues without it. The error is in ${log}. Delete this file to retry.`;
  }
  writeFileSync(join(prefix, condaMarker), '');
  return `Installed tools/infra/${file} from conda-forge`;
}
