/** The API serves the runbooks, and the documents that they link to. Its bundles need a copy. */
import { cpSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '../../../..');
/** It looks for them in `docs`, next to its own code. */
const reader = join(root, 'apps/api/src/runbooks/route.ts');

/** @param inputs the files in the bundle, relative to the current folder */
export function copyDocuments(inputs: readonly string[], dist: string): void {
  if (!inputs.some((path) => resolve(path) === reader)) return;
  cpSync(join(root, 'docs'), join(dist, 'docs'), {
    recursive: true,
    filter: (path) => path.endsWith('.md') || statSync(path).isDirectory(),
  });
}
