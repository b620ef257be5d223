import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { checkExamples } from './examples.ts';

const root = resolve(import.meta.dirname, '../../..');

it('reports examples that no longer compile, with their lines in the document', () => {
  const text = [
    '# Results',
    '```ts',
    "import { ok } from '@windlass/base';",
    'const five = ok(5, theReadersOwn);',
    'five.val;',
    '```',
  ].join('\n');
  expect(checkExamples(root, new Map([['docs/results.md', text]]))).toEqual([
    {
      path: 'docs/results.md',
      line: 4,
      message: "the example doesn't compile: Expected 1 arguments, but got 2.",
    },
    expect.objectContaining({ path: 'docs/results.md', line: 5 }),
  ]);
});
