import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { WorkerContext } from '../context.ts';
import { createLoops } from './all-loops.ts';

it("the worker's README lists each loop, and who does its work", () => {
  const context = { settings: { statusSyncIntervalSeconds: 30 }, timing: {} };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- no round runs
  const loops = createLoops(context as unknown as WorkerContext);
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const rows = readme.matchAll(/^\| `(.+?)` \|.*\| (.+?) \|$/gm);
  const documented = [...rows].map(([, name, doneBy]) => ({ name, doneBy }));
  expect(documented).toEqual(loops.map(({ name, doneBy }) => ({ name, doneBy })));
});
