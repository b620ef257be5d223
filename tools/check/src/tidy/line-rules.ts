/** Rules for single lines. The patterns contain brackets so that they don't match themselves. */
import type { Finding } from '../finding.ts';
import { isGenerated } from '../source-tree.ts';

type LineRule = {
  readonly pattern: RegExp;
  readonly message: string;
  /** Default: all files. */
  readonly appliesTo?: (path: string) => boolean;
};

/** The package registry is a setting of the machine, not of the repository. */
const registryHosts =
  /registry[.]npmjs[.]org|registry[.]yarnpkg[.]com|npm[.]pkg[.]github[.]com|(?:proxy|sum)[.]golang[.]org|files[.]pythonhosted[.]org/;

/**
 * Paths that exist only on one person's machine. In examples, the home folder of `me` is allowed.
 */
const machinePaths =
  /(?:^|[\s'"`=:(])\/(?:roo[t]\/|hom[e]\/(?!me\/)[a-z]|User[s]\/[A-Za-z]|wor[k]\/[a-z])/;

const rules: readonly LineRule[] = [
  {
    pattern: /\b(?:TOD[O]|FIXM[E]|XX[X])\b/,
    message: 'marks an open task: do it, or create an issue',
  },
  { pattern: registryHosts, message: 'names the host of a package registry' },
  { pattern: machinePaths, message: 'contains a path of a personal machine' },
  {
    pattern: /^\s*(?:export\s+)?(?:declare\s+)?(?:const\s+)?enum\s+\w/,
    message: 'declares an enum: use a const object and a union',
    appliesTo: isTypeScript,
  },
  {
    pattern: /^\s*(?:describe|it|test|suite)(?:\.\w+)*\.(?:only|skip|todo)\b/,
    message: 'skips tests',
    appliesTo: isTypeScript,
  },
];

export function lineFindings(path: string, text: string): readonly Finding[] {
  const applicable = rules.filter((rule) => rule.appliesTo?.(path) ?? true);
  return text
    .split('\n')
    .flatMap((line, index) =>
      applicable
        .filter((rule) => rule.pattern.test(line))
        .map((rule) => ({ path, line: index + 1, message: rule.message })),
    );
}

function isTypeScript(path: string): boolean {
  return /\.tsx?$/.test(path) && !isGenerated(path);
}
