/** Checks the links between documents, that each page is in the index, and the form of guides. */
import { posix } from 'node:path';
import type { Finding } from '../finding.ts';
import type { SourceTree } from '../source-tree.ts';

const index = 'docs/README.md';
const guide = /^docs\/(?:getting-started|deployments|databases|locks|streams|operations)\//;
const indexed = [guide, /^docs\/(?:concepts|reference)\//];
/** See "Documentation" in CONTRIBUTING.md. */
const guideRules = [
  {
    pattern: /^#+ (?:Limits|Limitations|Caveats)$/,
    message: 'lists limits: move them to the reference',
  },
  { pattern: /^ *> \[!(?!WARNING\])/, message: 'has a callout that is not a warning' },
];
/** Links with a scheme lead out of the repository. */
const link = /\]\((?![a-z]+:)([^)\s#]*)(?:#([^)\s]+))?\)/g;

export function documentFindings(tree: SourceTree): readonly Finding[] {
  const paths = [...tree.keys()];
  const exists = (path: string) =>
    tree.has(path) || paths.some((each) => each.startsWith(`${path}/`));
  return [...tree]
    .filter(([path]) => path.endsWith('.md'))
    .flatMap(([path, text]) => {
      const broken = [...text.matchAll(link)].flatMap(({ 1: to, 2: anchor, index: at }) => {
        const target = to ? posix.join(posix.dirname(path), to).replace(/\/$/, '') : path;
        if (exists(target) && (!anchor || listAnchors(tree.get(target)).includes(anchor)))
          return [];
        const message = `refers to ${exists(target) ? `${to}#${anchor}` : to}, which doesn't exist`;
        return { path, line: text.slice(0, at).split('\n').length, message };
      });
      const isInIndex = tree.get(index)?.includes(`(${posix.relative('docs', path)})`);
      const findings = guide.test(path) ? [...broken, ...guideFindings(path, text)] : broken;
      if (isInIndex || !indexed.some((folder) => folder.test(path))) return findings;
      return [...findings, { path, line: null, message: `is not in ${index}` }];
    });
}

function guideFindings(path: string, text: string): readonly Finding[] {
  return text
    .split('\n')
    .flatMap((line, at) =>
      guideRules
        .filter(({ pattern }) => pattern.test(line))
        .map(({ message }) => ({ path, line: at + 1, message })),
    );
}

/** The IDs that GitHub gives to the headings. */
function listAnchors(text = ''): readonly string[] {
  const headings = text.replaceAll(/^```.*?^```/gms, '').match(/(?<=^#+ ).+/gm) ?? [];
  return headings.map((title) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}
