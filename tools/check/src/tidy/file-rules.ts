/** Rules for whole files and for projects. */
import type { Finding } from '../finding.ts';
import { isGenerated, type SourceTree } from '../source-tree.ts';
import { isModulePath } from '../syntax.ts';
import type { Project } from '../workspace.ts';

/** A longer file usually has more than one purpose. */
const linesPerFileMax = 500;

/** A shorter README can't explain what the project is for. */
const readmeLengthMin = 200;

export function lengthFindings(path: string, text: string): readonly Finding[] {
  if (!isModulePath(path) || isGenerated(path)) return [];
  const lines = text.split('\n').length - 1;
  if (lines <= linesPerFileMax) return [];
  return [{ path, line: null, message: `has ${lines} lines; the maximum is ${linesPerFileMax}` }];
}

export function readmeFindings(project: Project, tree: SourceTree): readonly Finding[] {
  const path = `${project.folder}/README.md`;
  const text = tree.get(path);
  if (text === undefined) return [{ path, line: null, message: 'is missing' }];
  return text.length >= readmeLengthMin
    ? []
    : [
        {
          path,
          line: null,
          message: `is too short: it needs at least ${readmeLengthMin} characters`,
        },
      ];
}

/**
 * `make test` runs the script `test` of each project. Without it, the tests would never run, and
 * nobody would notice.
 */
export function testScriptFindings(project: Project, tree: SourceTree): readonly Finding[] {
  const hasTests = [...tree.keys()].some(
    (path) =>
      path.startsWith(`${project.folder}/`) && /(?<!\.integration|\.cluster)\.test\.ts$/.test(path),
  );
  if (!hasTests || project.scripts.has('test')) return [];
  const message = 'has no script `test`, though there are tests';
  return [{ path: `${project.folder}/package.json`, line: null, message }];
}
