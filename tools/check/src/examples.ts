/**
 * The TypeScript examples in the documentation: each must compile against the current packages.
 * Names that an example doesn't declare, such as `settings`, are assumed to be the reader's own.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Finding, sortFindings } from './finding.ts';
import type { SourceTree } from './source-tree.ts';
import { toolEnvironment } from './tool-path.ts';

const compilerDeadlineMs = 120_000;
const example = /^```ts\n(?<code>.*?)^```$/gms;
/** "Cannot find name", alone, with a suggestion, and in `{ name }`. */
const unknownNames = /error TS(?:2304|2552|18004):/;
const compilerLine = /^(?<path>.+\.md)\.\d+\.ts\((?<line>\d+),\d+\): error TS\d+: (?<message>.*)$/;

/** In the repository, so that imports of its packages work. Git ignores it. */
const folderName = join('tools', 'check', 'dist', `examples-${process.pid}`);

export function checkExamples(root: string, tree: SourceTree): readonly Finding[] {
  const folder = join(root, folderName);
  rmSync(folder, { recursive: true, force: true });
  for (const [path, text] of tree) if (path.endsWith('.md')) writeExamples(folder, path, text);
  const options = { noImplicitAny: false, noEmit: true };
  const config = { extends: join(root, 'tsconfig.json'), compilerOptions: options, include: ['.'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ ...config, exclude: [] }));
  const { status, stdout } = spawnSync('tsc', ['-p', '.', '--pretty', 'false'], {
    cwd: folder,
    encoding: 'utf8',
    timeout: compilerDeadlineMs,
    env: toolEnvironment(root),
  });
  if (status === null) throw new Error(`tsc timed out after ${compilerDeadlineMs / 1_000} s`);
  const findings = stdout.split('\n').flatMap((line) => {
    const found = unknownNames.test(line) ? null : compilerLine.exec(line)?.groups;
    if (!found) return [];
    const { path = '', message = '' } = found;
    return [
      { path, line: Number(found['line']), message: `the example doesn't compile: ${message}` },
    ];
  });
  rmSync(folder, { recursive: true, force: true });
  return sortFindings(findings);
}

/** On the same lines as in the document. */
function writeExamples(folder: string, path: string, text: string): void {
  for (const [number, match] of [...text.matchAll(example)].entries()) {
    const linesBefore = text.slice(0, match.index).split('\n').length;
    const file = join(folder, `${path}.${number}.ts`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${'\n'.repeat(linesBefore)}${match.groups?.['code']}export {};\n`);
  }
}
