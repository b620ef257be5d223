/** Checks that files exist if comments or documents name them. */
import type { Finding } from '../finding.ts';
import { isGenerated, type SourceTree } from '../source-tree.ts';

/** Only modules, because a name such as `errors.json` may belong to another project. */
const moduleName = /(?<![\w:<*{$./-])(?:\.{1,2}\/)*[\w@.-]+(?:\/[\w@.-]+)*\.tsx?\b/g;
const comment = /^\s*(?:\/\/|\/?\*+)|\s\/\/\s/;

export function namedFileFindings(tree: SourceTree): readonly Finding[] {
  const isKnown = knownNames(tree);
  return [...tree].flatMap(([path, text]) => {
    const isDocument = path.endsWith('.md');
    if (!isDocument && !/\.tsx?$/.test(path)) return [];
    return text.split('\n').flatMap((line, index) => {
      const isProse = isDocument || comment.test(line);
      const names = isProse ? [...line.matchAll(moduleName)].map(([name]) => name) : [];
      return names
        .filter((name) => !isGenerated(name) && !isKnown(name.replace(/^[./]+/, '')))
        .map((name) => ({
          path,
          line: index + 1,
          message: `refers to ${name}, which doesn't exist`,
        }));
    });
  });
}

/**
 * True for the path of a file, and for the last part of one: comments often use only the
 * last part of a path.
 */
function knownNames(tree: SourceTree): (name: string) => boolean {
  const knownPaths = new Set<string>();
  for (const path of tree.keys()) {
    const parts = path.split('/');
    for (const at of parts.keys()) {
      knownPaths.add(parts.slice(at).join('/'));
    }
  }
  return (name) => knownPaths.has(name);
}
