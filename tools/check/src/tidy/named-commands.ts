/** Checks that the commands in documents exist: targets of make, and scripts of npm and Nx. */
import type { Finding } from '../finding.ts';
import type { SourceTree } from '../source-tree.ts';
import type { Workspace } from '../workspace.ts';

/** Starts a line of an example, or a piece of code in a sentence. */
const makeTarget = /(?:^ *|`)make (?<name>[a-z][a-z-]*)/g;
const npmScript =
  /(?:^ *|`)npm run (?<name>[\w:-]+)(?:[^`#]* (?:-w|--workspace) (?<project>[\w@/-]+))?/g;
const nxTask = /(?:^ *|`)npx nx run (?<project>[\w-]+):(?<name>[\w-]+)/g;

export function namedCommandFindings(
  tree: SourceTree,
  { projects, scripts }: Workspace,
): readonly Finding[] {
  const makefile = tree.get('Makefile') ?? '';
  const targets = new Set([...makefile.matchAll(/^([a-z-]+):/gm)].map(([, target]) => target));
  const hasScript = (name: string, project: string) => {
    const matches = (each: { readonly name: string; readonly folder: string }) =>
      each.name === project || `/${each.folder}`.endsWith(`/${project}`);
    return (project === '' ? scripts : projects.find(matches)?.scripts)?.has(name) === true;
  };
  const missing = (line: string) => [
    ...[...line.matchAll(makeTarget)].filter(({ groups }) => !targets.has(groups?.['name'])),
    ...[...line.matchAll(npmScript), ...line.matchAll(nxTask)].filter(
      ({ groups }) => !hasScript(groups?.['name'] ?? '', groups?.['project'] ?? ''),
    ),
  ];
  return [...tree].flatMap(([path, text]) => {
    if (!path.endsWith('.md')) return [];
    let isExample = false;
    return text.split('\n').flatMap((line, index) => {
      if (/^ *```/.test(line)) isExample = !isExample;
      return missing(line)
        .map(([command]) => command)
        .filter((command) => isExample || command.startsWith('`'))
        .map((command) => {
          const message = `refers to \`${command.replace(/^[ `]+/, '')}\`, which doesn't exist`;
          return { path, line: index + 1, message };
        });
    });
  });
}
