import { expect, it } from 'vitest';
import { aligned } from './lines.ts';

it('removes control characters before it aligns a table', () => {
  expect(
    aligned([
      ['a\u001b[2J\u009b\u202e', 'x\ny'],
      ['b', null],
    ]),
  ).toEqual(['a[2J  x y', 'b     -']);
});
