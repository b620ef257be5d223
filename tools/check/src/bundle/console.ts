/** The API serves the console. Its bundles need a copy of the built files. */
import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '../../../..');
/** It looks for them in `console`, next to its own code. */
const reader = join(root, 'apps/api/src/console/route.ts');
/** The build takes seconds. */
const buildDeadlineMs = 300_000;

/** @param inputs the files in the bundle, relative to the current folder */
export function copyConsole(inputs: readonly string[], dist: string): void {
  if (!inputs.some((path) => resolve(path) === reader)) return;
  const build = join(root, 'apps/console/scripts/build.ts');
  execFileSync(process.execPath, [build], { stdio: 'inherit', timeout: buildDeadlineMs });
  cpSync(join(root, 'apps/console/dist'), join(dist, 'console'), { recursive: true });
}
