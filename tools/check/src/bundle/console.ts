/** The API serves the console. Its bundles need a copy of the built files. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BundledPackage } from './third-party.ts';

const root = resolve(import.meta.dirname, '../../../..');
/** It looks for them in `console`, next to its own code. */
const reader = join(root, 'apps/api/src/console/route.ts');
/** The build takes seconds. */
const buildDeadlineMs = 300_000;

/**
 * @param inputs the files in the bundle, relative to the current folder
 * @returns the packages in the copy, including its font
 */
export function copyConsole(inputs: readonly string[], dist: string): readonly BundledPackage[] {
  if (!inputs.some((path) => resolve(path) === reader)) return [];
  const build = join(root, 'apps/console/scripts/build.ts');
  execFileSync(process.execPath, [build], { stdio: 'inherit', timeout: buildDeadlineMs });
  cpSync(join(root, 'apps/console/dist'), join(dist, 'console'), { recursive: true });
  return JSON.parse(readFileSync(join(dist, 'console/licenses.json'), 'utf8'));
}
