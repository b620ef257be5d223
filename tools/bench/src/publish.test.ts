import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from './parts/image.ts';
import { copyFigures, drawChart, fillSection, findCommand } from './publish.ts';

it('replaces old figures, marks a missed target, and keeps no row without a result', () => {
  const output =
    'RESULT {"name":"a","ours":1,"peer":2,"ratio":0.5,"low":0.4,"high":0.7}\nT\n| new |';
  expect(fillSection('| A <!-- a --> | ≥ 0.6 | 9 |\n\n<!-- T -->\n\n| old |\n', output)).toBe(
    '| A <!-- a --> | ≥ 0.6 | 1 | 2 | **0.5** (0.4 to 0.7) |  |\n\n<!-- T -->\n\n| new |\n',
  );
  expect(() => fillSection('| B <!-- b --> | | 9 |\n', output)).toThrow('the result b');
});

it('replaces the figures of a skipped result with the reason', () => {
  expect(fillSection('| A <!-- a --> | ≥ 1 | 9 | 3 |\n', 'SKIPPED a: no cgroups\nmore')).toBe(
    '| A <!-- a --> | ≥ 1 | skipped: no cgroups |\n',
  );
});

it('runs the command of a section, but not itself', () => {
  expect(findCommand('`npm run bench -- lists --calls=1`, today.')).toEqual(['lists', '--calls=1']);
  expect(findCommand('`npm run bench -- all` writes these figures.')).toEqual([]);
});

it("copies the figures, the dates and the machine from the notes to the users' page", () => {
  const notes = `Machine: 2 cores.
\`npm run bench -- b\`, 2027-01-03, commit 1.
| AB <!-- a.b --> | | 7 |
\`npm run bench -- a\`, 2027-01-02, commit 2.
| A <!-- a rate: A --> | ≥ 0.6 | 1 | 2 | **0.5** (0.4 to 0.7) | 3 / 4 |
| C <!-- c --> | ≥ 1 | skipped: no cgroups |`;
  const page = `Measured on an old machine.
| first <!-- a --> | 9 | 9 | 9 |
| second <!-- a.b --> | 9 | 9 | 9 |
| third <!-- c --> | 9 | 9 | 9 |`;
  expect(copyFigures(page, notes)).toBe(`Measured on 2027-01-02 and 2027-01-03: 2 cores.
| first <!-- a --> | 1 | 2 | 0.5 |
| second <!-- a.b --> | 7 |  |  |
| third <!-- c --> | skipped: no cgroups |  |  |`);
  expect(() => copyFigures('| D <!-- d --> | 9 |', notes)).toThrow('the result d');
});

it("has the figures of the notes on the users' page and in the chart", async () => {
  const read = (path: string) => readFileSync(join(repository, 'docs', path), 'utf8');
  const notes = read('internals/benchmark-notes.md');
  const page = copyFigures(read('benchmarks.md'), notes);
  await expect(page).toMatchFileSnapshot('../../../docs/benchmarks.md');
  await expect(drawChart(notes)).toMatchFileSnapshot('../../../docs/images/benchmarks.svg');
});
