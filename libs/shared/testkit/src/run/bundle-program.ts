/** Bundles programs into one file each, as in their images. This halves the CPU time of a start. */
import { mkdir, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Plugin } from 'esbuild';

/** CommonJS packages expect `require`. */
const banner =
  "import { createRequire as makeRequire } from 'node:module';\n" +
  'const require = makeRequire(import.meta.url);';

/** These packages read .proto files next to their code. A test's bundle reads them in place. */
const protoFolders: Plugin = {
  name: 'proto-folders',
  setup(build) {
    const filter = /(?:@grpc\/reflection|grpc-health-check)\/build\//;
    build.onLoad({ filter }, async ({ path }) => ({
      contents: `const __dirname = ${JSON.stringify(dirname(path))};${await readFile(path, 'utf8')}`,
    }));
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
    target: 'node24',
    logLevel: 'silent',
    banner: { js: banner },
    plugins: [...plugins, protoFolders],
  });
  await rename(unfinished, outfile);
}
