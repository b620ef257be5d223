/** Bundles programs into one file each, as in their images. This halves the CPU time of a start. */
import { mkdir, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Plugin } from 'esbuild';

/** CommonJS packages expect `require`. */
const banner =
  "import { createRequire as makeRequire } from 'node:module';\n" +
  'const require = makeRequire(import.meta.url);';

/** Some modules read files next to their code. A test's bundle reads these files in place. */
const ownFolders: Plugin = {
  name: 'own-folders',
  setup(build) {
    const packages =
      /(?:@grpc\/reflection\/build|grpc-health-check\/build|@fastify\/swagger-ui)\/.*\.js$/;
    build.onLoad({ filter: packages }, async ({ path }) => ({
      contents: `const __dirname = ${JSON.stringify(dirname(path))};${await readFile(path, 'utf8')}`,
    }));
    // The console, the documents and the command line.
    build.onLoad({ filter: /apps\/api\/src\/site\/.*\.ts$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      const folder = JSON.stringify(dirname(path));
      return { contents: source.replaceAll('import.meta.dirname', () => folder), loader: 'ts' };
    });
  },
};

/** Replaces the file in one step, because processes of another test run may start from it. */
export async function bundleProgram(
  mainModule: string,
  outfile: string,
  plugins: Plugin[] = [],
): Promise<void> {
  // Loaded only when needed: callers that only start servers don't need it.
  const { build } = await import('esbuild');
  await mkdir(dirname(outfile), { recursive: true });
  const unfinished = `${outfile}.${process.pid}`;
  await build({
    entryPoints: [mainModule],
    outfile: unfinished,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    logLevel: 'silent',
    banner: { js: banner },
    plugins: [...plugins, ownFolders],
  });
  await rename(unfinished, outfile);
}
