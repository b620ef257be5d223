/**
 * Shrinks the source map of a bundle. After its first logged error, a Node process keeps the
 * decoded map in memory.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, extname } from 'node:path';
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import type { Plugin } from 'esbuild';
import { isRecord, parseJson } from '../json.ts';

/**
 * Reduces a source map to one position per line, in place. Stack traces still have the right line.
 * Keeping each token and the text of the sources would take 4 MiB more.
 */
export function keepLinesOnly(file: string): void {
  const map = parseJson(readFileSync(file, 'utf8'));
  if (!isRecord(map) || typeof map['mappings'] !== 'string') throw new Error(`${file}: no map`);
  const mappings = encode(decode(map['mappings']).map(firstOfEachLine));
  writeFileSync(file, JSON.stringify({ ...map, names: [], sourcesContent: undefined, mappings }));
}

/** For one generated line. */
function firstOfEachLine(segments: readonly SourceMapSegment[]): SourceMapSegment[] {
  return segments
    .filter((segment, at) => getSourceLine(segment) !== getSourceLine(segments[at - 1]))
    .map((segment) =>
      segment.length === 5 ? [segment[0], segment[1], segment[2], segment[3]] : segment,
    );
}

function getSourceLine(segment: SourceMapSegment | undefined): string {
  return segment === undefined ? '' : `${segment[1] ?? 'none'}:${segment[2] ?? ''}`;
}

/**
 * Maps npm packages to their file names only, so their stack frames show line 1. With their lines,
 * the map would need more memory than the rest of the process.
 */
export const fileNameMaps: Plugin = {
  name: 'file-name-maps',
  setup(build) {
    build.onLoad({ filter: /[\\/]node_modules[\\/].*\.[cm]?js$/ }, async ({ path }) => {
      const contents = await readFile(path, 'utf8');
      const loader = extname(path) === '.js' ? 'default' : 'js';
      return { contents: `${contents}\n${buildMapComment(path)}\n`, loader };
    });
  },
};

/** An inline source map that maps the whole file to its first line. */
function buildMapComment(path: string): string {
  const sources = [basename(path)];
  const map = { version: 3, sources, sourcesContent: [''], names: [], mappings: 'AAAA' };
  const base64 = Buffer.from(JSON.stringify(map)).toString('base64');
  return `//# sourceMappingURL=data:application/json;base64,${base64}`;
}
