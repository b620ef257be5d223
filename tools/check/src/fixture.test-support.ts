import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { readWorkspace } from './workspace.ts';

export const fixturesFolder = join(import.meta.dirname, '../fixtures');

/**
 * Writes a workspace to a temporary folder, and links its projects as npm does. A fixture contains
 * several files, each after a line `-- path --`. The last one has the expected findings.
 */
export function writeFixture(name: string) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'windlass-fixture-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const preparePath = (path: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  const sections = readFileSync(join(fixturesFolder, name), 'utf8').split(/^-- /m).slice(1);
  const files = new Map(
    sections.map((section) => {
      const [path = '', text = ''] = section.split(' --\n');
      return [path, text];
    }),
  );
  for (const [path, text] of files) writeFileSync(preparePath(path), text);
  for (const project of readWorkspace(files).projects) {
    symlinkSync(join(root, project.folder), preparePath(`node_modules/${project.name}`));
  }
  return { root, findings: files.get('findings') };
}
