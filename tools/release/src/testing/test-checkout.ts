/** A Git repository for one test. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { onTestFinished, vi } from 'vitest';

const changelog = `# Changelog

## Unreleased

## 0.2.0-rc.1 - 2027-01-15

### Locks

- Faster, see [locks.md](docs/locks/README.md).

## 0.1.1

## 0.1.0

- The first release.
`;

/** It has one commit, with a changelog. Restores the variables of `vi.stubEnv` after the test. */
export function testCheckout() {
  const folder = temporaryFolder();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    folder.remove();
  });
  // In a hook of Git, these would lead to the real repository.
  for (const name of ['GIT_DIR', 'GIT_INDEX_FILE', 'GIT_WORK_TREE']) vi.stubEnv(name, undefined);
  vi.stubEnv('GIT_CONFIG_GLOBAL', '/dev/null');
  const root = folder.path;
  const git = (...args: readonly string[]) => {
    const user = ['-c', 'user.name=Ada', '-c', 'user.email=ada@example.com'];
    return execFileSync('git', [...user, ...args], { cwd: root, stdio: 'pipe' })
      .toString()
      .trim();
  };
  const write = (file: string, text: string) => writeFileSync(join(root, file), text);
  const commit = () => {
    git('add', '--all');
    git('commit', '--allow-empty', '--message=change');
    return git('rev-parse', 'HEAD');
  };
  git('init');
  write('.gitignore', 'dist/\n.env\n');
  write('CHANGELOG.md', changelog);
  commit();
  return { root, git, write, commit };
}
