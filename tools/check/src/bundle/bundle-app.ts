/**
 * Bundles an app into a folder that runs without node_modules. It contains main.js, a file for each
 * part that is loaded on demand, the files that it reads at run time, and THIRD-PARTY.txt.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fail, ok, type Result } from '@windlass/base';
import { type BuildFailure, build } from 'esbuild';
import { addCli, copyConsole, copyDocuments } from './api-assets.ts';
import { assetPackages, banner, packageFolders } from './package-folders.ts';
import { fileNameMaps, keepLinesOnly } from './source-maps.ts';
import { readPackages, writeThirdParty } from './third-party.ts';

/**
 * Writes `<app folder>/dist/main.js`. The error is esbuild's message.
 *
 * @param buildInfo what the app reports about itself; default: the same as when it runs from source
 */
export async function bundleApp(
  appFolder: string,
  buildInfo?: { readonly version: string; readonly commit: string },
): Promise<Result<null, string>> {
  const dist = join(appFolder, 'dist');
  const require = createRequire(join(appFolder, 'package.json'));
  rmSync(dist, { recursive: true, force: true });
  try {
    const { metafile } = await build({
      entryPoints: [join(appFolder, 'src', 'main.ts')],
      outdir: dist,
      bundle: true,
      splitting: true,
      platform: 'node',
      format: 'esm',
      target: 'node26',
      sourcemap: true,
      legalComments: 'external',
      metafile: true,
      logLevel: 'silent',
      banner: { js: banner },
      define: buildInfo === undefined ? {} : { WINDLASS_BUILD: JSON.stringify(buildInfo) },
      plugins: [packageFolders, fileNameMaps],
    });
    for (const file of Object.keys(metafile.outputs)) {
      if (file.endsWith('.js.map')) keepLinesOnly(file);
      if (file.endsWith('.js')) escapeUnicode(file);
    }
    const inputs = Object.keys(metafile.inputs);
    const packages = [...readPackages(inputs), ...copyConsole(inputs, dist)];
    for (const { name, files, contains = [] } of assetPackages) {
      if (!inputs.some((path) => path.includes(`node_modules/${name}/`))) continue;
      packages.push(...contains);
      const source = dirname(require.resolve(`${name}/package.json`));
      for (const file of files) {
        cpSync(join(source, file), join(dist, name, file), {
          recursive: true,
          filter: (path) => !path.endsWith('.map'),
        });
      }
    }
    copyDocuments(inputs, dist);
    await addCli(inputs, dist, buildInfo?.version);
    writeThirdParty(dist, packages);
    return ok(null);
  } catch (error) {
    if (isBuildFailure(error)) return fail(error.message);
    throw error;
  }
}

function isBuildFailure(error: unknown): error is BuildFailure {
  return error instanceof Error && 'errors' in error && 'warnings' in error;
}

/**
 * If a source has a single character outside ASCII, V8 needs twice the memory for all of it. esbuild
 * escapes them, except in comments and regular expressions.
 */
function escapeUnicode(file: string): void {
  const escaped = readFileSync(file, 'utf8').replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  writeFileSync(file, escaped);
}
