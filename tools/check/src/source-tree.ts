/** The repository's text files, by path. Checks take this as input, so tests can fake it. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Paths are relative to the root, with forward slashes, and sorted. */
export type SourceTree = ReadonlyMap<string, string>;

/** Generated, downloaded or local files. They are never checked. In a worktree, `.git` is a file. */
const skippedNames: ReadonlySet<string> = new Set([
  'node_modules',
  '.git',
  '.nx',
  '.windlass',
  'dist',
  'coverage',
]);

/** A text file has no NUL in its first bytes. git uses the same rule. */
const probeBytes = 8_000;

export function readSourceTree(root: string): SourceTree {
  const paths = readdirSync(root, { withFileTypes: true }).flatMap((entry) =>
    pathsBelow(root, entry.name, entry.isDirectory(), entry.isFile()),
  );
  const texts = paths.toSorted().flatMap((path) => {
    // Documents link to pictures, so the checks must know that they exist.
    if (path.endsWith('.png')) return [[path, ''] as const];
    const bytes = readFileSync(join(root, path));
    if (bytes.subarray(0, probeBytes).includes(0)) return [];
    return [[path, bytes.toString('utf8')] as const];
  });
  return new Map(texts);
}

function pathsBelow(
  root: string,
  path: string,
  isDirectory: boolean,
  isFile: boolean,
): readonly string[] {
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (skippedNames.has(name)) return [];
  if (isFile) return name.endsWith('.log') || name === '.env' ? [] : [path];
  if (!isDirectory) return [];
  return readdirSync(join(root, path), { withFileTypes: true }).flatMap((entry) =>
    pathsBelow(root, `${path}/${entry.name}`, entry.isDirectory(), entry.isFile()),
  );
}

/** True for generated files. Rules for handwritten code don't apply to them. */
export function isGenerated(path: string): boolean {
  return /(?:^|\/)(?:gen|generated)\//.test(path);
}
