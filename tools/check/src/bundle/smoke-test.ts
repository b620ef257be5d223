/** Starts a bundle in an empty folder, to find out if something is missing in it. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ok, type Result } from '@windlass/base';

const helpDeadlineMs = 60_000;

/** Returns the output of `--help`, run from an empty folder. If that fails, returns the reason. */
export function smokeTestBundle(appFolder: string): Result<string, string> {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-bundle-'));
  try {
    cpSync(join(appFolder, 'dist'), folder, { recursive: true });
    const { status, signal, stdout, stderr } = spawnSync(process.execPath, ['main.js', '--help'], {
      cwd: folder,
      encoding: 'utf8',
      timeout: helpDeadlineMs,
    });
    if (status !== 0) return fail(`--help exited with ${status ?? signal}\n${stdout}${stderr}`);
    return stdout.includes('Settings') ? ok(stdout) : fail(`--help shows no settings\n${stdout}`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
