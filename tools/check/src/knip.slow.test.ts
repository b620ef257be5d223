import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeFixture } from './fixture.test-support.ts';
import { toolEnvironment } from './tool-path.ts';

it('finds unused code and dependencies, with and without the tests', () => {
  const { root, findings } = writeFixture('knip.txt');
  const config = join(import.meta.dirname, '../knip.ts');
  const knip = (...args: readonly string[]) =>
    spawnSync('knip', ['-c', config, '--reporter=compact', '--no-config-hints', ...args], {
      cwd: root,
      env: toolEnvironment(join(import.meta.dirname, '../../..')),
      encoding: 'utf8',
    }).stdout;
  expect(knip() + knip('--production', '--include=dependencies')).toBe(findings);
});
