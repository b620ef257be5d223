import { expect, it } from 'vitest';
import { fillSection, findCommand } from './publish.ts';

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
