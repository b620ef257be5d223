/** The pinned sources of CloudNativePG, for their manifests and definitions. Compiles nothing. */
import { join } from 'node:path';
import { succeed } from '../command.ts';
import { infraModuleDir } from './pins.ts';

/** By module of github.com/cloudnative-pg, the folder in tools/infra whose go.mod pins it. */
const pinnedIn = {
  'cloudnative-pg': 'cloudnative-pg',
  'cnpg-i': 'cloudnative-pg',
  'plugin-barman-cloud': 'barman-cloud',
};

/** Needs Go, and the network unless the module is in Go's cache. `version` is like `v1.30.2`. */
export async function downloadSources(
  name: keyof typeof pinnedIn,
): Promise<{ readonly folder: string; readonly version: string }> {
  const args = ['mod', 'download', '-json', `github.com/cloudnative-pg/${name}`];
  const cwd = join(infraModuleDir, pinnedIn[name]);
  const { Dir, Version } = JSON.parse(await succeed('go', args, { cwd }));
  return { folder: Dir, version: Version };
}
