/**
 * Creates the contents of the migrations image: the command as one bundle, the SQL files, and
 * Prisma's engine. The engine is WebAssembly that imports its own glue code, so it can't be bundled.
 * tools/check bundles the apps.
 */
import { cpSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readPackages, writeThirdParty } from '@windlass/tool-check/third-party';
import { build } from 'esbuild';

const enginePackage = '@prisma/schema-engine-wasm';

/** The adapter's folder `src/migrate`, found as a dependency in package.json. */
const migrateDir = dirname(fileURLToPath(import.meta.resolve('@windlass/postgres/migrate')));

/** CommonJS packages expect `require`, as in the bundles of the apps. */
const banner = [
  "import { createRequire as __createRequire } from 'node:module';",
  'const require = __createRequire(import.meta.url);',
].join('\n');

/**
 * Writes `main.js`, `migrations/`, the engine's package and `THIRD-PARTY.txt` into a folder. Deletes
 * its old contents first.
 *
 * @throws the error of esbuild, whose message names the cause and the location
 */
export async function bundleMigrations(folder: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  const { metafile } = await build({
    entryPoints: [join(migrateDir, 'main.ts')],
    outfile: join(folder, 'main.js'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    sourcemap: true,
    metafile: true,
    logLevel: 'silent',
    banner: { js: banner },
    external: [enginePackage],
  });
  cpSync(join(migrateDir, '../../prisma/migrations'), join(folder, 'migrations'), {
    recursive: true,
  });
  const engine = createRequire(join(migrateDir, 'main.ts')).resolve(enginePackage);
  cpSync(dirname(engine), join(folder, 'node_modules', enginePackage), {
    recursive: true,
    dereference: true,
    filter: (path) => !path.endsWith('.d.ts'),
  });
  writeThirdParty(folder, readPackages([...Object.keys(metafile.inputs), engine]));
}
