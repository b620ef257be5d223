/**
 * Programs with a Go module of their own, in a folder next to the main one. Such a module has no Go
 * files, which would change `pinsHash`. So a new version of the program compiles nothing else.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir, infraModuleDir } from '@windlass/testkit';
import type { Build } from './build.ts';
import { type BuildOptions, buildOnce } from './ensure.ts';
import { markUsed } from './unused.ts';

export type OwnModule = {
  /** Its folder in tools/infra. */
  readonly name: string;
  /** For its folder in the cache: only letters and digits, see unused.ts. */
  readonly shortName: string;
  readonly fill: (build: Build) => Promise<void>;
};

/**
 * Returns the folder of the build.
 *
 * @throws BuildError with instructions
 */
export async function ensureOwnModule(module: OwnModule, options: BuildOptions): Promise<string> {
  const { name, fill } = module;
  const env = options.env ?? process.env;
  const folder = folderOf(module, env);
  if (!existsSync(folder)) {
    await buildOnce(folder, name, { ...options, env }, (into) =>
      fill({ ...into, name, moduleDir: join(infraModuleDir, name) }),
    );
  }
  markUsed(folder, Date.now());
  return folder;
}

/** The folder of the build, even if it doesn't exist yet. */
function folderOf({ name, shortName }: OwnModule, env: NodeJS.ProcessEnv): string {
  const hash = createHash('sha256');
  for (const file of [`${name}/go.mod`, `${name}/go.sum`, 'go-flags.mjs']) {
    hash.update(readFileSync(join(infraModuleDir, file))).update('\0');
  }
  const pins = hash.update(`${process.platform} ${process.arch}`).digest('hex').slice(0, 16);
  return join(cacheDir(env), `infra-${shortName}-${pins}`);
}
