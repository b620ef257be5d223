/**
 * Reduces a source map to one position per line. Stack traces then have the right line, and the
 * column where it starts. After its first logged error, a Node process keeps the decoded map in
 * memory. With the position of each token and the text of the sources, this takes 4 MiB more.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import { isRecord, parseJson } from '../json.ts';

/** @param file a source map, which is changed in place */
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
