/**
 * Runs the apps as bundles, as in their images, but without Docker. Bundles need a third less
 * memory than the sources.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** The root of the repository. */
export const repository = fileURLToPath(new URL('../../../../', import.meta.url));
const buildDeadlineMs = 180_000;

/** How the Dockerfile starts the programs. */
export const imageRuntime = {
  nodeOptions: ['--enable-source-maps', '--disable-sigusr1'],
  environment: { MALLOC_ARENA_MAX: '2' },
} as const;

const building = new Map<string, Promise<string>>();

/** Bundles the app at the first call, if it has changed. Resolves with the program's path. */
export function imageProgram(app: string): Promise<string> {
  return building.getOrInsertComputed(app, () => bundle(app));
}

async function bundle(app: string): Promise<string> {
  const options = { cwd: repository, timeout: buildDeadlineMs };
  await promisify(execFile)('npm', ['run', 'bundle', '--', app], options);
  return join(repository, 'apps', app, 'dist', 'main.js');
}
