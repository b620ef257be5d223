/**
 * Packs the npm packages for other programs. The source packages are private, contain TypeScript
 * and need each other. A packed one has JavaScript and types, and needs only public packages.
 *
 * Read next: packages.ts (the list), bundle-packages.ts.
 */

import { globSync } from 'node:fs';
import { chmod, copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { findPackageJSON } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { required } from '@windlass/base';
import { packedReadme } from '../packed-readme.ts';
import { runTool } from '../run-tool.ts';
import { type Build, bundlePackages } from './bundle-packages.ts';
import { nodeMajorMin, publishedPackages, toEntryName } from './packages.ts';
import { collectSources } from './sources.ts';

export type PackOptions = {
  /** The absolute path of the checkout. Nothing in it is changed. */
  readonly root: string;
  /** Such as `0.1.0`. The versions in the source packages don't matter. */
  readonly version: string;
  /** Created if it is missing. */
  readonly outDir: string;
};

/** Returns the paths of the files, such as `<outDir>/windlass-lock-client-0.1.0.tgz`. */
export async function packPackages(options: PackOptions): Promise<readonly string[]> {
  const { root, version } = options;
  const outDir = resolve(options.outDir);
  const workDir = await mkdtemp(join(tmpdir(), 'windlass-packages-'));
  try {
    const builds = publishedPackages.map((published) => ({
      ...published,
      ...collectSources(root, published.name),
      target: join(workDir, published.name),
    }));
    await bundlePackages(root, builds, workDir);
    for (const build of builds) await addFiles(root, build, version);
    await mkdir(outDir, { recursive: true });
    const targets = builds.map(({ target }) => target);
    await runTool(root, 'npm', ['pack', '--pack-destination', outDir, ...targets]);
    return builds.map(({ name }) => join(outDir, toTarballName(name, version)));
  } finally {
    await rm(workDir, { recursive: true, force: true });
  }
}

async function addFiles(root: string, build: Build, version: string): Promise<void> {
  const { folder, target } = build;
  const manifest = `${JSON.stringify(buildManifest(build, version), null, 2)}\n`;
  await writeFile(join(target, 'package.json'), manifest);
  const readme = await readFile(join(folder, 'README.md'), 'utf8');
  await writeFile(join(target, 'README.md'), packedReadme(readme, version));
  await copyFile(join(root, 'LICENSE'), join(target, 'LICENSE'));
  for (const name of build.inlined ?? []) {
    const source = dirname(required(findPackageJSON(name, join(folder, 'package.json')), name));
    const [licence] = globSync('LICENSE*', { cwd: source });
    await copyFile(join(source, required(licence, 'a licence')), join(target, `LICENSE.${name}`));
  }
  for (const command of Object.keys(build.bin ?? {})) {
    await makeExecutable(join(target, 'dist', `${command}.js`));
  }
}

async function makeExecutable(file: string): Promise<void> {
  const code = (await readFile(file, 'utf8')).replace(/^#!.*\n/, '');
  await writeFile(file, `#!/usr/bin/env node\n${code}`);
  await chmod(file, 0o755);
}

function buildManifest(
  { bin, dependencies, description, exports, inlined, name }: Build,
  version: string,
) {
  const entries = Object.keys(exports).map((subpath) => {
    const file = `./dist/${toEntryName(subpath)}`;
    // Unlike `import`, `default` also lets CommonJS programs require the package.
    return [subpath, { types: `${file}.d.ts`, default: `${file}.js` }];
  });
  const commands = Object.keys(bin ?? {}).map((command) => [command, `dist/${command}.js`]);
  // With ranges, a program can share these packages with us, and update them without us.
  const ranges = [...dependencies.keys()]
    .filter((needed) => !inlined?.includes(needed))
    .toSorted()
    .map((needed) => [needed, `^${dependencies.get(needed)}`]);
  return {
    name,
    version,
    description,
    license: 'Apache-2.0',
    type: 'module',
    ...(bin === undefined ? { sideEffects: false } : { bin: Object.fromEntries(commands) }),
    engines: { node: `>=${nodeMajorMin}` },
    exports: { ...Object.fromEntries(entries), './package.json': './package.json' },
    dependencies: Object.fromEntries(ranges),
  };
}

/** The name that `npm pack` gives the file. */
function toTarballName(name: string, version: string): string {
  return `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;
}
