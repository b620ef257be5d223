/**
 * The version with which this one must stay compatible. As a program, this prints its commit, or
 * `none`, so that Nx notices a change.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fail, ok, type Result } from '@windlass/base';

const gitDeadlineMs = 60_000;

export type Baseline = {
  /** A tag, or a short hash. */
  readonly name: string;
  readonly commit: string;
};

/** The newest release before HEAD, or else the commit in the file BASELINE. */
export function findBaseline(root: string): Result<Baseline, string> {
  // Without this, 1.0.0-rc.1 would be newer than 1.0.0.
  const order = ['-c', 'versionsort.suffix=-'];
  const list = ['tag', '--list', 'v[0-9]*', '--sort=-version:refname'];
  const before = ['--merged', 'HEAD', '--no-contains', 'HEAD'];
  const [tag = ''] = askGit(root, [...order, ...list, ...before]).split('\n');
  const reference = tag || readFileSync(join(root, 'BASELINE'), 'utf8').trim();
  const name = tag || reference.slice(0, 9);
  const commit = askGit(root, [
    'rev-parse',
    '--verify',
    '--end-of-options',
    `${reference}^{commit}`,
  ]);
  if (commit !== '') return ok({ name, commit });
  return fail(
    `Git doesn't have the baseline ${name}. Use a clone with its history and tags: git fetch --unshallow --tags`,
  );
}

/** Empty if Git fails, or isn't installed. */
function askGit(cwd: string, args: readonly string[]): string {
  const { status, stdout } = spawnSync('git', args, {
    cwd,
    encoding: 'utf8',
    timeout: gitDeadlineMs,
  });
  return status === 0 ? stdout.trim() : '';
}

if (import.meta.main) {
  const baseline = findBaseline(resolve(import.meta.dirname, '../../..'));
  console.log(baseline.ok ? baseline.value.commit : 'none');
}
