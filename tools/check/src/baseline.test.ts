import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findBaseline } from './baseline.ts';

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-tags-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'BASELINE'), `${'a'.repeat(40)}\n`);
  return folder;
}

it('is the newest release before HEAD, or else the commit in the file', () => {
  const cwd = createFolder();
  // Without the user's settings, such as signed commits.
  const env = { PATH: process.env['PATH'], HOME: cwd };
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const git = (...args: string[]) =>
    execFileSync('git', [...author, ...args], { cwd, env, encoding: 'utf8' }).trim();
  const commit = (tag: string) => {
    git('commit', '--allow-empty', '--message', tag);
    git('tag', tag);
    return git('rev-parse', 'HEAD');
  };
  git('init', '--initial-branch=main');
  const first = commit('first');
  commit('v0.9.0');
  expect(findBaseline(cwd)).toMatchObject({ ok: false });
  writeFileSync(join(cwd, 'BASELINE'), `${first}\r\n`);
  expect(findBaseline(cwd)).toMatchObject({ value: { commit: first } });

  for (const tag of ['v0.10.0-rc.1', 'v0.10.0', 'various', 'v0.11.0', 'v0.12.0']) commit(tag);
  git('checkout', '--quiet', 'v0.11.0');
  expect(findBaseline(cwd)).toMatchObject({ value: { name: 'v0.10.0' } });
});

it('is an error without the history', () => {
  const error = expect.stringContaining("Git doesn't have the baseline aaaaaaaaa");
  expect(findBaseline(createFolder())).toEqual({ ok: false, error });
});
