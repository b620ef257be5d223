/** Copies the files that the API serves into its bundles: the console, the documents and the CLI. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { packCli } from './pack-cli.ts';
import type { BundledPackage } from './third-party.ts';

const root = resolve(import.meta.dirname, '../../../..');
/** These modules look for the files next to their own code. */
const consoleRoute = join(root, 'apps/api/src/site/console/route.ts');
const runbooksRoute = join(root, 'apps/api/src/site/runbooks/route.ts');
const cliRoute = join(root, 'apps/api/src/site/cli/route.ts');
/** The build takes seconds. */
const buildDeadlineMs = 300_000;

/**
 * @param inputs the files in the bundle, relative to the current folder
 * @returns the packages in the copy, including its font
 */
export function copyConsole(inputs: readonly string[], dist: string): readonly BundledPackage[] {
  if (!inputs.some((path) => resolve(path) === consoleRoute)) return [];
  const build = join(root, 'apps/console/scripts/build.ts');
  execFileSync(process.execPath, [build], { stdio: 'inherit', timeout: buildDeadlineMs });
  cpSync(join(root, 'apps/console/dist'), join(dist, 'console'), { recursive: true });
  return JSON.parse(readFileSync(join(dist, 'console/licenses.json'), 'utf8'));
}

export async function addCli(inputs: readonly string[], dist: string, version?: string) {
  if (inputs.some((path) => resolve(path) === cliRoute)) await packCli(dist, version);
}

/** @param inputs the files in the bundle, relative to the current folder */
export function copyDocuments(inputs: readonly string[], dist: string): void {
  if (!inputs.some((path) => resolve(path) === runbooksRoute)) return;
  cpSync(join(root, 'docs'), join(dist, 'docs'), {
    recursive: true,
    filter: (path) => path.endsWith('.md') || statSync(path).isDirectory(),
  });
}
