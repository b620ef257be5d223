/** `make docs`: lists the documentation. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatTable } from '@windlass/base';
import { makeCommand, print } from '../print.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import { runningState } from '../state/stack.ts';
import { getApiUrl } from './addresses.ts';

export function docs(folder: StackFolder): number {
  const index = readFileSync(join(repositoryDir, 'docs/README.md'), 'utf8');
  const pages = [...index.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)];
  const rows = pages.map(([, title = '', path = '']) => [join('docs', path), title]);
  for (const line of formatTable(rows)) print(line);
  const state = runningState(folder);
  print();
  const start = makeCommand(folder.stack, 'run');
  const hasApi = state !== null && state.plan.only === null;
  if (hasApi) print(`Swagger UI: ${getApiUrl(state)}/swagger/index.html`);
  else print(`Swagger UI: available while the whole stack runs (${start})`);
  return 0;
}
