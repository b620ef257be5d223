import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isCommit, plainEnv } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { findDefaultBaseline } from './versions.ts';

it('starts from the newest release before HEAD', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'windlass-tags-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  // Without the user's settings, such as signed commits.
  const env = { ...plainEnv(), HOME: cwd };
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const git = (...args: string[]) => execFileSync('git', [...author, ...args], { cwd, env });
  const commit = (tag: string) => {
    git('commit', '--allow-empty', '--message', tag);
    git('tag', tag);
  };
  git('init', '--initial-branch=main');
  commit('v0.9.0');
  expect(await findDefaultBaseline(cwd)).toBe('HEAD');
  for (const tag of ['v0.10.0-rc.1', 'v0.10.0', 'various', 'v0.11.0', 'v0.12.0']) commit(tag);
  git('checkout', '--quiet', 'v0.11.0');
  expect(await findDefaultBaseline(cwd)).toBe('v0.10.0');
  expect([await isCommit(cwd, 'v0.10.0'), await isCommit(cwd, 'v7')]).toEqual([true, false]);
});
