import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { brokenPrograms } from './broken-programs.ts';

const root = new URL('../../../../', import.meta.url);

it.each(brokenPrograms)('each change matches the source exactly once: $name', ({ changes }) => {
  for (const { file, from } of changes) {
    const text = readFileSync(new URL(file, root), 'utf8');
    expect({ from, matches: text.split(from).length - 1 }).toEqual({ from, matches: 1 });
  }
});
