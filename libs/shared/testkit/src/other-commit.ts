/** Another version of Windlass, for upgrade tests and benchmarks. Only reads the repository. */
import { mkdirSync } from 'node:fs';
import { run, succeed } from './command.ts';

/** Enough for an install with an empty cache and a slow registry. */
const installDeadlineMs = 900_000;

export async function isCommit(repository: string, name: string): Promise<boolean> {
  const verify = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
  const { exitCode, stderr } = await run('git', verify, { cwd: repository });
  if (exitCode !== 0 && exitCode !== 1) throw new Error(stderr);
  return exitCode === 0;
}

/** Puts the commit into a new folder, with the packages and the Node.js of its own lock file. */
export async function installCommit(repository: string, commit: string, folder: string) {
  const archive = `${folder}.tar`;
  mkdirSync(folder);
  // Unlike a worktree, an archive leaves nothing in the repository, even after a crash.
  await succeed('git', ['archive', `--output=${archive}`, commit], { cwd: repository });
  const options = { cwd: folder, deadlineMs: installDeadlineMs };
  await succeed('tar', ['-xf', archive], options);
  // Node.js comes from an install script.
  const flags = ['--include=dev', '--prefer-offline', '--loglevel=error', '--ignore-scripts=false'];
  await succeed('npm', ['ci', ...flags], options);
  await succeed('npm', ['run', 'generate'], options);
}
