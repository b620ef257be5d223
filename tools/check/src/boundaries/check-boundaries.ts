/**
 * Checks the boundaries between projects. dependency-cruiser applies the import rules. The other
 * rules are about our own conventions, so no library has them.
 */
import { cruise } from 'dependency-cruiser';
import { type Finding, sortFindings } from '../finding.ts';
import { developmentPaths, isGenerated, readSourceTree, type SourceTree } from '../source-tree.ts';
import { parseModule } from '../syntax.ts';
import { type Project, readWorkspace } from '../workspace.ts';
import { declarationFindings } from './declarations.ts';
import { getImportRules, getKind, Kind } from './import-rules.ts';
import { purityFindings } from './purity.ts';
import { returnTypeFindings } from './return-types.ts';

export async function checkBoundaries(root: string): Promise<readonly Finding[]> {
  const tree = readSourceTree(root);
  const { projects } = readWorkspace(tree);
  const paths = projects.flatMap((project) => findModules(project, tree));
  return sortFindings([
    ...declarationFindings(projects),
    ...(await importFindings(root, paths, projects)),
    ...projects.flatMap((project) => codeFindings(project, tree)),
  ]);
}

function isModulePath(path: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(path) && !path.endsWith('.d.ts');
}

function findModules({ folder }: Project, tree: SourceTree): string[] {
  return [...tree.keys()].filter((path) => isModulePath(path) && path.startsWith(`${folder}/`));
}

async function importFindings(
  root: string,
  paths: string[],
  projects: readonly Project[],
): Promise<readonly Finding[]> {
  const { output } = await cruise(
    paths,
    {
      baseDir: root,
      validate: true,
      ruleSet: { forbidden: getImportRules(projects) },
      doNotFollow: 'node_modules',
      tsPreCompilationDeps: true,
      skipAnalysisNotInRules: true,
    },
    {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'types'],
    },
  );
  if (typeof output === 'string') throw new Error(`dependency-cruiser returned text: ${output}`);
  // Without a TypeScript version that it supports, dependency-cruiser finds nothing, and passes.
  if (!output.modules.some((each) => each.source.endsWith('.ts') && each.dependencies.length > 0)) {
    const message =
      'dependency-cruiser found no TypeScript modules with imports: nothing was checked';
    return [{ path: 'package.json', line: null, message }];
  }
  return output.summary.violations.map(({ from, to, rule }) => ({
    path: from,
    line: null,
    message: `${rule.name} (${to})`,
  }));
}

/** These rules apply to handwritten code that runs in production. */
function codeFindings(project: Project, tree: SourceTree): readonly Finding[] {
  const kind = getKind(project);
  if (kind === Kind.Tool || kind === Kind.Testkit) return [];
  const modules = findModules(project, tree)
    .filter((path) => !developmentPaths.test(path) && !isGenerated(path))
    .map((path) => parseModule(path, tree.get(path) ?? ''));
  const impurities = kind === Kind.Pure ? modules.flatMap(purityFindings) : [];
  return [...impurities, ...modules.flatMap(returnTypeFindings)];
}
