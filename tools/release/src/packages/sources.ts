/** What a package is made of: our own packages are bundled into it, and npm installs the others. */
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { isObject } from '@windlass/base';

export type Sources = {
  /** The folder of the package itself. */
  readonly folder: string;
  /** This folder, and those of all our packages that it needs. */
  readonly bundledFolders: readonly string[];
  /** The exact versions of all other packages that these need, by name. */
  readonly dependencies: ReadonlyMap<string, string>;
};

export function collectSources(root: string, name: string): Sources {
  const getFolder = (own: string) => realpathSync(join(root, 'node_modules', own));
  const bundled = new Set([name]);
  const dependencies = new Map<string, string>();
  // A loop over a set also visits what is added meanwhile.
  for (const own of bundled) {
    for (const [needed, version] of readDependencies(getFolder(own))) {
      if (needed.startsWith('@windlass/')) bundled.add(needed);
      else dependencies.set(needed, version);
    }
  }
  return { folder: getFolder(name), bundledFolders: [...bundled].map(getFolder), dependencies };
}

function readDependencies(folder: string): readonly (readonly [string, string])[] {
  const manifest: unknown = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const dependencies = isObject(manifest) ? manifest['dependencies'] : null;
  if (!isObject(dependencies)) return [];
  return Object.entries(dependencies).map(([name, version]) => [name, String(version)]);
}
