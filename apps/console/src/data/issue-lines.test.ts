import { expect, it } from 'vitest';
import { arrangeLines } from './issue-lines.ts';

const issue = { title: 'title', summary: 'summary', causes: ['first', 'change', 'last'] };

it.each([
  ['the summary', {}, ['summary', 'first'], ['change', 'last']],
  ['the causes, without a summary', { summary: 'title' }, ['first', 'change'], ['last']],
  [
    'changed fields',
    { suspect: { text: 'change', fields: ['image'] } },
    ['change', 'summary'],
    ['first', 'last'],
  ],
  [
    'the summary of a restart',
    { suspect: { text: 'change', fields: [] } },
    ['summary', 'change'],
    ['first', 'last'],
  ],
  ['a database', { dependency: { text: 'first' } }, ['first'], ['summary', 'change', 'last']],
])('leads with %s, and folds the rest', (_name, fields, lead, folded) => {
  expect(arrangeLines({ ...issue, ...fields })).toEqual({ lead, notes: [], folded });
});

it('never folds who is affected, or what to do', () => {
  const lines = arrangeLines({ ...issue, dependants: { text: 'change' }, advice: 'last' });
  expect(lines).toMatchObject({ notes: ['change', 'last'], folded: [] });
});
