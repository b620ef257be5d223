import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { defineSettings } from './definition.ts';
import { loadSettings } from './load.ts';
import { followSecretFiles } from './rotation.ts';
import { setting } from './setting.ts';

const definition = defineSettings(
  'demo',
  'Has a secret.',
  {
    token: setting.secret({ env: 'TOKEN', optional: true, minLength: 4, description: 'A token.' }),
  },
  {
    refine: (rule) => [
      rule(['token'], ({ token }) =>
        token?.includes(' ') ? [{ env: 'TOKEN', message: 'must have no spaces' }] : [],
      ),
    ],
  },
);

it('follows a rotated file, and keeps the last good value', () => {
  vi.useFakeTimers();
  const folder = mkdtempSync(join(tmpdir(), 'windlass-rotation-'));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  let version = 0;
  /** Rotates the file the way the kubelet does. */
  const rotate = (content: string | null) => {
    const target = join(folder, String(version++));
    mkdirSync(target);
    if (content !== null) writeFileSync(join(target, 'token'), content);
    symlinkSync(target, join(folder, '..next'));
    renameSync(join(folder, '..next'), join(folder, '..data'));
    vi.advanceTimersByTime(5_000);
  };
  rotate('first');
  const env = { TOKEN_FILE: join(folder, '..data/token') };
  const settings = loadSettings(definition, { argv: [], env });
  type Write = (event: string, fields: Readonly<Record<string, unknown>>) => void;
  const log = { info: vi.fn<Write>(), error: vi.fn<Write>() };
  const stop = followSecretFiles(settings, log);

  rotate('second\n');
  expect(settings.token).toBe('second');
  for (const bad of [null, '', 'abc', 'two words']) rotate(bad);
  expect(settings.token).toBe('second');
  rotate('third');
  stop();
  expect(settings.token).toBe('third');
  expect(log.info).toHaveBeenCalledTimes(2);
  expect(log.error.mock.calls.map(([, { reason }]) => reason)).toEqual([
    expect.stringContaining("TOKEN_FILE points to a file that can't be read"),
    expect.stringContaining('TOKEN_FILE points to an empty file'),
    expect.stringContaining('TOKEN must have 4 to'),
    'TOKEN must have no spaces',
  ]);
});
