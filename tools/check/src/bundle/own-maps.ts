/**
 * Reduces packages in the source map to the names of their files. For packages, stack traces then
 * show the file and line 1. Node reads the map at the start, and keeps it decoded in memory after
 * the first error. With each line of each package, the map would need more memory than the rest of
 * the process.
 */
import { readFile } from 'node:fs/promises';
import { basename, extname } from 'node:path';
import type { Plugin } from 'esbuild';

export const ownMaps: Plugin = {
  name: 'own-maps',
  setup(build) {
    build.onLoad({ filter: /[\\/]node_modules[\\/].*\.[cm]?js$/ }, async ({ path }) => {
      const contents = await readFile(path, 'utf8');
      const loader = extname(path) === '.js' ? 'default' : 'js';
      return { contents: `${contents}\n${buildMapComment(path)}\n`, loader };
    });
  },
};

/**
 * Maps the whole file to its own first line. esbuild uses this as the original source of the file.
 */
function buildMapComment(path: string): string {
  const sources = [basename(path)];
  const map = { version: 3, sources, sourcesContent: [''], names: [], mappings: 'AAAA' };
  const base64 = Buffer.from(JSON.stringify(map)).toString('base64');
  return `//# sourceMappingURL=data:application/json;base64,${base64}`;
}
