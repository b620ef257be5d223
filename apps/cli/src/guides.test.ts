import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guidePaths } from '@windlass/base';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { runWindlass } from './testing/run.ts';

const contexts = `contexts:
  - { name: us, url: https://us.example.com }
  - { name: eu, url: https://eu.example.com/windlass/ }`;

it.each([
  ['--help', contexts, {}, 'https://us.example.com'],
  ['help apply', contexts, { WINDLASS_URL: 'http://localhost:8000' }, 'http://localhost:8000'],
  ['--context eu --help', contexts, {}, 'https://eu.example.com/windlass'],
  ['apply --help --context eu', contexts, {}, 'https://eu.example.com/windlass'],
  ['--help', '', {}, '<URL of Windlass>'],
  ['--help', '{ invalid', {}, '<URL of Windlass>'],
])('links to the guides of the selected API: %s (%#)', async (line, config, env, url) => {
  const { path, remove } = temporaryFolder();
  onTestFinished(remove);
  mkdirSync(join(path, 'windlass'));
  writeFileSync(join(path, 'windlass/config.yaml'), config);
  const { code, stdout } = await runWindlass(line, { ...env, XDG_CONFIG_HOME: path });
  expect(code).toBe(0);
  for (const guide of Object.values(guidePaths)) expect(stdout).toContain(` ${url}${guide}\n`);
});

it('adds nothing to the version', async () => {
  expect((await runWindlass('--version', {})).stdout).toBe('test\n');
});
