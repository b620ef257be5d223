/** Rules for single lines. The patterns contain brackets so that they don't match themselves. */
import type { Finding } from '../finding.ts';

type LineRule = {
  readonly pattern: RegExp;
  readonly message: string;
  /** Default: all files. */
  readonly appliesTo?: (path: string) => boolean;
};

/** The package registry is a setting of the machine, not of the repository. */
const registryHosts =
  /registry[.]npmjs[.]org|registry[.]yarnpkg[.]com|npm[.]pkg[.]github[.]com|(?:proxy|sum)[.]golang[.]org|files[.]pythonhosted[.]org|repo1?[.]maven[.]/;

/**
 * Paths that exist only on one person's machine. In examples, the home folder of `me` is allowed.
 */
const machinePaths =
  /(?:^|[\s'"`=:(])\/(?:roo[t]\/|hom[e]\/(?!me\/)[a-z]|User[s]\/[A-Za-z]|wor[k]\/[a-z])/;

function isServerCode(path: string): boolean {
  const isProduct = /^(?:apps|libs)\/.*\/src\/.*\.ts$/.test(path) && !/\.test[.-]/.test(path);
  return isProduct && !/^apps\/(?:cli|console)\//.test(path);
}

const rules: readonly LineRule[] = [
  {
    pattern: /\b(?:TOD[O]|FIXM[E]|XX[X])\b/,
    message: 'marks an open task: do it, or create an issue',
  },
  { pattern: registryHosts, message: 'names the host of a package registry' },
  { pattern: machinePaths, message: 'contains a path of a personal machine' },
  {
    // Biome's only lint rule is the limit on complexity, and Biome can't forbid suppressions.
    pattern: /biome-ignor[e][^:]*\blint\b/,
    message: 'suppresses the limit on complexity: split the function into named steps',
  },
  {
    // oxlint can only allow all uses in a file, or none.
    pattern: /(?<!env: )process\.env|process\.env[.[?]|process\[|\benv\b.*= process;/,
    message: 'may only pass the environment on: read settings in config.ts',
    appliesTo: (path) =>
      /^(?:apps|libs)\/(?!.*test(?:ing|kit)\/).*\/src\/(?:.*\/)?main\.ts$/.test(path),
  },
  {
    // Only a client knows the context that a command needs. See ADR 0107.
    pattern: /^(?!\s*(?:\/?\*|\/\/)).*`windlass [a-z]/,
    message: 'puts a command into a message: add a NextStep instead',
    appliesTo: isServerCode,
  },
  {
    // Test files share a process, which loads such a module once. The cluster's suites don't.
    pattern: /^(?:before|after)(?:Each|All)\(/,
    message: 'only adds the hook to the first test file that imports it: use onTestFinished',
    appliesTo: (path) => /(?<!\.test)\.tsx?$/.test(path) && !path.startsWith('tools/cluster-test/'),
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
